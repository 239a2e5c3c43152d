package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.InvalidProtocolBufferException;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.ClusterAdmin.Member;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.admin.StoreDrop;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.client.proto.BatchRequest;
import io.dynamo.client.proto.GetRequest;
import io.dynamo.client.proto.OpenRequest;
import io.dynamo.client.proto.PutRequest;
import io.dynamo.client.proto.ScanRequest;
import io.dynamo.client.proto.Ticket;
import io.dynamo.client.proto.TopRequest;
import io.dynamo.client.proto.WriteOptions;
import io.dynamo.internal.admin.MembershipMapper;
import io.dynamo.spi.ClientService;
import io.dynamo.spi.PluginConfig;
import io.dynamo.testsupport.FreePorts;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the rules without certificates; {@link ClientTlsIT} tests them with real ones. */
class AccessControlTest {

    private static final String[] ACCESS = {
        "access.reader.read.0", "carts",
        "access.writer.write", "prices, carts",
        "access.\"shop.example.com\".read.0", "*",
        "access.\"shop.example.com\".write.0", "carts",
        "access.ops.admin", "true",
        "access.retired.admin", "false"
    };

    static Stream<String> clientsWithoutPermissions() {
        Stream<String> hocon = Stream.of("shop", "\"shop.example.com\"")
                .flatMap(name -> Stream.of("{}", "[]", "null", "${?UNSET}", "[${?UNSET}]")
                        .flatMap(value -> Stream.of("", ".read", ".write")
                                .map(right -> "conf dynamo.transport.grpc.access." + name + right + " = " + value)));
        Stream<String> json = Stream.of("{}", "[]", "null", "{'read': []}", "{'admin': null}")
                .map(value -> ("json {'dynamo': {'transport': {'grpc': {'access': {'shop': " + value + "}}}}}")
                        .replace('\'', '"'));
        Stream<String> properties = Stream.of("", "=", ".read=", ".admin=false")
                .map(rest -> "properties dynamo.transport.grpc.access.shop" + rest);
        return Stream.of(hocon, json, properties).flatMap(Function.identity());
    }

    @ParameterizedTest
    @MethodSource("clientsWithoutPermissions")
    void client_withoutPermissions_turnsAccessControlOn(String formatAndText, @TempDir Path directory)
            throws IOException {
        String[] parts = formatAndText.split(" ", 2);
        DynamoConfig config = DynamoConfig.load(Files.writeString(directory.resolve("dynamo." + parts[0]), parts[1]));
        Permissions permissions = Permissions.read(PluginConfig.select("transport.grpc", config.settings(), ""));
        permissions.lookUp(List.of("shop", "shop.example.com", "stranger")).join();

        assertThat(Permissions.Permission.values())
                .noneMatch(right -> permissions.allows(List.of("shop", "shop.example.com"), right, "carts"));
        assertThat(permissions.isKnownClient(List.of("stranger"))).isFalse();
        assertThat(catchThrowable(() -> DynamoNode.open(
                                config.with("transport.type", "grpc").with("storage.engine", "memory"))
                        .close()))
                .hasMessageContaining("access needs them")
                .hasMessageNotContaining("unknown key");
    }

    @Test
    void permissions_ofAnUnlistedClient_areLookedUp() {
        Map<String, String> source = Map.of(
                "transport.grpc.access.reports.example.com.read", "orders",
                "transport.grpc.access.typo.admin", "maybe");
        Permissions permissions =
                Permissions.read(new PluginConfig("transport.grpc", Map.of("access", new Setting("", "a test")))
                        .useLookup(name -> Optional.ofNullable(source.get(name)).map(text -> new Setting(text, name))));
        List<String> reports = List.of("reports.example.com");
        permissions.lookUp(List.of("reports.example.com", "stranger", "typo")).join();

        assertThat(permissions.isKnownClient(reports)).isTrue();
        assertThat(permissions.allows(reports, Permissions.Permission.READ, "orders"))
                .isTrue();
        assertThat(permissions.allows(reports, Permissions.Permission.WRITE, "orders"))
                .isFalse();
        assertThat(permissions.isKnownClient(List.of("stranger"))).isFalse();
        assertThat(catchThrowable(() -> permissions.isKnownClient(List.of("typo"))))
                .isInstanceOf(SecurityException.class)
                .hasMessageContainingAll("access.typo.admin", "true or false");
    }

