package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import io.dynamo.testkit.SimulatedCluster;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;

/** A class may choose not to read a stored field or constant. Its updates must not erase them. */
class LenientClassTest {
    private final SimulatedCluster cluster =
            SimulatedCluster.start(1, 2, DynamoConfig.empty().with("storage.engine", "memory"));
    private final DynamoNode newNode = cluster.open("a");
    private final DynamoNode oldNode = cluster.open("b");
    private final Writers writers = new Writers();

    @JsonIgnoreProperties("removed")
    static class User {
        String name = "";

        @JsonIgnore
        String hash;

        String token;

        @JsonIgnore
        String getToken() {
            return token;
        }

        @JsonProperty
        String getInitial() {
            return name.substring(0, 1);
        }
    }

    @Whole
    enum Tier {
        @JsonAlias("OLD")
        BASIC,
        OTHER;

        @JsonCreator
        static Tier of(String text) {
            return List.of("BASIC", "OLD").contains(text.toUpperCase(Locale.ROOT)) ? BASIC : OTHER;
        }
    }

    static class Account {
        int logins;
        Tier tier;
        List<Tier> history;
        Map<Tier, Integer> months;
    }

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

    @Test
    void ignoredFields_stayStored_unlessTheyAreListedAsRemoved() {
        String stored = "{'hash':'h','initial':'a','name':'ann','removed':1,'token':'t'}";

        assertThat(update(User.class, stored, user -> user.name = "bob"))
                .isEqualTo("{'hash':'h','initial':'b','name':'bob','token':'t'}");
    }

    @Test
    void ignoredComponent_isNotRead_andStaysStored() {
        record Login(
                int count,
                @JsonIgnore String hash,
                @JsonIgnore int pin) {}

        assertThat(replace(Login.class, "{'count':1,'hash':'h','pin':'x'}", old -> new Login(2, old.hash, old.pin)))
                .isEqualTo("{'count':2,'hash':'h','pin':'x'}");
    }

    @Test
    void fieldsThatAreNotIncluded_stayStored() {
        @JsonIncludeProperties("count")
        record Login(int count, String hash) {}

        assertThat(replace(Login.class, "{'added':1,'count':1,'hash':'h'}", old -> new Login(2, old.hash)))
                .isEqualTo("{'added':1,'count':2,'hash':'h'}");
    }

    @JsonIgnoreProperties("removed")
    static class Tolerant {
        @JsonAlias("formerName")
        String name;

        @JsonAnySetter
        void discard(String field, Object value) {}
    }

    static class Person {
        String name;
    }

    static class ReadOnly {
        String name;

        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        int limit;
    }

    @Whole
    record FromMap(String name) {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        static FromMap of(Map<String, Object> fields) {
            return new FromMap((String) fields.get("name"));
        }
    }

    @Whole
    @JsonDeserialize(using = FromTree.Reader.class)
    record FromTree(String name) {
        static class Reader extends ValueDeserializer<FromTree> {
            @Override
            public FromTree deserialize(JsonParser in, DeserializationContext context) {
                return new FromTree(context.readTree(in).required("name").asString());
            }
        }
    }

    static class Filtered {
        @JsonIncludeProperties("name")
        Person person;
    }

    @Test
    void fieldsThatTheClassDiscardsItself_stayStored() {
        String stored = "{'limit':5,'name':'ann'}";

        assertThat(List.of(
                        update(Tolerant.class, stored, old -> old.name = "bob"),
                        update(ReadOnly.class, stored, old -> old.name = "bob")))
                .containsOnly("{'limit':5,'name':'bob'}");
        assertThat(List.of(replace(FromMap.class, stored, old -> old), replace(FromTree.class, stored, old -> old)))
                .containsOnly(stored);
        assertThat(update(Filtered.class, "{'person':" + stored + "}", old -> old.person.name = "bob"))
                .isEqualTo("{'person':{'limit':5,'name':'bob'}}");
    }

    @Test
    void discardingClass_stillDropsAliasesAndRemovedFields() {
        assertThat(update(Tolerant.class, "{'formerName':'ann','limit':5,'removed':1}", old -> old.name += "e"))
                .isEqualTo("{'limit':5,'name':'anne'}");
    }

    @Test
    void discardingClass_doesNotAffectItsNeighbours() {
        record Team(Tolerant lead, User deputy, Map<Tier, Integer> seats) {}
        String stored = "{'deputy':{'name':'cy','removed':1},'lead':{'limit':5,'name':'ann'},'seats':{'OLD':1}}";

        assertThat(update(Team.class, stored, old -> old.lead.name = "bob"))
                .isEqualTo(
                        "{'deputy':{'initial':'c','name':'cy'},'lead':{'limit':5,'name':'bob'},'seats':{'BASIC':1}}");
    }

