package io.dynamo.examples.cart;

import io.dynamo.api.Watch;
import io.dynamo.dashboard.http.Json;
import io.javalin.http.Context;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends a watched cart to one browser, as server-sent events. A slow browser skips to the latest cart.
 *
 * <p>Thread-safe. Writes never block, so an open stream holds no thread.
 */
final class CartStream implements WriteListener {

    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private @Nullable ServletOutputStream out;
    private @Nullable String next;
    private String latest = "";
    private boolean hadProblem;
    private boolean needsFlush;

    /** Responds with the stream, and returns its end. Throws before anything is sent if the first read fails. */
    CompletableFuture<Void> start(Context ctx, Carts carts, String id, BooleanSupplier isServing) {
        Watch watch = carts.watch(id, cart -> show("data: " + Json.write(cart) + "\n\n"));
        ctx.contentType("text/event-stream").header("Cache-Control", "no-store");
        attach(ctx);
        beat(watch, isServing);
        return ended.whenComplete((none, failure) -> watch.close());
    }

    private synchronized void attach(Context ctx) {
        try {
            out = ctx.res().getOutputStream();
            out.setWriteListener(this);
        } catch (IOException e) {
            onError(e);
        }
    }

    /** Sends a comment every second, because only a write reveals that the browser has gone. */
    private synchronized void beat(Watch watch, BooleanSupplier isLive) {
        if (ended.isDone() || !isLive.getAsBoolean()) {
            ended.complete(null);
            return;
        }
        // The stream outlasts a problem, because a new watch could begin with an older cart.
        if (watch.problem().isPresent()) {
            hadProblem = true;
            send("event: problem\ndata: reads fail\n\n");
        } else if (hadProblem) {
            show(latest);
        } else {
            send(next == null ? ":\n\n" : next);
        }
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run).execute(() -> beat(watch, isLive));
    }

    private synchronized void show(String event) {
        latest = event;
        hadProblem = false;
        send(event);
    }

    private synchronized void send(String event) {
        next = event;
        onWritePossible();
    }

    @Override
    public synchronized void onWritePossible() {
        try {
            while (out != null && !ended.isDone() && (next != null || needsFlush) && out.isReady()) {
                String event = next;
                next = null;
                needsFlush = event != null;
                if (event != null) {
                    out.write(event.getBytes(StandardCharsets.UTF_8));
                } else {
                    out.flush();
                }
            }
        } catch (IOException e) {
            onError(e);
        }
    }

    @Override
    public synchronized void onError(Throwable failure) {
        ended.complete(null);
    }
}
