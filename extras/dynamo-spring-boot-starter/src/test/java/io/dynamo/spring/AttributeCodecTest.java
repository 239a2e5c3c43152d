package io.dynamo.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.oauth2.sdk.util.OrderedJSONObject;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.WriteId;
import java.io.InvalidObjectException;
import java.io.Serializable;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Calendar;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import kotlin.Triple;
import kotlin.collections.CollectionsKt;
import kotlin.collections.MapsKt;
import kotlin.collections.SetsKt;
import kotlin.jvm.internal.Ref;
import net.minidev.json.JSONObject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.ui.ModelMap;
import org.springframework.util.SerializationUtils;

class AttributeCodecTest {
    private final AttributeCodec codec = AttributeCodec.jdkSerialization(null, "io.dynamo.spring.*");

    record Pair(Object left, Object right) implements Serializable {}

    static Stream<Object> everydayValues() throws GeneralSecurityException {
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init((KeyStore) null);
        X509Certificate[] authorities = ((X509TrustManager) trust.getTrustManagers()[0]).getAcceptedIssuers();
        TimeZone paris = TimeZone.getTimeZone("Europe/Paris");
        return Stream.of(
                new ConcurrentHashMap<>(Map.of("a", 1)),
                paris,
                Calendar.getInstance(paris, Locale.FRANCE),
                ZoneId.of("Europe/Paris"),
                ChronoUnit.DAYS,
                EnumSet.allOf(DayOfWeek.class),
                new Timestamp(1),
                InetAddress.getLoopbackAddress(),
                new ModelMap("a", 1),
                new JSONObject(Map.of("a", new OrderedJSONObject())),
                Stream.of(authorities).limit(1).toList(),
                List.of(List.of(), Collections.emptyList(), List.of(), Collections.emptyList()),
                new Pair(new HashSet<>(IntStream.range(0, 20_000).boxed().toList()), "large"),
                new Pair(
                        new ArrayList<>(Collections.nCopies(
                                100, IntStream.range(0, 100).boxed().toList())),
                        "shared"));
    }

