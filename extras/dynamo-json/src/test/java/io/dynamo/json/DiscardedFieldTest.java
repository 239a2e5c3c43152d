package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.testkit.SimulatedCluster;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.util.StdConverter;

/** An update distinguishes the fields that a class discards from those that it reads. */
class DiscardedFieldTest {
    private static final AtomicInteger READS = new AtomicInteger();

    private final SimulatedCluster cluster =
            SimulatedCluster.start(1, 2, DynamoConfig.empty().with("storage.engine", "memory"));
    private final DynamoNode newNode = cluster.open("a");
    private final DynamoNode oldNode = cluster.open("b");

    private <V> String update(Class<V> type, String stored, Consumer<V> change) {
        return replace(type, stored, value -> {
            change.accept(value);
            return value;
        });
    }

    private <V> String replace(Class<V> type, String stored, UnaryOperator<V> change) {
        String store = type.getSimpleName().toLowerCase(Locale.ROOT);
        Store<String> raw = newNode.store(store, Codec.utf8(), Reconciler.lastWriteWins());
        raw.put("k", stored.replace('\'', '"'));
        oldNode.store(store, Json.codec(type), Reconciler.lastWriteWins()).update("k", old -> old.map(change));
        return raw.get("k").value().orElseThrow().replace('"', '\'');
    }

    static class Tolerant {
        String name;

        @JsonAnySetter
        void discard(String field, Object value) {}
    }

    sealed interface Shape {
        @JsonCreator
        static Shape of(Map<String, Integer> fields) {
            return new Circle(fields.get("radius"));
        }
    }

    record Circle(int radius) implements Shape {}

    @Test
    void creatorOfAnInterface_keepsFields() {
        record Drawing(Shape shape) {}

        assertThat(replace(Drawing.class, "{'shape':{'color':7,'radius':1}}", old -> new Drawing(new Circle(2))))
                .isEqualTo("{'shape':{'color':7,'radius':2}}");
    }

    @Retention(RetentionPolicy.RUNTIME)
    @JacksonAnnotationsInside
    @JsonDeserialize(converter = Bundled.Reader.class)
    @interface Converted {}

    @Converted
    record Bundled(String name) {
        static class Reader extends StdConverter<Map<String, Object>, Bundled> {
            @Override
            public Bundled convert(Map<String, Object> fields) {
                return new Bundled((String) fields.get("name"));
            }
        }
    }

    @Test
    void bundledAnnotation_keepsFields() {
        assertThat(replace(Bundled.class, "{'limit':5,'name':'ann'}", old -> new Bundled("bob")))
                .isEqualTo("{'limit':5,'name':'bob'}");
    }

    static class Generated extends Tolerant {
        UUID id = UUID.randomUUID();
    }

    @Test
    void generatedDefault_doesNotHideDiscardedFields() {
        assertThat(update(Generated.class, "{'limit':5,'name':'ann'}", old -> old.name = "bob"))
                .contains("'limit':5", "'name':'bob'");
    }

    static class Renamed extends Tolerant {
        @JsonAlias("visits")
        int logins;

        @JsonAlias("on")
        boolean active;

        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<String> tags = new ArrayList<>();
    }

    @Test
    void formerNameWithTheDefaultValue_isRewritten() {
        assertThat(update(Renamed.class, "{'limit':5,'name':'ann','on':false,'visits':0}", old -> old.logins++))
                .isEqualTo("{'active':false,'limit':5,'logins':1,'name':'ann','tags':[]}");
    }

    @Test
    void omittedEmptyField_doesNotRefuseAnEdit() {
        record Team(List<Renamed> members) {}

        assertThat(update(Team.class, "{'members':[{'tags':[]}]}", old -> old.members.getFirst().logins++))
                .contains("'logins':1");
    }

    static class Times {
        String name;

        @JsonAnySetter
        void discard(String field, Instant value) {}
    }

    @Test
    void typedAnySetter_keepsFields() {
        assertThat(update(Times.class, "{'at':'2020-01-01T00:00:00Z','name':'ann'}", old -> old.name = "bob"))
                .isEqualTo("{'at':'2020-01-01T00:00:00Z','name':'bob'}");
    }

    static class ReadOnly {
        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        int limit;
    }

    @Test
    void firstObjectWithAReadOnlyField_mayBeAddedBesideAnUnknownField() {
        record Team(List<ReadOnly> members) {}

        assertThat(update(Team.class, "{'added':1,'members':[]}", old -> old.members.add(new ReadOnly())))
                .isEqualTo("{'added':1,'members':[{'limit':0}]}");
    }

