package io.dynamo.tests.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.ConflictException;
import io.dynamo.api.Context;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoException;
import io.dynamo.api.InvalidContextException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.Trace;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.ValueException;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteIdException;
import io.dynamo.api.WriteResult;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.admin.StoreView;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.api.cart.UnionCart;
import io.dynamo.api.document.Document;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract of a store, on an embedded node and on a remote client. */
abstract class StoreContract extends WatchContract {
    private static final Reconciler<String> LONGER = (one, other) -> one.length() >= other.length() ? one : other;
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Option BRIEFLY = Option.timeout(Duration.ofSeconds(1));

    /** Lets an update fail after it has been written, and returns its exception. */
    private DynamoException unconfirmedUpdate(String key) throws Exception {
        DynamoException failure = catchThrowableOfType(
                DynamoException.class,
                () -> carts(dynamo)
                        .update(
                                key,
                                old -> {
                                    HeldStorageProvider.hold();
                                    return oneMoreBook(old);
                                },
                                BRIEFLY));
        HeldStorageProvider.release();
        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        return failure;
    }

    @Test
    void arrays_changedByTheApplication_changeNothingStored() {
        Store<byte[]> store = dynamo.store("arrays", Codec.bytes(), Reconciler.siblings());
        for (int size : List.of(1, 40_000)) {
            byte[] value = new byte[size];
            new Random(size).nextBytes(value);
            byte[] given = value.clone();
            store.put("k" + size, given, Context.none());

            given[0]++;
            store.get("k" + size).value().orElseThrow()[0]++;

            assertThat(store.get("k" + size).siblings()).containsExactly(value);
        }
    }

    @Test
    @Tag("deep")
    void update_retriedWithItsWriteId_countsOnce() throws Exception {
        Option retry = Option.retryOf(unconfirmedUpdate("retried").writeId().orElseThrow());

        for (int i = 0; i < 2; i++) {
            assertThat(carts(dynamo)
                            .update("retried", StoreContract::oneMoreBook, retry)
                            .orElseThrow()
                            .items())
                    .containsEntry("book", 1);
        }
        assertThat(books("retried")).isOne();
    }

