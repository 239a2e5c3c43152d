package io.dynamo.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.WriteId;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.api.document.Document;
import io.dynamo.testsupport.Golden;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Documents are encoded by clients and by nodes, which may have different versions. */
class DocumentFormatTest {
    @Test
    void document_ofConcurrentWriters_matchesItsGoldenBytes() {
        Document first = written(
                Document.EMPTY.set("/name", "Alice").set("/title", "none").add("/coins", 5), 1);
        Document left = written(first.remove("/title").add("/coins", -2), 2);
        Document right =
                written(first.set(Document.path("/badges", "founder"), "true").add("/coins", 300), 3);
        Document merged = Document.RECONCILER.merge(left, right);

        byte[] golden = Golden.check("document", Document.CODEC.encode(merged));

        assertThat(Document.CODEC.decode(golden)).isEqualTo(merged);
        assertThat(merged.sum("/coins")).isEqualTo(303);
    }

    /** Another writer finds the removed counter by a hash of its path. */
    @Test
    void document_withARemovedCounter_matchesItsGoldenBytes() {
        Document counted = written(Document.EMPTY.add("/münzen", 5), 1);

        Golden.check("removed-counter", Document.CODEC.encode(written(counted.remove("/münzen"), 2)));
    }

    @Test
    void cart_matchesItsGoldenBytes() {
        AddWinsCart cart = AddWinsCart.EMPTY.add("book", 2).set("pen", 4).add("pen", 1);

        byte[] golden = Golden.check("cart", Document.CODEC.encode(written(cart.document(), 1)));

        assertThat(AddWinsCart.CODEC.decode(golden).items()).isEqualTo(Map.of("book", 2, "pen", 5));
    }

    @Test
    void document_ofAnEarlierFormat_isRefused() {
        byte[] bytes = Document.CODEC.encode(Document.EMPTY);
        bytes[2] = 3;

        assertThatThrownBy(() -> Document.CODEC.decode(bytes))
                .hasMessageContaining("format is 3; this version reads 5");
    }

    private static Document written(Document document, int writer) {
        return document.stamp(new WriteId(1_700_000_000_000L + writer, writer));
    }
}
