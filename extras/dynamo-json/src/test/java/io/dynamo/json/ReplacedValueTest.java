package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.dynamo.api.document.Document;
import io.dynamo.internal.update.PreservingCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** An object that an old release replaces never passes the fields of a new release on to its successor. */
class ReplacedValueTest {
    private static final String STORED = "{'holder':'Alice','number':'4111','token':'of-4111'}";
    private static final Card OLD = new Card("4111", "Alice");
    private static final Card NEW = new Card("5500", "Alice");

    private final Writers writers = new Writers();

    @Whole
    sealed interface Payment {}

    @Whole
    record Card(String number, String holder) implements Payment {}

    record Issuer(String brand) {}

    record Issued(String number, Issuer issuer) {}

    record Wallet(Card first, Card second) {}

    record OfCard(Card value) {}

    record OfPayment(Payment value) {}

    record OfOptional(Optional<Card> value) {}

    record OfMap(@Whole Map<String, Card> value) {}

    @Whole
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Sparse(String number, Issuer issuer) {}

    record OfSparse(Sparse value) {}

    record OfList(@Whole List<Card> value) {}

    record OfWallet(@Whole Wallet value) {}

    record OfIssued(@Whole Issued value) {}

    record Pan(String digits) {}

    @Whole
    record Composed(Pan pan, List<String> holders, Issuer issuer) {}

    record OfComposed(Composed value) {}

    static Stream<Arguments> replacements() {
        String issuer = "{'issuer':{'brand':'visa','token':'t'}";
        Issuer visa = new Issuer("visa");
        return Stream.of(
                Arguments.of(
                        issuer + ",'pan':{'digits':'4111'}}",
                        new OfComposed(new Composed(new Pan("4222"), null, visa))),
                Arguments.of(
                        issuer + ",'holders':['Alice']}", new OfComposed(new Composed(null, List.of("Bob"), visa))),
                Arguments.of(issuer + "}", new OfSparse(new Sparse("4222", visa))),
                Arguments.of("{'first':" + STORED + ",'second':null}", new OfWallet(new Wallet(OLD, NEW))),
                Arguments.of(STORED, new OfCard(NEW)),
                Arguments.of(STORED.replace("{", "{'@type':'Card',"), new OfPayment(NEW)),
                Arguments.of(STORED, new OfOptional(Optional.of(NEW))),
                Arguments.of("{'main':" + STORED + "}", new OfMap(Map.of("main", NEW))),
                Arguments.of("[" + STORED + "]", new OfList(List.of(NEW))),
                Arguments.of("{'first':" + STORED + "}", new OfWallet(new Wallet(NEW, null))),
                Arguments.of("{'first':null,'token':'t'}", new OfWallet(new Wallet(NEW, null))),
                Arguments.of(
                        "{'issuer':{'brand':'visa','token':'t'},'number':'4111'}",
                        new OfIssued(new Issued("4222", new Issuer("visa")))));
    }

    @ParameterizedTest
    @MethodSource("replacements")
    void replacement_ofAnObjectWithUnknownFields_isRefused(String stored, Record next) throws Exception {
        assertThatIllegalStateException().isThrownBy(() -> update(stored, next)).withMessageContaining("[token]");
        assertThatIllegalStateException()
                .isThrownBy(() -> updateWithCodec("{'value':" + stored + "}", next))
                .withMessageContaining("[token]");
    }

    static Stream<Arguments> changesElsewhere() {
        return Stream.of(
                Arguments.of("{'main':" + STORED + "}", new OfMap(Map.of("main", OLD, "spare", NEW))),
                Arguments.of("[" + STORED + "]", new OfList(List.of(NEW, OLD))));
    }

    @ParameterizedTest
    @MethodSource("changesElsewhere")
    void change_besideAnObjectWithUnknownFields_leavesThemWithIt(String stored, Record next) throws Exception {
        assertThat(List.of(update(stored, next), updateWithCodec("{'value':" + stored + "}", next)))
                .allSatisfy(json -> assertThat(json)
                        .contains("'number':'4111','token':'of-4111'", "5500")
                        .containsOnlyOnce("token"));
    }

    @Test
    void removal_orAnUnknownFieldThatIsNull_isNotRefused() throws Exception {
        assertThat(update(STORED, new OfCard(null))).doesNotContain("4111");
        assertThat(update(STORED.replace("'of-4111'", "null"), new OfCard(NEW))).contains("5500");
    }

    @Test
    void replacement_inAMergedMap_isRefused() {
        record Customer(Map<String, Card> cards) {}
        Document stored = writers.stamp(Document.EMPTY.set("/cards", "{}").set("/cards/main", json(STORED)));

        assertThatIllegalStateException()
                .isThrownBy(() -> writers.change(stored, new Customer(Map.of()), old -> old.cards.put("main", NEW)))
                .withMessageContaining("[token]");
    }

    @Test
    void valueOfAKey_keepsItsUnknownFields_unlessItsClassIsWhole() {
        record Plain(String number, String holder) {}
        @Whole
        record Indivisible(String number, String holder) {}
        record Newer(String number, String holder, String token) {}
        Document stored = writers.put(Document.EMPTY, new Newer("", "", ""), new Newer("4111", "Alice", "t"));

        assertThat(updateWithCodec(STORED, new Plain("4111", "Alicia"))).contains("Alicia", "of-4111");
        assertThatIllegalStateException()
                .isThrownBy(() -> updateWithCodec(STORED, new Indivisible("5500", "Bob")))
                .withMessageContaining("[token]");
        assertThatIllegalStateException()
                .isThrownBy(() -> writers.update(stored, new Indivisible("", ""), _ -> new Indivisible("5500", "Bob")))
                .withMessageContaining("[token]");
    }

    @Test
    void objectInACodecValue_keepsItsUnknownFields_unlessItIsWhole() {
        record Plain(String number, String holder) {}
        record Customer(Plain plain, Map<String, Card> cards) {}
        String stored = "{'cards':{'main':" + STORED + "},'plain':" + STORED.replace("of-4111", "kept") + "}";
        Plain edited = new Plain("4111", "Alicia");

        assertThat(updateWithCodec(stored, new Customer(edited, Map.of("main", OLD))))
                .contains("{'holder':'Alicia','number':'4111','token':'kept'}", STORED);
        assertThatIllegalStateException()
                .isThrownBy(() -> updateWithCodec(stored, new Customer(edited, Map.of("main", NEW))))
                .withMessageContaining("[token]");
    }

    private String update(String stored, Record next) throws ReflectiveOperationException {
        Record initial = (Record) next.getClass().getDeclaredConstructors()[0].newInstance((Object) null);
        Document document = writers.stamp(Document.EMPTY.set("/value", json(stored)));
        return Json.of(writers.update(document, initial, _ -> next)).replace('"', '\'');
    }

    @SuppressWarnings("unchecked") // the codec is that of the value's class
    private static String updateWithCodec(String stored, Record next) {
        var codec = (PreservingCodec<Object>) (Object) Json.codec(next.getClass());
        ByteBuffer sibling = StandardCharsets.UTF_8.encode(json(stored));
        return new String(codec.preserve(List.of(sibling), codec.encode(next)), StandardCharsets.UTF_8)
                .replace('"', '\'');
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }
}
