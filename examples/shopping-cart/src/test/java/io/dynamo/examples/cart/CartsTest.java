package io.dynamo.examples.cart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.ReadResult;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.Store;
import io.dynamo.api.Trace;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteIdException;
import io.dynamo.api.WriteResult;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.dashboard.http.ProblemException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests that all steps of a request share one timeout: each step gets only the remaining time. */
class CartsTest {

    private static final Duration TIMEOUT = Duration.ofMillis(1_000);
    private static final Duration STEP = Duration.ofMillis(400);

    private record Found(
            Optional<AddWinsCart> value,
            List<AddWinsCart> siblings,
            Context context,
            Optional<Instant> expiresAt,
            List<String> answered,
            boolean sessionExpired,
            Trace trace)
            implements ReadResult<AddWinsCart> {}

    private final List<String> calls = new ArrayList<>();
    private final CompletableFuture<Optional<AddWinsCart>> updated = new CompletableFuture<>();
    private boolean isClockBehind;
    private long nanos = 5;
    private final Carts carts = new Carts(store(), TIMEOUT, () -> nanos);

    @Test
    void remove_withoutContext_sharesOneTimeoutAmongItsSteps() {
        updated.complete(Optional.of(AddWinsCart.EMPTY));
        carts.remove("x", "pen", Optional.empty());
        assertThat(calls).containsExactly("get 900", "update 500", "get 100");
    }

    @Test
    void add_byAClockThatIsBehind_fallsBackToAnUpdate() {
        isClockBehind = true;
        updated.complete(Optional.of(AddWinsCart.EMPTY));
        carts.add("x", "pen", 1, Optional.of(new CartContext(Context.none(), AddWinsCart.EMPTY)));
        assertThat(calls).containsExactly("put 900", "update 500", "get 100");
    }

    @Test
    void delete_leavesItsReadToTheStore() {
        assertThat(carts.delete("x").items()).isEmpty();
        assertThat(calls).containsExactly("delete 900");
    }

    @Test
    void read_leavesTimeForItsRefusal() {
        carts.read("x");
        assertThat(calls).containsExactly("get 900");
    }

    @Test
    void add_afterASlowUpdate_readsBackInTheRemainingTime() {
        updated.complete(Optional.of(AddWinsCart.EMPTY));
        carts.add("x", "pen", 1, Optional.empty());
        assertThat(calls).containsExactly("update 900", "get 500");
    }

    @Test
    void add_onAContext_sharesTheTimeoutToo() {
        carts.add("x", "pen", 1, Optional.of(new CartContext(Context.none(), AddWinsCart.EMPTY)));
        assertThat(calls).containsExactly("put 900", "get 500");
    }

    @Test
    void step_afterTheDeadline_getsTheMinimumTimeout() {
        nanos = -TIMEOUT.toNanos();
        updated.complete(Optional.of(AddWinsCart.EMPTY));
        Carts late = new Carts(store(), STEP.dividedBy(2), () -> nanos);
        late.remove("x", "pen", Optional.empty());
        assertThat(calls).containsExactly("get 180", "update 50", "get 50");
    }

    @Test
    void update_withoutAnswer_timesOut() {
        Carts impatient = new Carts(store(), Duration.ofMillis(1), () -> nanos);
        assertThatThrownBy(() -> impatient.add("x", "pen", 1, Optional.empty()))
                .isInstanceOf(ProblemException.class)
                .hasMessage("update of cart x was not acknowledged within 1 ms");
    }

    /** Every call takes 400 ms, finds a pen, and is recorded with its timeout. */
    @SuppressWarnings("unchecked")
    private Store<AddWinsCart> store() {
        AddWinsCart pen = AddWinsCart.EMPTY.add("pen", 1).stamp(new WriteId(1, 1));
        Found found = new Found(
                Optional.of(pen), List.of(pen), Context.none(), Optional.empty(), List.of(), false, Trace.EMPTY);
        AsyncStore<AddWinsCart> async = (AsyncStore<AddWinsCart>) proxy(AsyncStore.class, (self, method, arguments) -> {
            note(method.getName(), arguments);
            return updated;
        });
        return (Store<AddWinsCart>) proxy(Store.class, (self, method, arguments) -> {
            if (method.getName().equals("async")) {
                return async;
            }
            note(method.getName(), arguments);
            if (isClockBehind && method.getName().equals("put")) {
                throw new WriteIdException("too old", Outcome.NOT_APPLIED, new WriteId(1, 1));
            }
            return method.getName().equals("get")
                    ? found
                    : new WriteResult(Context.none(), new WriteId(1, 1), "a", List.of(), List.of(), Trace.EMPTY);
        });
    }

    private void note(String name, Object[] arguments) {
        Option[] options = (Option[]) arguments[arguments.length - 1];
        Duration timeout =
                RequestOptions.of(RequestOptions.Verb.GET, options[0]).timeout();
        calls.add(name + " " + timeout.toMillis());
        nanos += STEP.toNanos();
    }

    private static Object proxy(Class<?> type, InvocationHandler handler) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
    }
}
