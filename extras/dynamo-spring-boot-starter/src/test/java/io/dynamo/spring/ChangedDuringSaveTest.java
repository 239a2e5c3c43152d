package io.dynamo.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.document.Document;
import io.dynamo.testsupport.ChildProcess;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.core.convert.support.GenericConversionService;
import org.springframework.core.serializer.support.DeserializingConverter;
import org.springframework.core.serializer.support.SerializingConverter;
import org.springframework.session.UuidSessionIdGenerator;

/** Spring Session saves when a request turns asynchronous, while the handler runs on another thread. */
class ChangedDuringSaveTest {
    private final DynamoNode node = DynamoNode.open(DynamoConfig.empty().with("request.timeout", "10s"));
    private final AtomicReference<Runnable> interruption = new AtomicReference<>(() -> {});
    private final DynamoSessionRepository sessions = repository();
    private final DynamoSession session = sessions.createSession();

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void attribute_isWrittenByTheNextSave() {
        List<String> names = List.of("a", "b", "c", "d", "e", "f");

        saveWhile(() -> onAnotherThread(() -> names.forEach(name -> session.setAttribute(name, 1))));
        sessions.save(session);

        assertThat(sessions.findById(session.getId()).getAttributeNames()).containsAll(names);
    }

    @Test
    void attribute_isNotMistakenForAChangeInPlace() {
        saveWhile(() -> onAnotherThread(() -> session.setAttribute("cart", "new")));
        DynamoSession other = sessions.findById(session.getId());
        other.removeAttribute("cart");
        sessions.save(other);

        sessions.save(session);

        assertThat(sessions.findById(session.getId()).<String>getAttribute("cart"))
                .isEqualTo("new");
    }

    @Test
    void newId_isWrittenByTheNextSave() {
        String formerId = session.getId();

        saveWhile(() -> onAnotherThread(session::changeSessionId));
        sessions.save(session);

        assertThat(sessions.findById(session.getId())).isNotNull();
        assertThat(sessions.findById(formerId)).isNull();
    }

    @Test
    void changeInPlace_thatBreaksSerialization_doesNotFailTheSave() {
        saveWhile(() -> {
            session.<List<String>>getAttribute("cart").add("pen");
            throw new ConcurrentModificationException();
        });

        assertThat(sessions.findById(session.getId()).<List<String>>getAttribute("cart"))
                .containsExactly("pen");
    }

    /** A handler that flushes its response starts a second save. */
    @Test
    void secondSave_isNotOverwrittenByTheFirst() throws InterruptedException {
        Thread handler = new Thread(() -> {
            session.setAttribute("cart", "paid");
            sessions.save(session);
        });
        session.setAttribute("cart", "empty");
        sessions.save(session);
        session.setAttribute("cart", "full");
        interruption.set(() -> {
            handler.start();
            while (handler.isAlive() && !waitsForALock(handler)) {
                Thread.yield();
            }
        });

        sessions.save(session);
        handler.join();

        assertThat(sessions.findById(session.getId()).<String>getAttribute("cart"))
                .isEqualTo("paid");
    }

    private static boolean waitsForALock(Thread thread) {
        Object blocker = LockSupport.getBlocker(thread);
        return blocker != null && blocker.getClass().getEnclosingClass() == ReentrantLock.class;
    }

    private void saveWhile(Runnable change) {
        sessions.save(session);
        session.setAttribute("cart", new ArrayList<>());
        interruption.set(change);
        sessions.save(session);
    }

    private static void onAnotherThread(Runnable change) {
        CompletableFuture.runAsync(change)
                .orTimeout(ChildProcess.MAX_WAIT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    /** The next serialization runs the interruption. */
    private DynamoSessionRepository repository() {
        GenericConversionService conversion = new GenericConversionService();
        conversion.addConverter(Object.class, byte[].class, value -> {
            interruption.getAndSet(() -> {}).run();
            return new SerializingConverter().convert(value);
        });
        conversion.addConverter(byte[].class, Object.class, new DeserializingConverter());
        return new DynamoSessionRepository(
                node.store("sessions", Document.CODEC, Document.RECONCILER),
                SessionOwner.alone("shop"),
                new AttributeCodec(conversion),
                Duration.ofMinutes(30),
                UuidSessionIdGenerator.getInstance(),
                InstantSource.system());
    }
}
