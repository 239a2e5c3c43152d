package io.dynamo.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Store;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.json.internal.mapping.JsonNumbers;
import io.dynamo.json.internal.mapping.RecordPatch;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordPatchTest {
    enum Plan {
        FREE,
        PAID
    }

    record Home(String city, int floor) {}

    record Task(@Id long id, String text, @Sum long votes) {}

    @Whole
    sealed interface Payment {}

    record Card(String holder, BigDecimal limit) implements Payment {}

    record Cash(String holder, BigDecimal limit) implements Payment {}

    @SuppressWarnings("ArrayRecordComponent") // compared field by field
    record Account(
            String name,
            Plan plan,
            int level,
            long serial,
            float ratio,
            double score,
            UUID device,
            Instant seen,
            LocalDate born,
            byte[] salt,
            Optional<String> note,
            Home home,
            Payment payment,
            @Sum long coins,
            @Sum long debt,
            @Sum Map<String, Long> stock,
            Set<String> tags,
            Set<Home> visited,
            Set<String> empty,
            List<String> log,
            List<Task> tasks,
            int[] dice) {}

    private static final UUID DEVICE = new UUID(1, 2);
    private static final Instant SEEN = Instant.parse("2027-01-01T10:00:00Z");
    private static final LocalDate BORN = LocalDate.of(1990, 1, 2);

    private static LocalCluster cluster;
    private static Records<Account> accounts;
    private static Store<Document> documents;

    @BeforeAll
    static void open() {
        cluster = DynamoNode.local(1, DynamoConfig.empty().with("request.timeout", "10s"));
        DynamoNode node = cluster.node("a");
        accounts = Records.open(node, "accounts", account(/* isInitial= */ true));
        documents = node.store("accounts", Document.CODEC, Document.RECONCILER);
    }

    @AfterAll
    static void close() {
        cluster.close();
    }

    @BeforeEach
    void create() {
        accounts.delete("k");
        accounts.update("k", _ -> account(/* isInitial= */ false));
    }

    private static Account account(boolean isInitial) {
        return new Account(
                "Alice",
                Plan.FREE,
                3,
                9_007_199_254_740_993L,
                0.5f,
                0.123456789012,
                DEVICE,
                SEEN,
                BORN,
                new byte[] {1},
                Optional.empty(),
                new Home("Oslo", 2),
                new Card("Alice", new BigDecimal("19.90")),
                isInitial ? 0 : 100,
                0,
                isInitial ? Map.of() : Map.of("a/b", 2L),
                isInitial ? Set.of() : Set.of("new", "vip"),
                isInitial ? Set.of() : Set.of(new Home("Rome", 1)),
                Set.of(),
                isInitial ? List.of() : List.of("one", "two"),
                isInitial ? List.of() : List.of(new Task(1, "scout", 4), new Task(2, "build", 0)),
                new int[] {1, 6});
    }

    private static Optional<Document> patch(String json, boolean isForced) {
        return RecordPatch.parse(json.replace('\'', '"').getBytes(UTF_8), isForced)
                .apply(documents, "accounts", "k");
    }

    private static Document stored() {
        return documents.get("k").value().orElseThrow();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            false | {'name':'Bob'} | name=Bob, plan=FREE
            false | {'level':-200} | level=-200,
            false | {'serial':9007199254740995} | serial=9007199254740995,
            false | {'serial':'9007199254740997'} | serial=9007199254740997,
            false | {'ratio':2,'score':1e3} | ratio=2.0, score=1000.0,
            false | {'seen':'2028-02-03T04:05:06.5Z','born':'2000-02-29'} | 04:05:06.500Z, born=2000-02-29
            false | {'home':{'floor':7}} | home=Home[city=Oslo, floor=7]
            false | {'payment':{'limit':25.50}} | Card[holder=Alice, limit=25.50]
            false | {'coins':30,'stock':{'a/b':5}} | coins=30, debt=0, stock={a/b=5}
            false | {'coins':0,'stock':{'a/b':0}} | coins=0, debt=0, stock={}
            false | {'tags':['vip','old','old']} | tags=[old, vip]
            false | {'tags':[],'log':[],'tasks':[]} | empty=[], log=[], tasks=[]
            false | {'visited':[{'floor':3,'city':'Bern'}]} | visited=[Home[city=Bern, floor=3]]
            false | {'log':['two','one','one','six']} | log=[two, one, one, six]
            false | {'tasks':[{'id':2,'text':'rest'},{'id':1,'text':'scout','votes':9}]} | [Task[id=2, text=rest, votes=0], Task[id=1, text=scout, votes=9]]
            true | {'plan':'PAID'} | plan=PAID
            true | {'note':'late','home':null} | note=Optional[late], home=null
            false | {'debt':8} | debt=8
            true | {'stock':{'c':4,'a/b':null}} | stock={c=4}
            true | {'empty':['it']} | empty=[it]
            """)
    void change_isReadByTheClass_whichCanStillUpdateTheRecord(boolean isForced, String json, String expected) {
        assertThat(patch(json, isForced)).isPresent();

        assertThat(accounts.get("k").orElseThrow().toString()).contains(expected);
        accounts.update("k", _ -> account(/* isInitial= */ false));
        assertThat(accounts.get("k").orElseThrow())
                .usingRecursiveComparison()
                .isEqualTo(account(/* isInitial= */ false));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            true | {'name':'Bob','nmae':'Bob'} | /nmae is not in the record
            true | {'name':5} | /name is a string, and cannot become an integer
            true | {'level':'5'} | /level is an integer, and cannot become a string
            true | {'level':3.5} | /level is an integer, and cannot become a decimal
            true | {'home':'Oslo'} | /home is an object
            true | {'home':{'floor':true}} | /home/floor is an integer
            true | {'payment':{'@type':'Cash'}} | /payment/@type names the subtype
            false | {'payment':{'pin':'1'}} | /payment/pin is not in the record
            false | {'home':{'city':null}} | /home/city would be removed
            true | {'stock':{'c':null}} | /stock/c is not in the record
            true | {'stock':{'c':'many'}} | /stock/c is an integer
            true | {'coins':null} | /coins is a sum
            true | {'coins':9007199254740992} | would leave its range
            true | {'tags':{}} | /tags is an array
            true | {'tags':['vip',1]} | /tags/1 is a string
            true | {'dice':[1.5]} | /dice/0 is an integer
            true | {'visited':[{'city':'Bern'}]} | /visited/0 lacks a field
            true | {'tasks':[{'id':1,'votes':5}]} | /tasks/0 lacks a field
            true | {'tasks':[{'id':3,'text':'fly'}]} | /tasks/0 has a new, repeated or missing
            true | {'note':['a']} | /note is null
            true | {'score':1e999999999} | /score allows at most
            true | {'name':'a','name':'b'} | the patch is invalid at line 1
            true | {'name':'Bob'} {} | the patch is invalid at line 1
            true | [] | the patch is not an object
            false | {'plan':'PAYD'} | /plan looks like an enum constant
            false | {'level':2147483648} | /level may be an int
            false | {'serial':9223372036854775808} | /serial may be a long
            false | {'ratio':0.123456789012} | /ratio may be a float
            false | {'score':0.12345678901234567890123} | /score may be a double
            false | {'device':'1-1-1-1-1'} | /device looks like a UUID
            false | {'seen':'2027-01-01T10:00:00+01:00'} | /seen looks like an instant
            false | {'born':'2027-02-30'} | /born looks like a date
            false | {'salt':'no way'} | /salt looks like bytes
            false | {'level':null} | /level may not allow null
            false | {'note':'late'} | /note is null, so its type is unknown
            false | {'dept':8} | /dept is not in the record
            false | {'empty':['it']} | /empty/0 is in a collection without elements
            """)
    void unsafeChange_isRefusedWithItsPath_andWritesNothing(boolean isForced, String json, String message) {
        Document before = stored();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> patch(json, isForced))
                .withMessageContaining(message)
                .withMessageNotContaining("Alice");
        assertThat(stored()).isEqualTo(before);
    }

    @Test
    void recordAsJqPrintsIt_changesNothing() {
        Document before = stored();

        patch(JsonNumbers.quoteInexact(Json.of(before)).replace("19.90", "19.9"), /* isForced= */ false);

        assertThat(stored()).isEqualTo(before);
    }

    @Test
    void addedEntry_mergesAsIfTheApplicationHadAddedIt() {
        record Device(String name, @Sum long uses) {}
        record User(Map<String, Device> devices) {}
        Records<User> users = Records.open(cluster.node("a"), "users", new User(Map.of()));
        Store<Document> raw = cluster.node("a").store("users", Document.CODEC, Document.RECONCILER);
        Function<String, Document> patched =
                json -> RecordPatch.parse(json.replace('\'', '"').getBytes(UTF_8), true)
                        .apply(raw, "users", "k")
                        .orElseThrow();
        users.put("k", new User(Map.of()));
        Document added = patched.apply("{'devices':{'d':{'name':'old','uses':5}}}");
        WriteId id = new WriteId(System.currentTimeMillis(), 1);
        Document renamed = added.set("/devices/d/name", "\"new\"").stamp(id);
        Document removed = added.remove("/devices/d").stamp(id);

        users.update("k", _ -> new User(Map.of("d", new Device("old", 6))));
        Document used = raw.get("k").value().orElseThrow();

        assertThat(Json.of(Writers.merge(used, removed))).isEqualTo("{\"devices\":{}}");
        assertThat(Json.of(Writers.merge(used, renamed))).contains("\"name\":\"new\",\"uses\":6");
    }

    @Test
    void nestedSum_thatAnEarlierReleaseHasNotStored_canBeSet() {
        documents.update("k", found -> found.map(document -> document.remove("/home/floor")));

        patch("{'home':{'floor':3}}", /* isForced= */ true);

        assertThat(accounts.get("k").orElseThrow().home()).isEqualTo(new Home("Oslo", 3));
    }

    @Test
    void missingKey_isNotCreated() {
        accounts.delete("k");

        assertThat(patch("{'name':'Bob'}", /* isForced= */ false)).isEmpty();
        assertThat(accounts.get("k")).isEmpty();
    }

    @Test
    void inexactNumbers_areQuoted_andStringsAreLeftAlone() {
        assertThat(JsonNumbers.quoteInexact("[9007199254740991,-9007199254740992,19.90,0.1234567890123456789,1E+400]"))
                .isEqualTo("[9007199254740991,\"-9007199254740992\",19.90,\"0.1234567890123456789\",\"1E+400\"]");
        String strings = "{\"a\\\"9007199254740993\\\\\":true}";
        assertThat(JsonNumbers.quoteInexact(strings)).isEqualTo(strings);
    }
}
