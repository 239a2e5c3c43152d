package io.dynamo.examples.cart.service;

import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoException;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.Watch;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.NotAcceptableResponse;
import io.javalin.http.sse.SseClient;
import io.javalin.http.sse.SseHandler;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/** Streams a watched cart to a browser as server-sent events. Javalin runs each stream on a thread of its own. */
final class CartEvents {
    /** Ends a stream within five minutes, in case its browser has stalled. A working browser reconnects. */
    private static final int EVENTS_MAX = 300;

    private volatile boolean isStopping;

    /** Makes the server end its streams, and wait for them, when it stops. */
    CartEvents(JavalinConfig config) {
        config.events.serverStopping(() -> isStopping = true);
        config.jetty.modifyServer(server -> server.setStopTimeout(10_000));
    }

    void send(Context ctx, Dynamo dynamo, String id) {
        if (!String.valueOf(ctx.header("Accept")).contains("text/event-stream")) {
            throw new NotAcceptableResponse("send the header Accept: text/event-stream");
        }
        new SseHandler(browser -> stream(browser, dynamo, id)).handle(ctx);
    }

    private void stream(SseClient browser, Dynamo dynamo, String id) {
        BlockingQueue<Cart> latest = new ArrayBlockingQueue<>(1);
        try (Watch watch = new Carts(dynamo).watch(id, cart -> replace(latest, cart))) {
            for (int i = 0; i < EVENTS_MAX && !isStopping && !browser.terminated() && !isNodeGone(watch); i++) {
                Cart cart = latest.poll(1, TimeUnit.SECONDS);
                if (cart != null) {
                    browser.sendData(cart);
                }
                // This is also a heartbeat: only a write reveals that the browser has disconnected.
                browser.sendEvent("status", status(watch, dynamo));
            }
        } catch (DynamoException e) {
            browser.sendEvent("status", "stale"); // the first read has failed
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A read with a sloppy quorum can succeed and yet miss writes, until all nodes are connected and in sync. */
    private static String status(Watch watch, Dynamo dynamo) {
        if (watch.problem().isPresent()) {
            return "stale";
        }
        return dynamo.health().ready() ? "current" : "incomplete";
    }

    /** A slow browser skips to the latest cart. */
    private static void replace(BlockingQueue<Cart> latest, Cart cart) {
        latest.clear();
        latest.add(cart);
    }

    private static boolean isNodeGone(Watch watch) {
        return watch.problem().orElse(null) instanceof UnavailableException;
    }
}