    @Test
    void unlistedClient_isRestricted_evenIfNoClientIsListed() {
        Permissions permissions = Permissions.read(new PluginConfig("transport.grpc", Map.of())
                .useLookup(
                        name -> Optional.of(new Setting("orders", name)).filter(_ -> name.endsWith("reports.read"))));
        permissions.lookUp(List.of("reports", "shop")).join();

        assertThat(permissions.allows(List.of("reports"), Permissions.Permission.WRITE, "orders"))
                .isFalse();
        assertThat(permissions.allows(List.of("shop"), Permissions.Permission.WRITE, "orders"))
                .isTrue();
    }

    @Test
    void unlistedClient_thatTheSourceHasMissed_isLookedUpAgain() {
        Map<String, Setting> source = new HashMap<>();
        AtomicLong clock = new AtomicLong();
        UnlistedClients clients =
                new UnlistedClients(key -> Optional.ofNullable(source.get(key)), clock::get, Runnable::run);
        assertThat(clients.grantedTo("reports")).isEmpty();

        source.put("access.reports.read", new Setting("orders", "a test"));
        assertThat(clients.grantedTo("reports")).isEmpty();
        clock.addAndGet(UnlistedClients.ABSENCE_NANOS);

        assertThat(clients.grantedTo("reports")).containsOnlyKeys(Permissions.Permission.READ);
    }

    @Test
    void unlistedClient_whileTheSourceHangs_isRefused_andAskedForOnce() {
        List<Runnable> lookups = new ArrayList<>();
        UnlistedClients clients = new UnlistedClients(_ -> Optional.empty(), () -> 0, lookups::add);

        assertThat(catchThrowable(() -> clients.grantedTo("reports")))
                .hasMessageContaining("waiting for transport.grpc.access.reports");
        var _ = clients.lookUp("reports");

        assertThat(lookups).hasSize(1);
        lookups.getFirst().run();
        assertThat(clients.grantedTo("reports")).isEmpty();
    }

    @Test
    void unlistedClient_afterAnErrorOfTheSource_isLookedUpAgain() {
        AtomicLong lookups = new AtomicLong();
        UnlistedClients clients = new UnlistedClients(
                _ -> {
                    if (lookups.incrementAndGet() == 1) {
                        throw new ExceptionInInitializerError();
                    }
                    return Optional.empty();
                },
                () -> 0,
                Runnable::run);

        assertThat(catchThrowable(() -> clients.grantedTo("reports"))).hasMessageContaining("cannot read");
        assertThat(clients.grantedTo("reports")).isEmpty();
    }

    @Test
    void everyRpc_ofARunningServer_hasARule() throws Exception {
        int port = FreePorts.inARow(1);
        ManagedChannel channel = Grpc.newChannelBuilder("127.0.0.1:" + port, InsecureChannelCredentials.create())
                .build();
        List<String> methods = new ArrayList<>();
        try (DynamoNode node = DynamoNode.open(
                DynamoConfig.of(Map.of("storage.engine", "memory", "transport.grpc.port", "" + port)))) {
            assertThat(node.health().live()).isTrue();
            for (ServiceResponse service : ask(
                            channel, ServerReflectionRequest.newBuilder().setListServices(""))
                    .getListServicesResponse()
                    .getServiceList()) {
                methods.addAll(methods(channel, service.getName()));
            }
        } finally {
            channel.shutdownNow();
        }
        assertThat(methods).contains("dynamo.v1.KeyValue/Get", "dynamo.internal.v1.Pipe/Frames");
        assertThat(AccessControl.RULES.keySet()).as("AccessControl.RULES").containsExactlyInAnyOrderElementsOf(methods);
    }

    private static List<String> methods(ManagedChannel channel, String service) throws InvalidProtocolBufferException {
        FileDescriptorProto file = FileDescriptorProto.parseFrom(
                ask(channel, ServerReflectionRequest.newBuilder().setFileContainingSymbol(service))
                        .getFileDescriptorResponse()
                        .getFileDescriptorProto(0));
        return file.getServiceList().stream()
                .flatMap(one -> one.getMethodList().stream()
                        .map(method -> file.getPackage() + "." + one.getName() + "/" + method.getName()))
                .toList();
    }

