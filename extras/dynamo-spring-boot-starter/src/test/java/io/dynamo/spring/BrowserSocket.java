package io.dynamo.spring;

import io.dynamo.testsupport.ChildProcess;
import jakarta.servlet.http.HttpSession;
import jakarta.websocket.Endpoint;
import jakarta.websocket.EndpointConfig;
import jakarta.websocket.HandshakeResponse;
import jakarta.websocket.Session;
import jakarta.websocket.server.HandshakeRequest;
import jakarta.websocket.server.ServerEndpointConfig;
import java.net.http.WebSocket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A browser's end of a WebSocket. */
public final class BrowserSocket implements WebSocket.Listener {
    private static final String WHO = "who am I?";

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private volatile WebSocket socket;

    /** Answers a message with the name of its user, or with the attribute of the HTTP session that it names. */
    public static final class Server extends Endpoint {
        @Override
        public void onOpen(Session session, EndpointConfig config) {
            HttpSession http = (HttpSession) config.getUserProperties().get(HttpSession.class.getName());
            session.addMessageHandler(String.class, question -> {
                String answer = question.equals(WHO)
                        ? session.getUserPrincipal().getName()
                        : String.valueOf(http.getAttribute(question));
                var _ = session.getAsyncRemote().sendText(answer);
            });
        }
    }

    /** Hands the HTTP session of the opening request to the endpoint. */
    static final class Handshake extends ServerEndpointConfig.Configurator {
        @Override
        public void modifyHandshake(ServerEndpointConfig config, HandshakeRequest request, HandshakeResponse response) {
            config.getUserProperties().put(HttpSession.class.getName(), request.getHttpSession());
        }
    }

    BrowserSocket() {}

    String ask() throws InterruptedException {
        return ask(WHO);
    }

    String ask(String question) throws InterruptedException {
        socket.sendText(question, /* last= */ true).join();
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