    @Test
    void knownFieldWithTheNameOfAnUnknownOne_doesNotRefuseAnEdit() {
        record Line(String sku, double price) {}
        record Order(List<Line> lines) {}

        assertThat(replace(
                        Order.class,
                        "{'lines':[{'price':5,'sku':'a'}],'price':5}",
                        old -> new Order(List.of(new Line("a", 6)))))
                .isEqualTo("{'lines':[{'price':6.0,'sku':'a'}],'price':5}");
    }

    @JsonIgnoreProperties("limit")
    static class Unlimited extends Tolerant {
        int rank;
    }

    static class Heir extends Unlimited {}

    @Test
    void inheritedListOfRemovedFields_applies() {
        assertThat(update(Heir.class, "{'limit':5,'name':'ann'}", old -> old.rank++))
                .isEqualTo("{'name':'ann','rank':1}");
    }

    @Test
    void removedFieldOfOneClass_staysInAnother() {
        record Team(Tolerant lead, Unlimited deputy) {}
        String stored = "{'deputy':{'name':'cy','rank':1},'lead':{'limit':5,'name':'ann'}}";

        assertThat(update(Team.class, stored, old -> old.lead.name = "bob")).contains("{'limit':5,'name':'bob'}");
    }

    @Test
    void formerNameInOneClass_staysInAnother() {
        record Site(Tolerant page, Renamed user) {}
        String stored = "{'page':{'name':'home','visits':5},'user':{'visits':3}}";

        assertThat(update(Site.class, stored, old -> old.page.name = "start"))
                .contains("{'name':'start','visits':5}", "'logins':3");
    }

    @JsonIgnoreProperties("removed")
    record Label(String name) {
        static class Reader extends StdConverter<Map<String, Object>, Label> {
            @Override
            public Label convert(Map<String, Object> fields) {
                return new Label((String) fields.get("name"));
            }
        }
    }

    @Test
    void converterOnTheOwnersField_stillDropsRemovedFields() {
        record Parcel(
                @JsonDeserialize(converter = Label.Reader.class)
                Label label) {}

        assertThat(replace(
                        Parcel.class,
                        "{'label':{'limit':5,'name':'a','removed':1}}",
                        old -> new Parcel(new Label("b"))))
                .isEqualTo("{'label':{'limit':5,'name':'b'}}");
    }

    static class Person {
        String name;
    }

    static class Unwrapping {
        int rank;

        @JsonUnwrapped
        Person person;
    }

    @Test
    void unwrappingClass_keepsFields() {
        assertThat(update(Unwrapping.class, "{'limit':5,'name':'ann','rank':1}", old -> old.rank++))
                .isEqualTo("{'limit':5,'name':'ann','rank':2}");
    }

    @Test
    void readOnlyComponent_staysStored() {
        record Quota(
                String name,

                @JsonProperty(access = JsonProperty.Access.READ_ONLY)
                int limit) {}

        assertThat(replace(Quota.class, "{'limit':5,'name':'ann'}", old -> new Quota("bob", old.limit)))
                .isEqualTo("{'limit':5,'name':'bob'}");
    }

    record Member(String name) {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        static Member of(Map<String, Object> fields) {
            return new Member((String) fields.get("name"));
        }
    }

    @Test
    void setInAnotherOrder_keepsFields() {
        record Club(int rank, Set<Member> members) {}
        String members = "[{'age':1,'name':'bob'},{'age':2,'name':'ann'}]";

        assertThat(replace(Club.class, "{'members':" + members + ",'rank':1}", old -> new Club(2, old.members)))
                .contains("{'age':1,'name':'bob'}", "{'age':2,'name':'ann'}");
    }

    static class Strict {
        @JsonAlias("formerName")
        String name;

        @JsonDeserialize(as = ArrayList.class)
        List<String> tags;
    }

    record Crowd(List<Renamed> tolerant, List<Strict> strict) {
        Crowd {
            READS.incrementAndGet();
        }
    }

    @Test
    void elementsWithManyCombinationsOfFields_takeFewReads() {
        String elements = IntStream.range(0, 256)
                .mapToObj(i -> IntStream.range(0, 8)
                        .filter(bit -> (i >> bit & 1) == 1)
                        .mapToObj(bit -> "'option" + bit + "':1,")
                        .collect(Collectors.joining("", "{", "'formerName':'n','visits':" + i + "}")))
                .collect(Collectors.joining(",", "[", "]"));
        READS.set(0);

        assertThat(update(Crowd.class, "{'strict':" + elements + ",'tolerant':" + elements + "}", old -> {}))
                .contains("'option7':1");
        assertThat(READS.get()).isLessThan(50);
    }
}