    private static ServerReflectionResponse ask(ManagedChannel channel, ServerReflectionRequest.Builder request) {
        return ClientCalls.blockingUnaryCall(
                channel, ServerReflectionGrpc.getServerReflectionInfoMethod(), CallOptions.DEFAULT, request.build());
    }

    @ParameterizedTest
    @CsvSource({
        "KeyValue/Get,    carts, a reader shop.example.com",
        "KeyValue/Get,    wages, a shop.example.com",
        "KeyValue/LongPoll,   carts, a reader shop.example.com",
        "KeyValue/Keys,   carts, a reader shop.example.com",
        "KeyValue/Scan,   carts, a reader shop.example.com",
        "KeyValue/Put,    carts, a writer shop.example.com",
        "KeyValue/Put,    *,     a",
        "KeyValue/Delete, carts, a writer shop.example.com",
        "KeyValue/Open,   carts, a reader writer shop.example.com",
        "Admin/Ring,      '',    a reader writer shop.example.com ops retired",
        "Admin/Status,    '',    a reader writer shop.example.com ops retired",
        "Admin/Change,    '',    a ops",
        "Admin/Change,    carts, a",
        "Admin/Inspect,   '',    a ops",
        "Admin/Inspect,   carts, a",
        "Admin/Forgotten, '',    a"
    })
    void request_isAllowed_toMembersAndTheClientsWithItsPermissions(String method, String store, String allowed) {
        Stream<String> callers =
                Stream.of("a", "expected", "reader", "writer", "shop.example.com", "ops", "retired", "stranger");

        assertThat(callers.filter(name -> isAllowed(control(ACCESS), name, method, store)))
                .containsExactly(allowed.split(" "));
    }

    @ParameterizedTest
    @CsvSource({"Read, reader", "Write, writer"})
    void batch_needsThePermissionOfItsSingleRequests(String method, String allowed) {
        var request = BatchRequest.newBuilder().setStore("carts").build();

        assertThat(Stream.of("reader", "writer", "ops"))
                .filteredOn(name -> catchThrowable(() ->
                                control(ACCESS).check(List.of(name), "dynamo.internal.v1.Batches/" + method, request))
                        == null)
                .containsExactly(allowed);
    }

    @ParameterizedTest
    @CsvSource({
        "reader,           '',          carts",
        "reader,           carts,       carts",
        "reader,           carts wages, lacks permission to read store wages",
        "writer,           '',          lacks permission to read any store",
        "ops,              carts,       lacks permission to read store carts",
        "stranger,         '',          lacks permission to read any store",
        "shop.example.com, '',          ''",
        "a,                wages,       wages"
    })
    void top_observesOnlyReadableStores(String name, String asked, String expected) {
        List<String> stores = asked.isEmpty() ? List.of() : List.of(asked.split(" "));
        TopRequest request = TopRequest.newBuilder().addAllStores(stores).build();
        try {
            var served = (TopRequest) control(ACCESS).check(List.of(name), "dynamo.internal.v1.Top/Count", request);
            assertThat(String.join(" ", served.getStoresList())).isEqualTo(expected);
        } catch (SecurityException e) {
            assertThat(e).hasMessageContaining(name + " " + expected + ":");
        }
    }

    @Test
    void drop_needsTheRightAdmin_andTheRightToWriteTheStore() {
        AccessControl control = control("access.ops.admin", "true", "access.ops.read", "*", "access.ops.write", "copy");
        Function<String, Throwable> drop = store -> catchThrowable(() -> control.check(
                List.of("ops"),
                "dynamo.v1.Admin/Change",
                MembershipMapper.toProto(StoreDrop.of(store).forced(), false)));

        assertThat(drop.apply("copy")).isNull();
        assertThat(drop.apply("carts")).hasMessageContaining("lacks permission to write store carts");
    }

    @Test
    void client_withoutSettings_mayDoAllButChangeTheCluster() {
        assertThat(isAllowed(control(), "stranger", "KeyValue/Put", "carts")).isTrue();
        assertThat(isAllowed(control(), "stranger", "Admin/Ring", "")).isTrue();
        assertThat(isAllowed(control(), "stranger", "Admin/Change", "")).isFalse();
    }

