package io.dynamo.core.node;

import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.codec.UnknownMessageException;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.MembershipProtocol.JoinRequest;
import io.dynamo.internal.ForeignText;
import io.dynamo.internal.Library;
import io.dynamo.spi.Frame;
import io.dynamo.spi.Transport;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes incoming {@linkplain Frame frames} and passes them on to the node. From a sender that is not a member, only
 * join requests and cluster states are accepted.
 *
 * <p>Thread-safe. A message is passed on by the thread that received its frame.
 */
final class FrameReceiver implements Transport.Receiver {

    private static final Logger LOG = LoggerFactory.getLogger(FrameReceiver.class);

    private final String id;
    private final Predicate<String> isPeer;
    private final Consumer<Envelope> next;
    private final AtomicBoolean hasMetNewerVersion = new AtomicBoolean();

    /** {@code isPeer} returns whether a node id is that of another member. */
    FrameReceiver(String id, Predicate<String> isPeer, Consumer<Envelope> next) {
        this.id = id;
        this.isPeer = isPeer;
        this.next = next;
    }

    @Override
    public Transport.Receiver from(String node) {
        return frame -> {
            Envelope envelope = decode(frame, isPeer.test(node));
            if (envelope == null) {
                return;
            }
            if (envelope.from().equals(node)) {
                receive(envelope);
            } else {
                LOG.debug("node {}: dropped a frame of node {} that names another sender", id, node);
            }
        };
    }

    @Override
    public void receive(Frame frame) {
        Envelope envelope = decode(frame, /* isFromMember= */ true);
        if (envelope != null) {
            receive(envelope);
        }
    }

    private @Nullable Envelope decode(Frame frame, boolean isFromMember) {
        try {
            return isFromMember ? MessageFrame.open(frame) : MessageFrame.openUntrusted(frame);
        } catch (UnknownMessageException e) {
            if (isPeer.test(e.from()) && !hasMetNewerVersion.getAndSet(true)) {
                LOG.warn(
                        "node {} runs version {}, and ignores messages of node {} that it does not know: update it",
                        id,
                        Library.VERSION,
                        e.from());
            }
            return null;
        } catch (IllegalArgumentException e) {
            LOG.debug(
                    "node {}: dropped a malformed frame: {}", id, ForeignText.sanitize(String.valueOf(e.getMessage())));
            return null;
        }
    }

    private void receive(Envelope envelope) {
        if (envelope.message() instanceof JoinRequest || envelope.message() instanceof ClusterStateMessage) {
            // Both prove that the sender knows the cluster secret. They are accepted from non-members, because a node
            // that runs on an old backup may know none of the current members.
            next.accept(envelope);
        } else if (!isPeer.test(envelope.from())) {
            LOG.debug("node {}: dropped a frame of '{}': not a member", id, ForeignText.sanitize(envelope.from()));
        } else {
            next.accept(envelope);
        }
    }
}
