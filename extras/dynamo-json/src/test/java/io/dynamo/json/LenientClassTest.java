package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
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
        Store<String> raw = newNode.store("values", Codec.utf8(), Reconciler.lastWriteWins());
        raw.put("k", stored.replace('\'', '"'));
        oldNode.store("values", Json.codec(type), Reconciler.lastWriteWins())
                .update("k", old -> old.map(Player.inPlace(change)));
        return raw.get("k").value().orElseThrow().replace('"', '\'');
    }

    @Test
    void ignoredFields_stayStored_unlessTheyAreListedAsRemoved() {
        String stored = "{'hash':'h','initial':'a','name':'ann','removed':1,'token':'t'}";

        assertThat(update(User.class, stored, user -> user.name = "bob"))
                .isEqualTo("{'hash':'h','initial':'b','name':'bob','token':'t'}");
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