    @Test
    @Tag("deep")
    void update_retriedWithAnUnknownWriteId_failsAndChangesNothing() throws Exception {
        WriteId id = unconfirmedUpdate("forgotten").writeId().orElseThrow();

        for (ThrowingCallable retry : List.<ThrowingCallable>of(
                () -> carts(elsewhere()).update("forgotten", StoreContract::oneMoreBook, Option.retryOf(id)),
                () -> carts(dynamo).update("another key", StoreContract::oneMoreBook, Option.retryOf(id)))) {
            assertThatThrownBy(retry).isInstanceOfSatisfying(WriteIdException.class, e -> {
                assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN);
                assertThat(e.writeId()).contains(id);
            });
        }
        assertThat(books("forgotten")).isOne();
        assertThat(carts(dynamo).get("another key").value()).isEmpty();
    }

    @Test
    @Tag("deep")
    void update_afterAnotherClientsDelete_keepsTheCartSmall() {
        for (String key : List.of("untouched", "deleted", "deleted and written anew")) {
            carts(dynamo).update(key, StoreContract::oneMoreBook);
        }
        carts(elsewhere()).update("deleted", old -> Optional.empty());
        carts(elsewhere()).update("deleted and written anew", old -> Optional.empty());
        carts(elsewhere()).update("deleted and written anew", StoreContract::oneMoreBook);

        int usual = bytesAfterManyAdds("untouched");
        // The other client is one more writer, and the cart remembers the time of its delete.
        assertThat(bytesAfterManyAdds("deleted")).isLessThanOrEqualTo(usual + 60);
        assertThat(bytesAfterManyAdds("deleted and written anew")).isLessThanOrEqualTo(usual + 60);
    }

    private int bytesAfterManyAdds(String key) {
        for (int i = 0; i < 70; i++) {
            carts(dynamo).update(key, StoreContract::oneMoreBook);
        }
        return AddWinsCart.CODEC.encode(carts(dynamo).get(key).value().orElseThrow()).length;
    }

    @Test
    void update_keepsTheExpiry_unlessAnOptionSetsAnother() {
        Store<String> store = texts("expiries");
        store.put("k", "one", Context.none(), Option.expiresAfter(HOUR));
        Instant end = store.get("k").expiresAt().orElseThrow();
        assertThat(end)
                .isBetween(
                        Instant.now().plus(HOUR).minusSeconds(60), Instant.now().plus(HOUR));

        store.update("k", old -> Optional.of("two"));
        assertThat(store.get("k").expiresAt()).contains(end);
        store.update("k", old -> old, Option.expiresAt(end.plus(HOUR)));
        assertThat(store.get("k").expiresAt()).contains(end.plus(HOUR));
        store.update("k", old -> old, Option.neverExpires());
        assertThat(store.get("k").expiresAt()).isEmpty();
        assertThat(store.get("k").value()).contains("two");
    }

    @Test
    void update_ofSiblings_keepsTheLatestExpiry() {
        Store<String> store = dynamo.store("merged", Codec.utf8(), LONGER);
        Instant end = Instant.ofEpochSecond(Instant.now().plus(HOUR).getEpochSecond());
        store.put("expiring", "soon gone", Context.none(), Option.expiresAt(end.minusSeconds(60)));
        store.put("expiring", "late", Context.none(), Option.expiresAt(end));

        store.update("expiring", old -> old);

        assertThat(store.get("expiring").siblings())
                .as("merged, although the function changed nothing")
                .hasSize(1);
        assertThat(store.get("expiring").expiresAt()).contains(end);
    }

    @Test
    void update_withNothingToChangeOrMerge_writesNothing() {
        Store<String> store = texts("unchanged");
        store.put("k", "one", Context.none(), Option.w(3));
        Context present = store.get("k", Option.r(3)).context();
        Context absent = store.get("missing", Option.r(3)).context();

        assertThat(store.update("k", old -> Optional.of("one"))).contains("one");
        assertThat(store.update("missing", old -> old)).isEmpty();

        assertThat(store.get("k", Option.r(3)).context()).isEqualTo(present);
        assertThat(store.get("missing", Option.r(3)).context()).isEqualTo(absent);
    }

    @Test
    void putAndDelete_withoutAContext_replaceTheCurrentValue() {
        Store<String> store = texts("map");
        store.put("k", "one", Context.none());
        store.put("k", "other", Context.none(), Option.expiresAfter(HOUR));

        store.put("k", "two");
        assertThat(store.get("k").siblings()).containsExactly("two");
        assertThat(store.get("k").expiresAt()).isEmpty();
        store.delete("k");
        assertThat(store.get("k").siblings()).isEmpty();
    }

    @Test
    void concurrentPuts_withoutAContext_createNoSiblings() {
        AsyncStore<String> store = texts("map").async();
        List<CompletableFuture<WriteResult>> puts = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            puts.add(store.put("busy", "v" + i).toCompletableFuture());
        }
        puts.forEach(CompletableFuture::join);

        assertThat(texts("map").get("busy").siblings()).containsExactly("v9");
    }

    @Test
    void option_thatDoesNotApply_isRefusedByName() {
        Store<String> store = texts("options");
        WriteId id = new WriteId(System.currentTimeMillis(), 1);

        assertRefused("w", () -> store.get("k", Option.w(1)));
        assertRefused("expiresAfter", () -> store.get("k", Option.expiresAfter(HOUR)));
        assertRefused("retryOf", () -> store.get("k", Option.retryOf(id)));
        assertRefused("r", () -> store.put("k", "v", Context.none(), Option.r(1)));
        assertRefused("askAll", () -> store.put("k", "v", Context.none(), Option.askAll()));
        assertRefused("session", () -> store.put("k", "v", Context.none(), Option.session(Context.none())));
        assertRefused("expiresAfter", () -> store.delete("k", Context.none(), Option.expiresAfter(HOUR)));
        assertRefused("expiresAfter", () -> store.delete("k", Option.expiresAfter(HOUR)));
        assertRefused("trace", () -> store.update("k", old -> Optional.of("v"), Option.trace()));
        assertRefused("writeId", () -> store.update("k", old -> Optional.of("v"), Option.writeId(id)));
        assertRefused("trace", () -> store.keys(Option.trace()));
        assertRefused("session", () -> store.keys(Option.session(Context.none())));
        assertRefused("durable", () -> store.put("k", "v", Context.none(), Option.durable(1)));
        assertThat(store.keys()).isEmpty();
    }

    @Test
    void timeout_aboveTheRetentionOfWriteIds_isRefusedForWritesOnly() {
        Store<String> store = texts("timeouts");
        Option minute = Option.timeout(Duration.ofMinutes(1));

        for (ThrowingCallable write : List.<ThrowingCallable>of(
                () -> store.put("k", "v", Context.none(), minute),
                () -> store.update("k", old -> Optional.of("v"), minute))) {
            assertThatThrownBy(write)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContainingAll("timeout = 60000 ms", "write-id.retention = 10000 ms");
        }
        assertThat(store.get("k", minute).value()).isEmpty();
    }

    @Test
    void writeId_thatIsTooOld_failsWithAnOutcome() {
        Store<String> store = texts("ids");
        WriteId old = new WriteId(System.currentTimeMillis() - HOUR.toMillis(), 1);

        assertFails(
                WriteIdException.class,
                Outcome.NOT_APPLIED,
                () -> store.put("k", "v", Context.none(), Option.writeId(old)));
        assertFails(
                WriteIdException.class,
                Outcome.UNKNOWN,
                () -> store.put("k", "v", Context.none(), Option.retryOf(old)));
        assertThat(store.get("k").value()).isEmpty();
    }

    @Test
    void explicitQuorum_aboveTheNumberOfMembers_isRefused() {
        try (GrpcCluster one = GrpcCluster.open(1);
                Dynamo alone = open(one)) {
            Store<String> store = alone.store("notes", Codec.utf8(), Reconciler.siblings());

            for (Option option : List.of(Option.w(3), Option.pw(2))) {
                assertFails(
                        QuorumException.class, Outcome.NOT_APPLIED, () -> store.put("k", "v", Context.none(), option));
            }
            assertThatThrownBy(() -> store.get("k", Option.r(2))).hasMessageContainingAll("r = 2", "1 member");
            assertThat(store.get("k").value()).isEmpty();
            assertThat(store.put("k", "v", Context.none()).acknowledged())
                    .as("the defaults shrink")
                    .hasSize(1);
        }
    }

    @Test
    void closedNode_isUnavailable_andDoesNotBlameItsStorage() {
        try (GrpcCluster one = GrpcCluster.open(1);
                Dynamo alone = open(one)) {
            Store<String> store = alone.store("notes", Codec.utf8(), Reconciler.siblings());
            assertThat(alone.health().serving()).isTrue();

            one.cluster().node("a").close();
            assertFails(UnavailableException.class, Outcome.NOT_APPLIED, () -> store.get("k"));
            assertThat(alone.health().serving()).isFalse();

            alone.close();
            assertFails(UnavailableException.class, Outcome.NOT_APPLIED, () -> store.put("k", "v", Context.none()));
            assertFails(UnavailableException.class, Outcome.NOT_APPLIED, () -> store.update("k", old -> old));
        }
    }

    @Test
    void interruptedWrite_isUnknownWithItsId_andCanBeRetried() throws Exception {
        Store<String> store = texts("interrupted");
        HeldStorageProvider.hold();
        Thread.currentThread().interrupt();

        DynamoException failure =
                catchThrowableOfType(DynamoException.class, () -> store.put("k", "v", Context.none()));

        assertThat(Thread.interrupted()).isTrue();
        HeldStorageProvider.release();
        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        store.put("k", "v", Context.none(), Option.retryOf(failure.writeId().orElseThrow()));
        assertThat(store.get("k", Option.r(3)).siblings()).containsExactly("v");
    }

    @Test
    void asyncCall_failsWithTheExceptionOfTheBlockingCall() {
        AsyncStore<String> store = texts("bad").async();

        for (var stage : List.of(store.get(""), store.get("k", Option.r(6)), store.put("k".repeat(2_000), "v"))) {
            assertThatThrownBy(stage.toCompletableFuture()::join)
                    .isInstanceOf(CompletionException.class)
                    .hasCauseInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void getPutDeleteAndUpdate_keepSiblingsUntilAContextCoversThem() {
        Store<String> store = texts("words");
        ReadResult<String> before = store.get("k");
        assertThat(before.value()).isEmpty();
        assertThat(before.context().isNone()).isFalse();
        WriteResult one = store.put("k", "one", before.context());
        assertThat(one.acknowledged()).hasSizeGreaterThanOrEqualTo(2);
        assertThat(store.get("k").value()).contains("one");
        store.put("k", "other", before.context());
        assertThat(store.get("k").siblings()).containsExactlyInAnyOrder("one", "other");
        assertThatThrownBy(() -> store.get("k").value()).isInstanceOf(ConflictException.class);
        store.delete("k", store.get("k", Option.askAll()).context());
        assertThat(store.get("k").value()).isEmpty();
        assertThat(store.update("k", old -> Optional.of(old.orElse("") + "new")))
                .contains("new");
        assertThat(store.get("k", Option.r(3)).value()).contains("new");
    }

    @Test
    void trace_showsTheMessagesBetweenTheNodes() {
        Store<String> store = texts("traces");
        Trace put = store.put("k", "one", Context.none(), Option.w(3), Option.trace())
                .trace();
        assertThat(put.preferenceList()).contains(put.coordinator());
        assertThat(put.messages())
                .filteredOn(message ->
                        message.kind() == Trace.Kind.ACK && message.to().equals(put.coordinator()))
                .hasSizeGreaterThanOrEqualTo(3);
        assertThat(store.get("k", Option.trace()).trace().required()).isEqualTo(2);
        assertThat(store.get("k").trace()).isEqualTo(Trace.EMPTY);
    }

    @Test
    void unreadableValue_canBeReplacedAndDeleted() {
        elsewhere().store("unreadable", Codec.utf8(), Reconciler.siblings()).put("k", "not a cart", Context.none());
        Store<UnionCart> carts = dynamo.store("unreadable", UnionCart.CODEC, UnionCart.RECONCILER);
        ValueException get = catchThrowableOfType(ValueException.class, () -> carts.get("k", Option.r(3)));
        ValueException update = catchThrowableOfType(
                ValueException.class, () -> carts.update("k", old -> Optional.of(UnionCart.EMPTY), Option.r(3)));
        assertThat(Codec.utf8().decode(update.values().get(0))).isEqualTo("not a cart");
        UnionCart repaired = UnionCart.EMPTY.add("pen", 1);
        carts.put("k", repaired, get.context());
        assertThat(carts.get("k", Option.r(3)).value()).contains(repaired);
        carts.delete("k", carts.get("k", Option.r(3)).context());
        assertThat(carts.get("k", Option.r(3)).value()).isEmpty();
    }

    /** Kotlin and others throw checked exceptions without declaring them. */
    @Test
    void codecThatThrowsAnything_keyCanStillBeReplaced() {
        for (Throwable thrown : List.of(new IOException("checked"), new NoClassDefFoundError("missing"))) {
            String name = thrown.getClass().getSimpleName();
            nodes.cluster()
                    .node("b")
                    .store(name, Codec.utf8(), Reconciler.siblings())
                    .put("k", "one", Context.none());
            Store<String> store = dynamo.store(name, codec(Codec.utf8()::encode, thrown), Reconciler.siblings());

            ValueException get = catchThrowableOfType(ValueException.class, () -> store.get("k", Option.r(3)));

            assertThat(get).hasStackTraceContaining(thrown.getClass().getName());
            store.delete("k", get.context());
            assertThat(store.get("k", Option.r(3)).value()).isEmpty();
        }
    }

    @Test
    void codecThatEncodesToNull_deletesNothing() {
        Store<String> store = dynamo.store(
                "encoded-to-null",
                codec(value -> value.equals("bad") ? null : Codec.utf8().encode(value), null),
                Reconciler.siblings());
        store.put("k", "good", Context.none());

        assertThatThrownBy(() -> store.put("k", "bad", Context.none())).isInstanceOf(NullPointerException.class);
        assertThatThrownBy(() -> store.update("k", old -> Optional.of("bad")))
                .hasMessageContaining("must not return null");

        assertThat(store.get("k", Option.r(3)).value()).contains("good");
    }

    @Test
    void session_readsItsOwnWrites() {
        Store<String> store = texts("sessions");
        WriteResult one = store.put("k", "one", Context.none());
        ReadResult<String> result = store.get("k", Option.r(1), Option.session(one.context()));
        assertThat(result.value()).contains("one");
        assertThat(result.sessionExpired()).isFalse();
        assertThat(store.get("k", Option.session(Context.none())).value()).contains("one");
        assertThatThrownBy(() -> store.get("other", Option.session(one.context())))
                .isInstanceOf(InvalidContextException.class);
    }

    @Test
    void value_expires() {
        Store<String> store = texts("lifetimes");
        store.put("long", "one", Context.none(), Option.expiresAfter(Duration.ofDays(3_650)));
        assertThat(store.get("long").value()).contains("one");
        store.update("short", old -> Optional.of("one"), Option.expiresAfter(Duration.ofMillis(1)));
        Awaitility.await()
                .untilAsserted(() -> assertThat(store.get("short").value()).isEmpty());
        assertThat(store.keys()).containsExactly("long");
    }

    @Test
    void contexts_workAsTextAndOnEmbeddedNodes() {
        Store<String> here = texts("contexts");
        Store<String> there = nodes.cluster().node("c").store("contexts", Codec.utf8(), Reconciler.siblings());
        here.put("k", "one", here.get("k").context());
        String token = there.get("k").context().toToken();
        here.put("k", "two", Context.fromToken(token));
        assertThat(there.get("k", Option.r(3)).siblings()).containsExactly("two");
        assertThatThrownBy(() -> here.put("other", "x", Context.fromToken(token)))
                .isInstanceOfSatisfying(
                        InvalidContextException.class,
                        e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));
    }

    @Test
    void checkout_byToken_leavesOnlyLaterAdditions() {
        Store<AddWinsCart> carts = carts(dynamo);
        carts.update("paid", old -> Optional.of(AddWinsCart.EMPTY.add("book", 1).add("tea", 4)));
        Context read = carts.get("paid").context();
        assertThat(carts.get("paid", Option.session(read)).context()).isEqualTo(read);
        carts.update("paid", old -> old.map(cart -> cart.add("tea", 1)));
        carts.delete("paid", Context.fromToken(read.toToken()));
        assertThat(carts.get("paid").value().orElseThrow().items()).isEqualTo(Map.of("tea", 1));
    }

    @Test
    void delete_byTheTokenOfAPut_leavesOnlyLaterChanges() {
        Store<Document> store = dynamo.store("put-notes", Document.CODEC, Document.RECONCILER);
        Document note = store.update("k", old -> Optional.of(Document.EMPTY.set("/a", "1")))
                .orElseThrow();
        Context written = store.put("k", note).context();
        store.update("k", old -> old.map(document -> document.set("/b", "2").renew("")));
        store.delete("k", Context.fromToken(written.toToken()));
        assertThat(store.get("k").value().orElseThrow().children("")).containsExactly("b");
    }

    @Test
    void keys_omitADocumentWhoseEditHasLostToADelete() {
        Store<Document> store = dynamo.store("lost-edits", Document.CODEC, Document.RECONCILER);
        for (String key : List.of("kept", "deleted")) {
            store.update(key, old -> Optional.of(Document.EMPTY.set("/name", "1")));
        }
        Context seen = store.get("deleted").context();
        store.update("deleted", old -> old.map(document -> document.set("/name", "2")));
        store.delete("deleted", seen);
        assertThat(store.keys()).containsExactly("kept");
    }

    @Test
    void reconcilers_mergeSiblings() {
        Store<String> longer = dynamo.store("merged", Codec.utf8(), LONGER);
        longer.put("k", "short", Context.none());
        longer.put("k", "much longer", Context.none());
        assertThat(longer.get("k").value()).contains("much longer");
    }

    @Test
    void lastWriteWins_opensOnlyAStoreOfThatMode() {
        Store<String> last = dynamo.store("newest", Codec.utf8(), Reconciler.lastWriteWins());
        last.put("k", "zz first", Context.none());
        last.put("k", "aa last", Context.none());
        assertThat(last.get("k").siblings()).containsExactly("aa last");
        assertThat(dynamo.admin().stores()).contains(new StoreView("newest", StoreMode.LWW, 3));
    }

    @Test
    void callbacks_mayWaitForOtherOperations() {
        Store<String> store = texts("callbacks");
        store.put("user", "order", Context.none());
        store.put("order", "book", Context.none());
        List<CompletableFuture<Optional<String>>> all = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            // A dependent stage runs on a callback thread, or on this thread if the answer has already arrived. Both
            // may block.
            all.add(store.async()
                    .get("user")
                    .thenApply(user -> store.get(user.value().orElseThrow()).value())
                    .toCompletableFuture());
        }
        for (CompletableFuture<Optional<String>> one : all) {
            assertThat(one.orTimeout(1, TimeUnit.MINUTES).join()).contains("book");
        }
        assertThat(store.async()
                        .update("copy", old -> store.get("order").value())
                        .toCompletableFuture()
                        .join())
                .contains("book");
    }

    @Test
    void badInput_isRefused() {
        Store<String> store = texts("bad");
        assertThatThrownBy(() -> store.get("")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> store.get("\ud800")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> store.get("k", Option.r(6)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("r = 6");
        assertThat(dynamo.store("bad", Codec.bytes(), Reconciler.siblings())
                        .get("none")
                        .siblings())
                .isEmpty();
        assertThatThrownBy(() -> dynamo.store("bad", Codec.bytes(), (a, b) -> a))
                .isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> texts("last"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("store last is defined with mode = lww");
        assertThatThrownBy(() -> dynamo.store("no name", Codec.bytes(), Reconciler.siblings()))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
