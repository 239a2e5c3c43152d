package io.dynamo.server;

import io.dynamo.api.LimitExceededException;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReadResult;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import io.dynamo.internal.admin.MembershipMapper;
import io.dynamo.internal.store.StoreContent;
import io.dynamo.spi.internal.ConfigUnits;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes one value. It refuses a store that holds Java records or claims, whose readers could not decode plain bytes. */
@Command(
        name = "put",
        description = "Replaces a value and its siblings, and keeps its expiry. Creates the store if necessary.",
        footer = {
            "%nExamples:",
            "  dynamo put notes todo 'buy tea'",
            "  dynamo put photos alice - < alice.jpg",
            "  dynamo put invitations code-1 editor --expires-after 2h",
            "  dynamo put notes mood -- -happy"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class PutCommand extends DataCommand {

    // The default of limits.value. Shorter input is read without asking the cluster for its limit.
    private static final int SHORT_INPUT_BYTES = 1 << 20;

    @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
    private String key;

    @Parameters(
            index = "2",
            paramLabel = "VALUE",
            description = "The value as text, or - to read it from standard input.")
    private String value;

    @Option(names = "--raw", description = "Writes without checking for records and claims.")
    private boolean isRaw;

    // Null if the key keeps its expiry.
    private io.dynamo.api.@Nullable Option expiry;

    @Option(
            names = "--expires-after",
            paramLabel = "TIME",
            description = "A new time to live, such as 30m or 7d; off makes the key permanent.")
    void expiresAfter(String text) {
        Duration lifetime = ConfigUnits.duration(text);
        if (text.strip().equalsIgnoreCase("off")) {
            expiry = io.dynamo.api.Option.neverExpires();
        } else if (lifetime != null) {
            expiry = io.dynamo.api.Option.expiresAfter(lifetime);
        } else {
            throw usageError("--expires-after " + text + "; allowed: off, or a time such as 90s, 30m or 7d");
        }
    }

    @Override
    void onMissingStore(List<String> existingStores) {
        dynamo.err().println("creating store " + name + ", with mode = siblings");
    }

    @Override
    void run(DynamoClient client, Store<byte[]> store) throws IOException {
        byte[] bytes = value.equals("-") ? readInput(client) : value.getBytes(StandardCharsets.UTF_8);
        // A fallback node may not know the key, and so not its expiry.
        ReadResult<byte[]> read =
                store.get(key, expiry == null ? RequestOptions.needingPrimary() : RequestOptions.ignoringValue());
        if (!isRaw) {
            refuseClaim(key, read);
            refuseOtherContent(client, store, read);
        }
        store.put(key, bytes, read.context(), expiry == null ? RequestOptions.keepingExpiry() : expiry);
    }

    private void refuseOtherContent(DynamoClient client, Store<byte[]> store, ReadResult<byte[]> read) {
        StoreContent content;
        try {
            content = content(client, store, read);
        } catch (QuorumException e) {
            dynamo.err()
                    .println("cannot check whether store " + name + " holds records; --raw writes without the check");
            throw e;
        }
        if (content != StoreContent.PLAIN) {
            boolean isClaims = content == StoreContent.CLAIMS;
            throw new IllegalArgumentException("store " + name + " holds " + (isClaims ? "claims" : "records")
                    + ", and their readers would fail on this value: change them "
                    + (isClaims ? "through Claims in Java" : "with patch or increment") + ". --raw writes it anyway");
        }
    }

    /** Reads standard input, but stops as soon as it exceeds {@code limits.value}. */
    private byte[] readInput(DynamoClient client) throws IOException {
        byte[] start = dynamo.input.readNBytes(SHORT_INPUT_BYTES + 1);
        if (start.length <= SHORT_INPUT_BYTES) {
            return start;
        }
        int limit = MembershipMapper.restoreLimits(status(client)).valueBytes();
        byte[] bytes = new SequenceInputStream(new ByteArrayInputStream(start), dynamo.input).readNBytes(limit + 1);
        if (bytes.length > limit) {
            throw new LimitExceededException("the value of " + name + "/" + key + " is too large; limits.value is "
                    + limit + " bytes. Nothing was written");
        }
        return bytes;
    }
}
