package io.dynamo.json;

import static io.dynamo.json.Player.inPlace;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.client.proto.DeleteRequest;
import io.dynamo.client.proto.DocumentChange;
import io.dynamo.client.proto.DocumentsGrpc;
import io.dynamo.client.proto.GetDocumentRequest;
import io.dynamo.client.proto.GetDocumentResponse;
import io.dynamo.client.proto.KeyValueGrpc;
import io.dynamo.client.proto.PatchRequest;
import io.dynamo.client.proto.Seen;
import io.dynamo.client.proto.WriteOptions;
import io.dynamo.json.Player.Address;
import io.dynamo.testkit.FreePorts;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the gRPC service {@code dynamo.v1.Documents} beside Java records. JSON is written with single quotes here. */
class DocumentsServiceIT {
    private static DynamoNode node;
    private static Records<Player> players;
    private static ManagedChannel channel;
    private static DocumentsGrpc.DocumentsBlockingStub documents;

    @BeforeAll
    static void open() {
        int port = FreePorts.inARow(1);
        node = DynamoNode.open(DynamoConfig.of(Map.of(
                "transport.type",
                "grpc",
                "transport.grpc.port",
                "" + port,
                "request.timeout",
                "10s",
                "stores.last.mode",
                "lww")));
        players = Records.open(node, "players", Player.NEW);
        channel = Grpc.newChannelBuilder("127.0.0.1:" + port, InsecureChannelCredentials.create())
                .build();
        documents = DocumentsGrpc.newBlockingStub(channel);
    }

    @AfterAll
    static void close() {
        channel.shutdownNow();
        node.close();
    }

    @Test
    void record_writtenByJava_isReadAndChangedAsJson() {
        players.update("ann", p -> new Player("ann", 5, Set.of("old"), Map.of("axe", 1L), null));
        assertThat(get("players", "ann"))
                .isEqualTo("{'badges':['old'],'coins':5,'homes':null,'items':{'axe':1},'name':'ann'}");

        patch(
                "players",
                "ann",
                at("/name").setRemove(true),
                at("/coins").setIncrement(-2),
                at("/badges").setAddElement(" \"g\\u006fld\" "),
                at("/badges").setRemoveElement("\"old\""),
                at("/items/axe").setRemove(true),
                at("/homes/sea/city").setSet("\"Bari\""));

        assertThat(players.get("ann"))
                .contains(new Player("nobody", 3, Set.of("gold"), Map.of(), Map.of("sea", new Address("Bari", null))));
    }

    @Test
    void document_writtenAsJson_isReadAndChangedByJava_whichKeepsOtherFields() {
        patch(
                "players",
                "bob",
                at("/coins").setSet("10"),
                at("/badges").setSet("[\"a\",\"b\"]"),
                at("/homes").setSet("{\"main\":{\"city\":\"Rome\",\"floor\":2}}"));

        players.update("bob", inPlace(p -> {
            p.badges().remove("a");
            p.homes().put("main", new Address("Pisa", null));
        }));
        players.update("bob", p -> p.plus(1));

        assertThat(patch("players", "bob", at("/badges").setAddElement("\"c\"")))
                .isEqualTo("{'badges':['b','c'],'coins':11,'homes':{'main':{'city':'Pisa','floor':2}}}");
    }

    @Test
    void element_thatJavaWroteWithAFraction_isRemovedAsAWholeNumber() {
        record Ratios(Set<Double> all) {}
        Records.open(node, "ratios", new Ratios(Set.of())).update("k", r -> new Ratios(Set.of(1.0, 1.5)));

        assertThat(patch("ratios", "k", at("/all").setRemoveElement("1"))).isEqualTo("{'all':[1.5]}");
    }

    @Test
    void increments_concurrentWithJavaAdds_allCount() {
        Counters likes = Counters.open(node, "likes");
        List<CompletableFuture<Void>> adds = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            adds.add(likes.async().add("k", 1).toCompletableFuture());
            patch("likes", "k", at("/count").setIncrement(1));
        }
        adds.forEach(CompletableFuture::join);

