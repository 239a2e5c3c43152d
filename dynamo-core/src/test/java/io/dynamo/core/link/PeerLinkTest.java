package io.dynamo.core.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.datadir.StartupCheckpoint;
import io.dynamo.core.datadir.StorageState;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.spi.Address;
import io.dynamo.spi.Transport;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member may restart at any time, but two processes must not run with its id. */
class PeerLinkTest {

    private static final long SECOND = 1_000_000_000;

    private final PeerLink link = new PeerLink(
            new PeerLink.Sender() {
                @Override
                public String id() {
                    return "a";
                }

                @Override
                public long placementDigest() {
                    return 0;
                }

                @Override
                public Transport transport() {
                    throw new AssertionError("nothing is sent");
                }
            },
            "b",
            new Address("test", 1));

    private final DuplicateDetector duplicates = new DuplicateDetector();

    private static Heartbeat heartbeat(long incarnationId, long second) {
        return new Heartbeat(
                "dynamo",
                Heartbeat.PROTOCOL,
                new byte[16],
                incarnationId,
                List.of(),
                second + 1,
                new Heartbeat.DirectoryState(0, StartupCheckpoint.NONE, 0, false, false, List.of()),
                1,
                false,
                false,
                StorageState.WRITABLE,
                0,
                0,
                0,
                null,
                Heartbeat.Definitions.NONE,
                Heartbeat.Watermark.NONE,
                List.of(),
                true);
    }

    @Test
    void secondProcessWithTheSameId_isReportedOnce() {
        link.link(heartbeat(1, 0), 0);
        int told = 0;
        for (long second = 1; second < 10; second++) {
            link.recordHeartbeat(heartbeat(1, second), second * SECOND);
            told += duplicates.detect(link, 2, second * SECOND) ? 1 : 0;
        }
        assertThat(told).isEqualTo(1);
    }

    @Test
    void restartedMember_isNotReportedAsASecondProcess() {
        link.link(heartbeat(1, 0), 0);
        link.recordHeartbeat(heartbeat(1, 1), SECOND);
        for (long second = 1; second < 10; second++) {
            assertThat(duplicates.detect(link, 2, second * SECOND)).isFalse();
        }
        link.link(heartbeat(2, 10), 10 * SECOND);
        assertThat(duplicates.detect(link, 2, 20 * SECOND)).isFalse();
    }
}
