package io.dynamo.dashboard.backend;

import io.dynamo.api.Context;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.api.document.Node;
import io.dynamo.dashboard.http.Json;
import io.dynamo.internal.claim.Claim;
import io.dynamo.internal.claim.StoreClaims;
import io.dynamo.internal.store.StoreContent;
import io.dynamo.proto.AdminResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What a read of a real cluster has returned, as text for the page. Documents (records, counters and carts) and claims
 * are merged as by {@code dynamo get}. Their stored versions may hold content that the read hides, so those are shown
 * only through {@link #partOf}.
 */
public final class ShownRead {

    /** A document with changes can be encoded only once it is stamped. This one is never stored. */
    private static final WriteId NO_WRITE = new WriteId(0, 1);

    private final Instant now = Instant.now();
    private final Context context;
    private final List<String> texts;
    private final Optional<Document> document;
    private final Optional<Claim> claim;
    private final Function<byte[], String> valueToText;

    ShownRead(AdminResponse.Siblings read, Function<byte[], String> valueToText) {
        List<byte[]> values =
                read.getValuesList().stream().map(value -> value.toByteArray()).toList();
        List<byte[]> whole = read.getWithheldBytesCount() == 0 ? values : List.of();
        this.context = Context.fromToken(read.getContext());
        this.document = StoreContent.mergedDocument(whole);
        this.claim = StoreClaims.stored(whole);
        this.valueToText = valueToText;
        this.texts = claim.map(merged -> List.of(merged.toJson(now.toEpochMilli(), Json::write)))
                .orElseGet(() -> Stream.concat(
                                values.stream().map(valueToText),
                                read.getWithheldBytesList().stream().map(ShownValues::size))
                        .toList());
    }

    /** Returns whether a read merges a stored value with its siblings, instead of returning it as it is. */
    public static boolean isMergeable(byte[] value) {
        return StoreContent.isClaim(value) || StoreContent.isDocument(value);
    }

    public Context context() {
        return context;
    }

    /** Returns the values; none if the key is absent, and several if only the application can merge them. */
    public List<String> texts() {
        return texts;
    }

    public boolean isMerged() {
        return document.isPresent() || claim.isPresent();
    }

    public boolean isClaim() {
        return claim.isPresent();
    }

    /** Returns the time until a claim that is held becomes free, which no node reports. */
    public Optional<Duration> untilClaimEnds() {
        return claim.filter(held -> held.isHeldAt(now.toEpochMilli()))
                .flatMap(Claim::end)
                .map(now::until);
    }

    /** Shows a {@linkplain #isMergeable mergeable} version without what this read hides; empty if that is all. */
    public Optional<String> partOf(byte[] version) {
        if (claim.isPresent()) {
            return StoreClaims.stored(List.of(version))
                    .filter(claim.get()::equals)
                    .map(_ -> texts.getFirst());
        }
        if (document.isEmpty()) {
            return texts.isEmpty() ? Optional.empty() : Optional.of(ShownValues.size(version.length));
        }
        return StoreContent.mergedDocument(List.of(version))
                .map(stored -> valueToText.apply(Document.CODEC.encode(within(stored, document.get()))));
    }

    private static Document within(Document version, Document result) {
        Document part = version;
        for (String path : hiddenPaths(version.node(""), result).toList()) {
            part = part.remove(path);
        }
        return part.hasPendingChanges()
                ? part.stamp(NO_WRITE, /* lowWatermarkMillis= */ 0, /* previous= */ null)
                        .document()
                : version;
    }

    /** Finds the values that the result has overwritten or removed. A sum stays, as it is a share of the result's. */
    private static Stream<String> hiddenPaths(Node parent, Document result) {
        return parent.children().stream().flatMap(child -> {
            String value = result.get(child.path()).orElse(null);
            boolean isKept = child.value() == null
                    ? value != null || result.sum(child.path()) != 0
                    : child.value().equals(value);
            return isKept ? hiddenPaths(child, result) : Stream.of(child.path());
        });
    }
}
