package io.dynamo.tests.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.cart.AddWinsCart;
import java.util.Optional;
import java.util.function.Function;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

/** A cluster of three nodes on gRPC, and the node or client through which {@link StoreContract} uses it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class StoreFixture {
    GrpcCluster nodes;

    Dynamo dynamo;

    /** Returns the node or client under test: node a, or a client with a as its seed. */
    abstract Dynamo open(GrpcCluster cluster);

    @BeforeAll
    void openCluster() {
        nodes = GrpcCluster.open(3, "stores.last.mode", "lww", "storage.engine", "held");
        dynamo = open(nodes);
    }

    @AfterAll
    void closeCluster() {
        dynamo.close();
        nodes.close();
    }

    Dynamo elsewhere() {
        return nodes.cluster().node("b");
    }

    Store<String> texts(String name) {
        return dynamo.store(name, Codec.utf8(), Reconciler.siblings());
    }

    static Store<AddWinsCart> carts(Dynamo of) {
        return of.store("carts", AddWinsCart.CODEC, AddWinsCart.RECONCILER);
    }

    static Optional<AddWinsCart> oneMoreBook(Optional<AddWinsCart> old) {
        return Optional.of(old.orElse(AddWinsCart.EMPTY).add("book", 1));
    }

    int books(String key) {
        return carts(dynamo).get(key, Option.r(3)).value().orElseThrow().items().get("book");
    }

    static void assertRefused(String option, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("option " + option + " ");
    }

    static void assertFails(Class<?> type, Outcome outcome, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOf(type)
                .isInstanceOfSatisfying(
                        DynamoException.class, e -> assertThat(e.outcome()).isEqualTo(outcome))
                .hasMessageNotContainingAny("storage", "0 of 1");
    }

    /** Returns a codec that throws the given failure, if any, for each value that it decodes. */
    static Codec<String> codec(Function<String, byte[]> encode, @Nullable Throwable failure) {
        return new Codec<>() {
            @Override
            public byte[] encode(String value) {
                return encode.apply(value);
            }

            @Override
            public String decode(byte[] bytes) {
                if (failure != null) {
                    StoreFixture.<RuntimeException>throwUndeclared(failure);
                }
                return Codec.utf8().decode(bytes);
            }
        };
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    static <T extends Throwable> void throwUndeclared(Throwable failure) throws T {
        throw (T) failure;
    }
}
