package io.dynamo.json;

import static io.dynamo.json.Player.inPlace;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.sun.management.ThreadMXBean;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.client.proto.DeleteDocumentRequest;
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
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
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
    void delete_besideAnUpdate_leavesOnlyItsElement_inASetThatCanBeChanged() {
        patch("players", "eve", at("/name").setSet("\"eve\""), at("/badges").setAddElement("\"old\""));
        players.update("eve", p -> p.plus(1));
        players.update("eve", inPlace(p -> {
            documents.delete(DeleteDocumentRequest.newBuilder()
                    .setStore("players")
                    .setKey("eve")
                    .build());
            p.badges().add("new");
        }));

        assertThat(get("players", "eve")).isEqualTo("{'badges':['new']}");
        assertThat(patch(
                        "players",
                        "eve",
                        at("/badges").setRemoveElement("\"new\""),
                        at("/badges").setAddElement("1")))
                .isEqualTo("{'badges':[1]}");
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
                .isEqualTo(
                        "{'badges':['b','c'],'coins':11,'homes':{'main':{'city':'Pisa','floor':2,'street':null}},'items':{},'name':'nobody'}");
    }

    @Test
    void list_isCreatedAndEditedById() {
        patch("lists", "k", at("/a").setEnsureList("id"), at("/a").setAddElement("{\"id\":7}"));

        assertThat(patch(
                        "lists",
                        "k",
                        at("/a").setAddElement("{\"id\":3}"),
                        at("/a/7/n").setIncrement(1)))
                .isEqualTo("{'a':[{'id':7,'n':1},{'id':3}]}");
        assertRefused(() -> patch("lists", "k", at("/a").setEnsureList("")), "INVALID_ARGUMENT", "is stored as");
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
        List<CompletableFuture<Long>> adds = new ArrayList<>();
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
                Arguments.of(at("/name").setSet(""), "not valid JSON"),
                Arguments.of(at("/name").setSet("1 2"), "not valid JSON"),
                Arguments.of(at("/name").setSet("[".repeat(450) + "]".repeat(450)), "nesting depth"),
                Arguments.of(at("/name").setSet("1e9999999999"), "/name"),
                Arguments.of(at("/" + "\1".repeat(800_000)).setSet("1"), "limits.value"),
                Arguments.of(at("/name/first").setSet("1"), "needs an object, but /name = \"ann\""),
                Arguments.of(at("/list/0").setRemove(true), "needs an object, but /list = [1]"),
                Arguments.of(at("/list/0/tags").setRemoveElement("1"), "needs an object, but /list = [1]"),
                Arguments.of(at("/name").setRemove(false), "remove = false; allowed: true"),
                Arguments.of(at("/name").setIncrement(1), "needs a whole number"),
                Arguments.of(at("/list").setAddElement("2"), "(see ensure_list), but /list = [1]"),
                Arguments.of(at("/list").setRemoveElement("1"), "needs a set"),
                Arguments.of(at("/coins").setIncrement(Long.MAX_VALUE), "allowed: -9007199254740991 to"));
    }

    @ParameterizedTest(name = "{1}")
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

    @Test
    void elements_addedAndRemovedInOnePatch_followItsOrder() {
        assertThat(patch(
                        "sets",
                        "order",
                        at("/s").setAddElement("7"),
                        at("/s").setRemoveElement("8"),
                        at("/s").setRemove(true),
                        at("/s").setAddElement("{\"a\":[10.0],\"b\":0.0}"),
                        at("/s").setAddElement("10"),
                        at("/s").setAddElement("1.0"),
                        at("/s").setAddElement("1"),
                        at("/s").setAddElement("\"1\""),
                        at("/s").setRemoveElement("{\"b\":0,\"a\":[1e1]}"),
                        at("/s").setRemoveElement("1.00"),
                        at("/s").setRemoveElement("7"),
                        at("/s").setAddElement("7")))
                .isEqualTo("{'s':['1',10,7]}");
    }

    @Test
    void patch_thatMultipliesALongName_isRefusedBeforeItFillsTheHeap() {
        patch("costs", "long");
        for (DocumentChange.Builder[] changes : List.of(
                changes(1, i -> at("/" + "p".repeat(100_000)).setSet(object(1_000))),
                changes(1, i -> at("/" + "p".repeat(900_000) + "/a".repeat(63)).setIncrement(1)),
                changes(100, i -> at("/" + "p".repeat(5_000)).setSet(object(150))))) {
            assertThat(allocatedBy(
                            "dynamo-",
                            () -> assertRefused(
                                    () -> patch("costs", "long", changes), "INVALID_ARGUMENT", "limits.value")))
                    .isLessThan(40 << 20);
        }
    }

    @Test
    void hundredChanges_ofALargeDocument_costLittleMoreThanOne() {
        record Numbers(Set<Integer> all) {}
        Records.open(node, "costs", new Numbers(Set.of()))
                .update(
                        "set",
                        old -> new Numbers(
                                Set.copyOf(IntStream.range(0, 2_000).boxed().toList())));

        for (IntFunction<DocumentChange.Builder> kind : List.<IntFunction<DocumentChange.Builder>>of(
                i -> at("/all").setRemoveElement("" + i),
                i -> at("/all").setAddElement("" + i),
                i -> at("/map/" + i).setSet("1"),
                i -> at("/map/" + i).setIncrement(1),
                i -> at("/map/" + i).setRemove(true))) {
            long one = allocatedBy("dynamo-", () -> patch("costs", "set", changes(1, kind)));

            assertThat(allocatedBy("dynamo-", () -> patch("costs", "set", changes(100, kind))))
                    .as("%s", kind.apply(0))
                    .isLessThan(2 * one);
        }
    }

    @Test
    void get_rendersOutsideTheEventLoops() {
        patch("costs", "wide", at("/a").setSet(object(5_000)));
        get("costs", "wide");

        assertThat(allocatedBy("dynamo-grpc-", () -> get("costs", "wide")))
                .isPositive()
                .isLessThan(allocatedBy("dynamo-", () -> get("costs", "wide")) / 4);
    }

    private static List<DocumentChange.Builder> oddChanges() {
        List<DocumentChange.Builder> changes = new ArrayList<>();
        for (String path : OddJson.PATHS) {
            OddJson.VALUES.forEach(value -> changes.addAll(
                    List.of(at(path).setSet(value), at(path).setAddElement(value), at(path).setRemoveElement(value))));
            Stream.of(0L, -1L, Long.MAX_VALUE, Long.MIN_VALUE)
                    .forEach(amount -> changes.add(at(path).setIncrement(amount)));
            changes.addAll(List.of(at(path), at(path).setRemove(true), at(path).setRemove(false)));
            changes.add(at(path).setEnsureList("id"));
        }
        return changes;
    }

    @Test
    @Tag("nightly")
    void everyChange_withAnOddPathOrValue_isRefusedWholeOrReadBack() {
        List<DocumentChange.Builder> changes = oddChanges();
        for (int i = 0; i < changes.size(); i++) {
            DocumentChange.Builder change = changes.get(i);
            String expected = patch(
                    "odd",
                    "k" + i,
                    at("/set").setAddElement("1"),
                    at("/n").setIncrement(1),
                    at("/log").setEnsureList(""),
                    at("/tasks").setEnsureList("id"),
                    at("/tasks").setAddElement("{\"id\":1}"),
                    at("/list").setSet("[1]"));
            try {
                expected = patch("odd", "k" + i, change);
            } catch (StatusRuntimeException e) {
                assertThat(e).as(() -> change.toString()).hasMessageStartingWith("INVALID_ARGUMENT");
            }
            // No odd value is a valid string, and text that cannot be parsed is shown as one.
            assertThat(get("odd", "k" + i)).isEqualTo(expected).doesNotContain(":'", "['");
        }
    }

    @Test
    @Tag("deep")
    void everyCall_withAnOddField_isAnsweredOrRefused() {
        Stream.<Runnable>concat(
                        variants(request("odd", "k", at("/n").setIncrement(1)).build())
                                .map(odd -> () -> documents.patch((PatchRequest) odd)),
                        variants(GetDocumentRequest.newBuilder()
                                        .setStore("odd")
                                        .setKey("k")
                                        .build())
                                .map(odd -> () -> documents.get((GetDocumentRequest) odd)))
                .forEach(call -> {
                    try {
                        call.run();
                    } catch (StatusRuntimeException e) {
                        assertThat(e.getStatus().getCode())
                                .as("%s", e)
                                .isNotIn(Code.INTERNAL, Code.UNKNOWN, Code.CANCELLED);
                    }
                });

        assertThat(node.health().live()).isTrue();
    }

    /** Returns copies of a message, each with an odd value in one field that is not repeated. */
    private static Stream<Message> variants(Message message) {
        return message.getDescriptorForType().getFields().stream()
                .filter(field -> !field.isRepeated())
                .flatMap(field -> {
                    Stream<?> values = switch (field.getJavaType()) {
                        case STRING -> Stream.of("", "\0", "{", "{}", "../x", "語".repeat(30_000));
                        case INT -> Stream.of(1, -1, 65_536, Integer.MAX_VALUE, Integer.MIN_VALUE);
                        case LONG -> Stream.of(0L, 1L, -1L, Long.MAX_VALUE, Long.MIN_VALUE);
                        case BOOLEAN -> Stream.of(false, true);
                        case BYTE_STRING -> Stream.of(1, 4, 70_000).map(size -> ByteString.copyFrom(new byte[size]));
                        case ENUM -> Stream.of(1, 99).map(field.getEnumType()::findValueByNumberCreatingIfUnknown);
                        case MESSAGE -> variants((Message) message.getField(field));
                        default -> throw new AssertionError("no odd values for " + field);
                    };
                    return values.map(
                            value -> message.toBuilder().setField(field, value).build());
                });
    }

    /** Measures the work of the threads with a prefix in allocated bytes, which a busy machine does not change. */
    private static long allocatedBy(String threads, Runnable call) {
        Map<Thread, Long> before = allocated(threads);
        call.run();
        return allocated(threads).entrySet().stream()
                .mapToLong(after -> Math.max(0, after.getValue() - before.getOrDefault(after.getKey(), 0L)))
                .sum();
    }

    private static Map<Thread, Long> allocated(String threads) {
        ThreadMXBean bean = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith(threads))
                .collect(Collectors.toMap(thread -> thread, thread -> bean.getThreadAllocatedBytes(thread.getId())));
    }

    private static String object(int members) {
        return IntStream.range(0, members).mapToObj(i -> "\"" + i + "\":1").collect(Collectors.joining(",", "{", "}"));
    }

    private static DocumentChange.Builder[] changes(int count, IntFunction<DocumentChange.Builder> change) {
        return IntStream.range(0, count).mapToObj(change).toArray(DocumentChange.Builder[]::new);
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