    @Test
    void fieldsThatAWholeValueDiscardsItself_refuseItsChange() {
        record Member(String name, int limit) {}
        record NewTeam(
                @Whole Member a,
                @Whole Member b,
                @Whole Member c,
                @Whole Member d) {}
        record Team(@Whole Tolerant a, @Whole ReadOnly b, FromMap c, FromTree d) {}
        Member ann = new Member("ann", 5);
        NewTeam none = new NewTeam(null, null, null, null);
        Document stored = writers.put(Document.EMPTY, none, new NewTeam(ann, ann, ann, ann));

        Stream.<UnaryOperator<Team>>of(
                        old -> new Team(new Tolerant(), old.b, old.c, old.d),
                        old -> new Team(old.a, new ReadOnly(), old.c, old.d),
                        old -> new Team(old.a, old.b, new FromMap("bob"), old.d),
                        old -> new Team(old.a, old.b, old.c, new FromTree("bob")))
                .forEach(change -> assertThatIllegalStateException()
                        .isThrownBy(() -> writers.update(stored, new Team(null, null, null, null), change))
                        .withMessageContaining("[limit]"));
    }

    @Test
    void editedOrMovedValueWithDiscardedFields_refusesTheUpdate() {
        record Member(String name, int limit) {}
        record NewTeam(
                List<Member> members,
                @Whole Member lead,
                @Whole Member deputy) {}
        record Team(List<FromMap> members, FromMap lead, FromMap deputy) {}
        Member ann = new Member("ann", 5);
        Document stored = writers.put(
                Document.EMPTY,
                new NewTeam(List.of(), null, null),
                new NewTeam(List.of(ann), new Member("cy", 6), null));

        Stream.<UnaryOperator<Team>>of(
                        old -> new Team(List.of(new FromMap("bob")), old.lead, null),
                        old -> new Team(old.members, null, old.lead))
                .forEach(change -> assertThatIllegalStateException()
                        .isThrownBy(() -> writers.update(stored, new Team(List.of(), null, null), change))
                        .withMessageContaining("[limit]"));
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind", defaultImpl = OtherPayment.class)
    @JsonSubTypes({@JsonSubTypes.Type(Cash.class), @JsonSubTypes.Type(OtherPayment.class)})
    interface Payment {}

    @JsonTypeName("cash")
    record Cash(int cents) implements Payment {}

    @JsonTypeName("other")
    record OtherPayment(int cents) implements Payment {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_ARRAY, defaultImpl = OtherListed.class)
    @JsonSubTypes(@JsonSubTypes.Type(OtherListed.class))
    interface InArray {}

    @JsonTypeInfo(
            use = JsonTypeInfo.Id.NAME,
            include = JsonTypeInfo.As.WRAPPER_OBJECT,
            defaultImpl = OtherWrapped.class)
    @JsonSubTypes(@JsonSubTypes.Type(OtherWrapped.class))
    interface InObject {}

    @JsonTypeName("other")
    record OtherListed(int cents) implements InArray {}

    @JsonTypeName("other")
    record OtherWrapped(int cents) implements InObject {}

    @Test
    void unknownTypeNameInAWrapper_isKept_orRefusesTheUpdate() {
        record Listed(InArray payment, int reminders) {}
        record Wrapped(InObject payment, int reminders) {}

        assertThat(replace(Listed.class, "{'payment':['card',{'cents':5}]}", old -> new Listed(old.payment, 1)))
                .isEqualTo("{'payment':['card',{'cents':5}],'reminders':1}");
        assertThatIllegalStateException()
                .isThrownBy(() ->
                        replace(Wrapped.class, "{'payment':{'card':{'cents':5}}}", old -> new Wrapped(old.payment, 1)))
                .withMessageContaining("nothing is stored");
        assertThat(replace(Wrapped.class, "{'payment':{'other':{'cents':5}}}", old -> new Wrapped(old.payment, 1)))
                .isEqualTo("{'payment':{'other':{'cents':5}},'reminders':1}");
    }

    static class Bill {
        int reminders;
        Payment payment;
    }

    @Test
    void unknownTypeName_staysStored_untilTheObjectIsReplaced() {
        String stored = "{'payment':{'cents':5,'kind':'card'},'reminders':0}";

        assertThat(update(Bill.class, stored, bill -> bill.reminders++))
                .isEqualTo("{'payment':{'cents':5,'kind':'card'},'reminders':1}");
        assertThat(update(Bill.class, stored, bill -> bill.payment = new Cash(5)))
                .isEqualTo("{'payment':{'cents':5,'kind':'cash'},'reminders':0}");
    }

    @Test
    void unknownTypeName_mayAlsoNameAnUnknownField() {
        String stored = "{'payment':{'card':{'last':'42'},'cents':5,'kind':'card'},'reminders':0}";

        assertThat(update(Bill.class, stored, bill -> bill.reminders++))
                .isEqualTo("{'payment':{'card':{'last':'42'},'cents':5,'kind':'card'},'reminders':1}");
    }

    @JsonIgnoreType
    static class Secret {}

    static class Vault {
        int visits;
        Secret secret;
    }

    @Test
    void fieldOfAnIgnoredType_staysStored() {
        assertThat(update(Vault.class, "{'secret':{'pin':7},'visits':1}", vault -> vault.visits++))
                .isEqualTo("{'secret':{'pin':7},'visits':2}");
    }

    @Test
    void movedUnknownConstant_refusesTheUpdate() {
        assertThatIllegalStateException()
                .isThrownBy(() -> update(Account.class, "{'history':[],'tier':'GOLD'}", account -> {
                    account.history.add(account.tier);
                    account.tier = Tier.BASIC;
                }))
                .withMessageContaining("@JsonAlias");
    }

    @Test
    void knownConstant_mayMoveBetweenItsForms() {
        enum Size {
            SMALL,
            LARGE
        }
        record Sizes(
                @JsonFormat(shape = JsonFormat.Shape.NUMBER) Size now, Size past) {}

        assertThat(replace(
                        Sizes.class,
                        "{'now':1,'past':'SMALL'}",
                        old -> new Sizes(/* now= */ old.past, /* past= */ old.now)))
                .isEqualTo("{'now':0,'past':'LARGE'}");
    }

    @Test
    void unknownConstantOfARecord_isNotRewrittenAsItsSubstitute() {
        record NewPlan(String tier, List<String> history, Map<String, Integer> months) {}
        record Plan(Tier tier, List<Tier> history, Map<Tier, Integer> months) {}
        NewPlan none = new NewPlan(null, List.of(), Map.of());
        Plan empty = new Plan(null, List.of(), Map.of());
        Document stored = writers.put(Document.EMPTY, none, new NewPlan("GOLD", List.of("GOLD", "BASIC"), Map.of()));
        Document keyed = writers.put(Document.EMPTY, none, new NewPlan(null, List.of(), Map.of("GOLD", 3)));

        Stream.of(
                        new Plan(Tier.BASIC, List.of(Tier.OTHER, Tier.BASIC, Tier.OTHER), Map.of()),
                        new Plan(Tier.OTHER, List.of(Tier.BASIC, Tier.OTHER), Map.of()))
                .forEach(moved -> assertThatIllegalStateException()
                        .isThrownBy(() -> writers.update(stored, empty, old -> moved))
                        .withMessageContaining("@JsonAlias"));
        assertThatIllegalStateException()
                .isThrownBy(() -> writers.update(keyed, empty, old -> new Plan(null, List.of(), Map.of(Tier.OTHER, 4))))
                .withMessageContaining("@JsonAlias");
        Document replaced = writers.update(stored, empty, old -> new Plan(Tier.BASIC, old.history, old.months));
        assertThat(writers.read(replaced, none)).isEqualTo(new NewPlan("BASIC", List.of("GOLD", "BASIC"), Map.of()));
    }

    @Test
    void ignoredFieldOfAWholeValue_refusesItsChange() {
        record OldUser(String name, String hash) {}
        record OldTeam(@Whole OldUser lead) {}
        record Team(@Whole User lead) {}
        Document stored = writers.put(Document.EMPTY, new OldTeam(null), new OldTeam(new OldUser("ann", "h")));

        assertThatIllegalStateException()
                .isThrownBy(() -> writers.change(stored, new Team(null), team -> team.lead.name = "bob"))
                .withMessageContaining("[hash]");
    }

    @Test
    void unknownConstant_staysStored_untilItIsReplaced() {
        String stored = "{'history':['GOLD','BASIC'],'logins':1,'tier':'GOLD'}";

        assertThat(update(Account.class, stored, account -> account.history.add(Tier.BASIC)))
                .contains("'history':['GOLD','BASIC','BASIC']", "'tier':'GOLD'");
        assertThat(update(Account.class, stored, account -> account.tier = Tier.BASIC))
                .contains("'history':['GOLD','BASIC']", "'tier':'BASIC'");
    }

    @Test
    void unknownConstantOfAWholeValue_isNotPassedToItsSuccessor() {
        record NewPlan(String tier, int seats) {}
        record Plan(Tier tier, int seats) {}
        record NewTenant(@Whole NewPlan plan) {}
        record Tenant(@Whole Plan plan) {}
        Document stored = writers.put(Document.EMPTY, new NewTenant(null), new NewTenant(new NewPlan("GOLD", 1)));

        assertThatIllegalStateException()
                .isThrownBy(() -> writers.update(stored, new Tenant(null), _ -> new Tenant(new Plan(Tier.OTHER, 2))))
                .withMessageContaining("@JsonAlias");
    }

    @Test
    void unknownConstantAsAMapKey_refusesTheUpdate() {
        assertThatIllegalStateException()
                .isThrownBy(() -> update(Account.class, "{'months':{'GOLD':3}}", account -> account.logins++))
                .withMessageContaining("@JsonAlias")
                .withMessageNotContaining("GOLD");
    }

    @Test
    void aliasOrOtherLetterCase_isRewritten() {
        Stream.of("OLD", "basic")
                .forEach(name -> assertThat(
                                update(Account.class, "{'months':{'" + name + "':3}}", account -> account.logins++))
                        .contains("'months':{'BASIC':3}"));
    }
}
