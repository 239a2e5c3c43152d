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

    /** The time by which the cluster judges the expiry of claims. */
    private final Instant now;

    private final Context context;
    private final List<String> texts;
    private final Optional<Document> document;
    private final Optional<Claim> claim;
    private final Function<byte[], String> valueToText;

    ShownRead(AdminResponse.Siblings read, Function<byte[], String> valueToText) {
        List<byte[]> values =
                read.getValuesList().stream().map(value -> value.toByteArray()).toList();
        List<byte[]> whole = read.getWithheldBytesCount() == 0 ? values : List.of();
        this.now = Instant.ofEpochMilli(read.getEarliestMillis());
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

    /** Leaves out the values that the result has overwritten or removed, and the increments that it has cancelled. */
    private static Document within(Document version, Document result) {
        List<Node> nodes = keptAndFirstHidden(version.node(""), result).toList();
        // A removal cancels exactly the increments that its document has seen, so this merge has those of the others.
        Document withoutSums = version;
        for (Node node : nodes) {
            withoutSums = node.sum() == 0 ? withoutSums : withoutSums.remove(node.path());
        }
        Document others = Document.RECONCILER.merge(stamped(withoutSums), result);
        Document part = version;
        for (Node node : nodes) {
            String path = node.path();
            long share = node.sum() == 0 ? 0 : result.sum(path) - others.sum(path);
            part = isKept(node, result)
                    ? part.add(path, share - node.sum())
                    : part.remove(path).add(path, share);
        }
        return stamped(part);
    }

    /** Lists the nodes below one, but none below a node whose value the result hides. */
    private static Stream<Node> keptAndFirstHidden(Node parent, Document result) {
        return parent.children().stream()
                .flatMap(child -> isKept(child, result)
                        ? Stream.concat(Stream.of(child), keptAndFirstHidden(child, result))
                        : Stream.of(child));
    }

    private static boolean isKept(Node node, Document result) {
        return node.value() == null || result.get(node.path()).equals(Optional.of(node.value()));
    }

    private static Document stamped(Document document) {
        return document.hasPendingChanges()
                ? document.stamp(NO_WRITE, /* lowWatermarkMillis= */ 0, /* previous= */ null)
                        .document()
                : document;
    }
}
