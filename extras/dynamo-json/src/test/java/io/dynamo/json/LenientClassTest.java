package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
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
        Store<String> raw = newNode.store("values", Codec.utf8(), Reconciler.lastWriteWins());
        raw.put("k", stored.replace('\'', '"'));
        oldNode.store("values", Json.codec(type), Reconciler.lastWriteWins()).update("k", old -> old.map(change));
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
    void ignoredFieldOfAWholeValue_staysStored() {
        record OldUser(String name, String hash) {}
        record OldTeam(@Whole OldUser lead) {}
        record Team(@Whole User lead) {}
        Document stored = writers.put(Document.EMPTY, new OldTeam(null), new OldTeam(new OldUser("ann", "h")));

        stored = writers.change(stored, new Team(null), team -> team.lead.name = "bob");

        assertThat(writers.read(stored, new OldTeam(null)).lead).isEqualTo(new OldUser("bob", "h"));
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
    void unknownConstantOfAWholeValue_staysStored() {
        record NewPlan(String tier, int seats) {}
        record Plan(Tier tier, int seats) {}
        record NewTenant(@Whole NewPlan plan) {}
        record Tenant(@Whole Plan plan) {}
        Document stored = writers.put(Document.EMPTY, new NewTenant(null), new NewTenant(new NewPlan("GOLD", 1)));

        stored = writers.update(stored, new Tenant(null), old -> new Tenant(new Plan(old.plan.tier, 2)));

        assertThat(writers.read(stored, new NewTenant(null)).plan).isEqualTo(new NewPlan("GOLD", 2));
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