    static Stream<Object> kotlinValues() {
        return Stream.of(
                CollectionsKt.drop(List.of("a"), 1),
                SetsKt.emptySet(),
                MapsKt.emptyMap(),
                buildList(1, CollectionsKt.emptyList(), CollectionsKt.emptyList()),
                buildList(IntStream.range(0, 20_000).boxed().toArray()),
                buildSet("a", "b"),
                buildMap("a", Duration.ofNanos(999_999_999)),
                new kotlin.Pair<>("a", new Triple<>(1, null, 3)));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource({"everydayValues", "kotlinValues"})
    void everydayValue_isReadBack(Object value) {
        assertThat(codec.decode(codec.serializeAndVerify(value))).isEqualTo(value);
    }

    @Test
    void dynamoException_whichAFailedLoginMayStore_isReadBack() {
        var replicas = List.of(new ReplicaAnswer("a", ReplicaAnswer.Status.NO_ANSWER, Duration.ZERO, ""));
        var failure = new QuorumException("put users/alice", Outcome.UNKNOWN, 2, 0, replicas, new WriteId(1, 2));

        QuorumException read = (QuorumException) codec.decode(codec.serializeAndVerify(failure));

        assertThat(read.replicas()).isEqualTo(replicas);
    }

    @Test
    void children_thatReferToTheirList_areReadBack() {
        List<Pair> children = new ArrayList<>();
        children.add(new Pair("child", children));

        List<?> read = (List<?>) codec.decode(codec.serializeAndVerify(children));

        assertThat(((Pair) read.get(0)).right() == read).isTrue();
    }

    @Test
    void nestedSets_areRefused() {
        Set<Object> root = new HashSet<>();
        List<Set<Object>> level = List.of(root);
        for (int i = 0; i < 22; i++) {
            List<Set<Object>> next = List.of(new HashSet<>(Set.of("x")), new HashSet<>());
            level.forEach(set -> set.addAll(next));
            level = next;
        }

        assertRefused(SerializationUtils.serialize(root), "expands");
    }

    static Stream<UnaryOperator<Object>> doublings() {
        return Stream.of(
                part -> List.of(part, part),
                part -> Map.of(1, part, 2, part),
                part -> new Pair(part, part),
                part -> new kotlin.Pair<>(part, part),
                part -> buildList(part, part),
                part -> buildMap(part, part),
                part -> new TestingAuthenticationToken(part, part));
    }

    @ParameterizedTest
    @MethodSource("doublings")
    void sharedParts_inAShallowStream_areRefused(UnaryOperator<Object> doubling) {
        assertRefused(
                SerializationUtils.serialize(
                        Stream.iterate("x", doubling).limit(40).toArray()),
                "expands");
    }

    @Test
    void collection_thatContainsItself_isRefused() {
        List<Object> outer = new ArrayList<>();
        outer.add(List.of(outer));

        assertRefused(SerializationUtils.serialize(outer), "contains itself");
    }

    @Test
    void array_farLongerThanItsBytes_isNotAllocated() {
        byte[] bytes = SerializationUtils.serialize(new long[0]);
        ByteBuffer.wrap(bytes).putInt(bytes.length - 4, 999_999);

        assertRefused(bytes, "expands");
    }

    @Test
    void kotlinCollection_farLongerThanItsBytes_isNotAllocated() {
        for (Object empty : List.of(buildList(), buildSet(), buildMap())) {
            byte[] bytes = SerializationUtils.serialize(empty);
            // The size is followed only by the marker that ends the object.
            ByteBuffer.wrap(bytes).putInt(bytes.length - 5, 999_999);

            assertRefused(bytes, "expands");
        }
    }

    @Test
    void list_thatContainsItselfInAKotlinPair_isRefused() {
        List<Object> outer = new ArrayList<>();
        outer.add(new kotlin.Pair<>(1, outer));

        assertRefused(SerializationUtils.serialize(outer), "contains itself");
    }

    @Test
    void kotlinClass_thatIsNoValueOrCollection_isRefused() {
        assertRefused(SerializationUtils.serialize(new Ref.ObjectRef<>()), "allowed-classes");
    }

    @Test
    @Tag("deep")
    void largePart_thatIsHashedAgainAndAgain_isCutOff() {
        List<Object> part = new ArrayList<>();
        Object[] sets =
                Stream.generate(() -> new HashSet<>(Set.of(part))).limit(10_000).toArray();
        part.addAll(Collections.nCopies(2_000, new ArrayList<>(Collections.nCopies(2_000, "x"))));

        assertRefused(SerializationUtils.serialize(sets), "to read");
    }

    private static List<Object> buildList(Object... elements) {
        List<Object> list = CollectionsKt.createListBuilder();
        Collections.addAll(list, elements);
        return CollectionsKt.build(list);
    }

    private static Set<Object> buildSet(Object... elements) {
        Set<Object> set = SetsKt.createSetBuilder();
        Collections.addAll(set, elements);
        return SetsKt.build(set);
    }

    private static Map<Object, Object> buildMap(Object... values) {
        Map<Object, Object> map = MapsKt.createMapBuilder();
        Stream.of(values).forEach(value -> map.put(map.size(), value));
        return MapsKt.build(map);
    }

    @Test
    void failureToDecode_quotesNoValue() {
        assertThatThrownBy(() -> codec.decode(codec.serialize(new Talkative())))
                .hasStackTraceContaining("InvalidObjectException")
                .rootCause()
                .hasMessageNotContaining("4000-0000");
    }

    /** An exception, because those may always be deserialized. */
    private static final class Talkative extends Exception {
        private static final long serialVersionUID = 1L;

        private Object readResolve() throws InvalidObjectException {
            throw new InvalidObjectException("card 4000-0000 has expired");
        }
    }

    private void assertRefused(byte[] bytes, String reason) {
        assertThatThrownBy(() -> codec.decode(Base64.getEncoder().encodeToString(bytes)))
                .rootCause()
                .hasMessageContaining(reason);
    }
}
