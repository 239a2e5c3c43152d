package io.dynamo.spring;

import io.dynamo.testsupport.ChildProcess;
import jakarta.websocket.Endpoint;
import jakarta.websocket.EndpointConfig;
import jakarta.websocket.Session;
import java.net.http.WebSocket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A browser's end of a WebSocket. */
public final class BrowserSocket implements WebSocket.Listener {
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private volatile WebSocket socket;

    /** Answers each message with the name of its user. */
    public static final class Server extends Endpoint {
        @Override
        public void onOpen(Session session, EndpointConfig config) {
            session.addMessageHandler(String.class, _ -> {
                var _ = session.getAsyncRemote()
                        .sendText(session.getUserPrincipal().getName());
            });
        }
    }

    BrowserSocket() {}

    String ask() throws InterruptedException {
        socket.sendText("who am I?", /* last= */ true).join();
        return next();
    }

    String next() throws InterruptedException {
        return events.poll(ChildProcess.MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
    }

    void attach(WebSocket opened) {
        socket = opened;
    }

    @Override
    public CompletionStage<?> onText(WebSocket from, CharSequence text, boolean isLast) {
        events.add(text.toString());
        return WebSocket.Listener.super.onText(from, text, isLast);
    }

    @Override
    public CompletionStage<?> onClose(WebSocket from, int status, String reason) {
        events.add("closed with " + status);
        return null;
    }

    @Override
    public void onError(WebSocket from, Throwable failure) {
        events.add(failure.toString());
    }
}