        assertThat(get("likes", "k")).isEqualTo("{'count':100}");
    }

    @Test
    void get_mergesSiblings_andItsContextDeletesThem() {
        Store<Document> store = node.store("siblings", Document.CODEC, Document.RECONCILER);
        for (int i = 1; i <= 2; i++) {
            store.put("k", Document.EMPTY.add("/n", i).stamp(new WriteId(i, i)), Context.none());
        }

        GetDocumentResponse read = documents.get(
                GetDocumentRequest.newBuilder().setStore("siblings").setKey("k").build());
        KeyValueGrpc.newBlockingStub(channel)
                .delete(DeleteRequest.newBuilder()
                        .setStore("siblings")
                        .setKey("k")
                        .setSeen(Seen.newBuilder().setContext(read.getContext()))
                        .build());

        assertThat(read.getJson()).isEqualTo("{\"n\":3}");
        assertThat(get("siblings", "k")).isEmpty();
    }

    @Test
    void patch_withAnExpiry_setsIt() {
        documents.patch(request("players", "brief", at("/coins").setIncrement(1))
                .setOptions(WriteOptions.newBuilder().setExpiresAtMillis(1))
                .build());

        assertThat(players.get("brief")).isEmpty();
    }

    static Stream<Arguments> wrongChanges() {
        return Stream.of(
                Arguments.of(at("name").setSet("1"), "allowed: a JSON Pointer"),
                Arguments.of(at("").setSet("{}"), "allowed: a JSON Pointer"),
                Arguments.of(at("/a".repeat(65)).setSet("1"), "at most 64 names"),
                Arguments.of(at("/name"), "the change of /name is empty"),
                Arguments.of(at("/name").setSet("ann"), "a string needs quotes"),
                Arguments.of(at("/name").setSet(""), "no JSON"),
                Arguments.of(at("/name").setSet("1 2"), "no JSON"),
                Arguments.of(at("/name").setSet("[".repeat(450) + "]".repeat(450)), "nesting depth"),
                Arguments.of(at("/name/first").setSet("1"), "needs an object, but /name = \"ann\""),
                Arguments.of(at("/name").setIncrement(1), "needs a whole number"),
                Arguments.of(at("/list").setAddElement("2"), "needs a set, but /list = [1]"),
                Arguments.of(at("/list").setRemoveElement("1"), "needs a set"),
                Arguments.of(at("/coins").setIncrement(Long.MAX_VALUE), "allowed: -9007199254740991 to"));
    }

    @ParameterizedTest
    @MethodSource("wrongChanges")
    void patch_withAWrongChange_isRefusedWhole(DocumentChange.Builder wrong, String message) {
        String before = patch(
                "players", "wrong", at("/name").setSet("\"ann\""), at("/list").setSet("[1]"));

        assertRefused(
                () -> patch("players", "wrong", at("/coins").setIncrement(1), wrong), "INVALID_ARGUMENT", message);

        assertThat(get("players", "wrong")).isEqualTo(before);
    }

    @Test
    void request_forAnotherClusterOrKindOfStore_orTooLong_isRefused() {
        node.store("notes", Codec.utf8(), Reconciler.siblings()).put("k", "text");
        DocumentChange.Builder[] many =
                Stream.generate(() -> at("/n").setIncrement(1)).limit(101).toArray(DocumentChange.Builder[]::new);

        assertRefused(
                () -> documents.patch(
                        request("players", "k").setCluster("other").build()),
                "FAILED_PRECONDITION",
                "other");
        assertRefused(
                () -> documents.get(GetDocumentRequest.newBuilder()
                        .setStore("players")
                        .setKey("k")
                        .setCluster("other")
                        .build()),
                "FAILED_PRECONDITION",
                "other");
        assertRefused(() -> get("notes", "k"), "INVALID_ARGUMENT", "not a document");
        assertRefused(() -> patch("notes", "k"), "INVALID_ARGUMENT", "not a document");
        assertRefused(() -> patch("last", "k"), "INVALID_ARGUMENT", "lww");
        assertRefused(() -> patch("players", "k", many), "INVALID_ARGUMENT", "at most 100");
    }

    @Test
    void requests_leaveTheApplicationItsChoiceOfCodec_andAReadThatOfTheMode() {
        get("read", "k");
        patch("patched", "k");

        assertThat(node.store("read", Codec.utf8(), Reconciler.lastWriteWins())
                        .get("k")
                        .value())
                .isEmpty();
        assertThat(node.store("patched", Codec.bytes(), Reconciler.siblings())
                        .get("k")
                        .value())
                .isPresent();
    }

    private static void assertRefused(Runnable call, String code, String message) {
        assertThatThrownBy(call::run).hasMessageStartingWith(code).hasMessageContaining(message);
    }

    private static DocumentChange.Builder at(String path) {
        return DocumentChange.newBuilder().setPath(path);
    }

    private static PatchRequest.Builder request(String store, String key, DocumentChange.Builder... changes) {
        PatchRequest.Builder request = PatchRequest.newBuilder().setStore(store).setKey(key);
        Stream.of(changes).forEach(request::addChanges);
        return request;
    }

    private static String patch(String store, String key, DocumentChange.Builder... changes) {
        return documents.patch(request(store, key, changes).build()).getJson().replace('"', '\'');
    }

    private static String get(String store, String key) {
        return documents
                .get(GetDocumentRequest.newBuilder().setStore(store).setKey(key).build())
                .getJson()
                .replace('"', '\'');
    }
}