    @Test
    void settings_wrongOrWithoutTls_areRefused() {
        PluginConfig config = GrpcTransports.config("access.shop.read.0", "cart*", "access.shop.wirte.0", "carts");

        GrpcSettings.read(config);

        assertThat(String.join("\n", config.problems()))
                .contains("access.shop.read.0 = cart* (test); allowed: whole names of stores")
                .contains("access.shop.wirte.0 = carts (test): unknown key")
                .contains("access needs them");
    }

    @Test
    void traceOfAWrite_needsTheRightToRead() {
        WriteOptions traced = WriteOptions.newBuilder().setTrace(true).build();
        PutRequest put =
                PutRequest.newBuilder().setStore("carts").setOptions(traced).build();

        assertThat(control(ACCESS).check(List.of("shop.example.com"), "dynamo.v1.KeyValue/Put", put))
                .isSameAs(put);
        assertThat(catchThrowable(() -> control(ACCESS).check(List.of("writer"), "dynamo.v1.KeyValue/Put", put)))
                .hasMessageContaining("permission to read store carts");
    }

    @Test
    void ticketOfAWrite_needsTheRightToRead_becauseARefusalHasTheValues() {
        WriteOptions.Builder inTurn = WriteOptions.newBuilder().setTicket(Ticket.getDefaultInstance());
        PutRequest put =
                PutRequest.newBuilder().setStore("carts").setOptions(inTurn).build();

        assertThat(catchThrowable(() -> control(ACCESS).check(List.of("writer"), "dynamo.v1.KeyValue/Put", put)))
                .hasMessageContaining("permission to read store carts");
    }

    @Test
    void index_isDeclaredOnlyByAWriter_andDroppedOnlyByAnAdmin() {
        OpenRequest open = OpenRequest.newBuilder()
                .setStore("carts")
                .addIndexedFields("owner")
                .build();
        ScanRequest.Builder find = ScanRequest.newBuilder().setStore("carts");
        find.getQueryBuilder().setField("owner").setDeclaresIndex(true);
        OpenRequest drop = OpenRequest.newBuilder()
                .setStore("carts")
                .setDropsIndex("owner")
                .build();
        List<String> reader = List.of("reader");
        List<String> writer = List.of("writer");

        assertThat(control(ACCESS).check(writer, "dynamo.v1.KeyValue/Open", open))
                .isEqualTo(open);
        assertThat(control(ACCESS).check(reader, "dynamo.v1.KeyValue/Open", open))
                .isEqualTo(open.toBuilder().clearIndexedFields().build());
        var allowed = (ScanRequest) control(ACCESS).check(reader, "dynamo.v1.KeyValue/Scan", find.build());
        assertThat(allowed.getQuery())
                .isEqualTo(find.getQuery().toBuilder().clearDeclaresIndex().build());
        assertThat(catchThrowable(() -> control(ACCESS).check(writer, "dynamo.v1.KeyValue/Scan", find.build())))
                .hasMessageContaining("permission to read store carts");
        assertThat(catchThrowable(() -> control(ACCESS).check(writer, "dynamo.v1.KeyValue/Open", drop)))
                .hasMessageContaining("the admin permission");
    }

    private static boolean isAllowed(AccessControl control, String name, String method, String store) {
        GetRequest request = GetRequest.newBuilder().setStore(store).build();
        Throwable denial = catchThrowable(() -> control.check(List.of(name), "dynamo.v1." + method, request));
        if (denial != null) {
            assertThat(denial).isInstanceOf(SecurityException.class).hasMessageContaining(name);
        }
        return denial == null;
    }

    /** Returns the control of a cluster with the member "a", which waits for the first start of "expected". */
    private static AccessControl control(String... settings) {
        List<Member> members =
                List.of(new Member("a", "a:1", "", true, false, 0), new Member("expected", "", "", false, false, 0));
        Membership membership = new Membership(1, Phase.STABLE, members, List.of(), List.of(), List.of(), List.of());
        Object node = Proxy.newProxyInstance(
                ClientService.class.getClassLoader(),
                new Class<?>[] {ClientService.class, ClusterAdmin.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "admin" -> proxy;
                    case "members" -> membership;
                    default -> StoreMode.SIBLINGS;
                });
        Permissions listed = Permissions.read(GrpcTransports.config(settings));
        UnlistedClients none = new UnlistedClients(_ -> Optional.empty(), () -> 0, Runnable::run);
        return new AccessControl(new Permissions(listed.enabled(), listed.granted(), none), () -> (ClientService) node);
    }
}
