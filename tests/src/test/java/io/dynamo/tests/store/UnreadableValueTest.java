package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.ValueException;
import io.dynamo.tests.repository.PatientNodes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A value that its codec cannot read does not lock its key: the exception carries the context for a write. */
class UnreadableValueTest {

    private static final String BAD = "written by a later version";

    private static final Codec<String> STRICT = new Codec<>() {
        @Override
        public byte[] encode(String value) {
            return Codec.utf8().encode(value);
        }

        @Override
        public String decode(byte[] bytes) {
            String text = Codec.utf8().decode(bytes);
            if (text.equals(BAD)) {
                throw new IllegalArgumentException("not a value of this version");
            }
            return text;
        }
    };

    private static final Reconciler<String> FAILING = (a, b) -> {
        throw new IllegalStateException("cannot merge");
    };

    private static void check(Consumer<Store<String>> read, int siblings) {
        for (boolean isDelete : new boolean[] {false, true}) {
            try (LocalCluster cluster = PatientNodes.local(1)) {
                Store<String> store = cluster.nodes().get(0).store("notes", STRICT, FAILING);
                for (int i = 0; i < siblings; i++) {
                    store.put("k", siblings == 1 ? BAD : "sibling", Context.none());
                }

                ValueException failure = catchThrowableOfType(ValueException.class, () -> read.accept(store));

                assertThat(failure.values()).hasSize(siblings);
                assertThat(new String(failure.values().get(0), StandardCharsets.UTF_8))
                        .isEqualTo(siblings == 1 ? BAD : "sibling");
                if (isDelete) {
                    store.delete("k", failure.context());
                } else {
                    store.put("k", "repaired", failure.context());
                }
                assertThat(store.get("k").siblings()).isEqualTo(isDelete ? List.of() : List.of("repaired"));
            }
        }
    }

    /** Kotlin, for one, throws undeclared checked exceptions; a missing class causes an Error. */
    @Test
    void codecOrReconcilerThrowsCheckedOrError_exceptionCarriesContext() {
        for (Throwable thrown : List.of(new IOException("undeclared"), new NoClassDefFoundError("a/Value"))) {
            for (boolean isCodec : new boolean[] {true, false}) {
                Codec<String> codec = new Codec<>() {
                    @Override
                    public byte[] encode(String value) {
                        return Codec.utf8().encode(value);
                    }

                    @Override
                    public String decode(byte[] bytes) {
                        return isCodec ? UnreadableValueTest.<String, RuntimeException>fail(thrown) : "sibling";
                    }
                };
                try (LocalCluster cluster = PatientNodes.local(1)) {
                    Store<String> store = cluster.node("a")
                            .store(
                                    "notes",
                                    codec,
                                    (a, b) -> UnreadableValueTest.<String, RuntimeException>fail(thrown));
                    store.put("k", "one", Context.none());
                    store.put("k", "two", Context.none());

                    ValueException failure = catchThrowableOfType(
                            ValueException.class, () -> store.get("k").value());

                    assertThat(failure)
                            .hasStackTraceContaining(thrown.getClass().getName());
                    store.delete("k", failure.context());
                    assertThat(store.get("k").value()).isEmpty();
                }
            }
        }
    }

    @SuppressWarnings("unchecked") // the compiler treats any throwable as unchecked here
    private static <T, E extends Throwable> T fail(Throwable thrown) throws E {
        throw (E) thrown;
    }

    private static void unwrapped(Runnable call) {
        try {
            call.run();
        } catch (CompletionException e) {
            throw (RuntimeException) e.getCause();
        }
    }

    @Test
    void get_codecFails_exceptionCarriesContextAndBytes() {
        check(store -> store.get("k"), 1);
        check(
                store -> unwrapped(
                        () -> store.async().get("k").toCompletableFuture().join()),
                1);
    }

    @Test
    void update_codecFails_exceptionCarriesContextAndBytes() {
        check(store -> store.update("k", old -> Optional.of("new")), 1);
        check(
                store -> unwrapped(() -> store.async()
                        .update("k", old -> Optional.of("new"))
                        .toCompletableFuture()
                        .join()),
                1);
    }

    @Test
    void value_reconcilerFails_exceptionCarriesContextAndBytes() {
        check(store -> store.get("k").value(), 2);
        check(store -> store.update("k", old -> Optional.of("new")), 2);
    }
}
