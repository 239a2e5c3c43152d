package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.dynamo.api.document.Document;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Covers renamed enum constants, and new fields whose default is generated. */
class ChangedClassTest {
    private final Writers writers = new Writers();

    enum OldState {
        OPEN,
        CANCELED
    }

    enum State {
        OPEN,
        @StoredAs("CANCELED")
        CANCELLED
    }

    record OldOrder(OldState state, Set<OldState> seen, Map<OldState, Integer> days) {}

    record Order(State state, Set<State> seen, Map<State, Integer> days) {}

    @Test
    void renamedConstant_isReadAndWrittenUnderItsOldName() {
        OldOrder old = new OldOrder(OldState.CANCELED, Set.of(OldState.CANCELED), Map.of(OldState.CANCELED, 1));
        Order renamed = new Order(State.CANCELLED, Set.of(State.CANCELLED), Map.of(State.CANCELLED, 1));
        OldOrder oldInitial = new OldOrder(null, Set.of(), Map.of());
        Order initial = new Order(null, Set.of(), Map.of());

        assertThat(writers.read(writers.put(Document.EMPTY, oldInitial, old), initial))
                .isEqualTo(renamed);
        assertThat(writers.read(writers.put(Document.EMPTY, initial, renamed), oldInitial))
                .isEqualTo(old);
        assertThat(Json.codec(Order.class).decode(Json.codec(OldOrder.class).encode(old)))
                .isEqualTo(renamed);
        assertThat(Json.codec(OldOrder.class).decode(Json.codec(Order.class).encode(renamed)))
                .isEqualTo(old);
    }

    @Test
    void twoConstantsUnderOneName_areRefused() {
        enum Clash {
            A,
            @StoredAs("A")
            B
        }
        record Holder(Clash value) {}

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Writers.mapperOf(new Holder(null)))
                .withMessageContaining("Clash.B is stored as 'A'");
    }

    @Test
    void listWithADuplicate_isReadAndUpdatedAsASet() {
        record AsList(List<String> tags) {}
        record AsSet(Set<String> tags) {}
        Document stored = writers.put(Document.EMPTY, new AsList(List.of()), new AsList(List.of("a", "a")));

        stored = writers.change(stored, new AsSet(Set.of()), old -> old.tags.add("b"));

        assertThat(writers.read(stored, new AsSet(Set.of())).tags).containsExactly("a", "b");
    }

    record OldComment(String text) {}

    record OldPost(@Sum long likes, List<OldComment> comments, Set<OldComment> pinned) {}

    record Comment(String text, UUID id) {
        Comment {
            id = id == null ? UUID.randomUUID() : id;
        }
    }

    @Whole
    static class CommentBean {
        String text;
        UUID id = UUID.randomUUID();
    }

    record InList(@Sum long likes, List<Comment> comments) {}

    record InSet(@Sum long likes, Set<Comment> pinned) {}

    record InBeans(@Sum long likes, List<CommentBean> comments) {}

    private Document oldPost() {
        OldComment comment = new OldComment("one");
        return writers.put(
                Document.EMPTY, new OldPost(0, List.of(), Set.of()), new OldPost(0, List.of(comment), Set.of(comment)));
    }

    @Test
    void generatedDefaultInElements_isRead_butNotUpdated() {
        Document stored = oldPost();

        assertThat(writers.read(stored, new InList(0, List.of())).comments)
                .extracting(Comment::text)
                .containsExactly("one");
        List<Runnable> likes = List.of(
                () -> writers.update(stored, new InList(0, List.of()), old -> new InList(1, old.comments)),
                () -> writers.update(stored, new InSet(0, Set.of()), old -> new InSet(1, old.pinned)),
                () -> writers.update(stored, new InBeans(0, List.of()), old -> new InBeans(1, old.comments)));
        for (Runnable like : likes) {
            assertThatIllegalStateException().isThrownBy(like::run).withMessageContaining("UUID.nameUUIDFromBytes");
        }
    }

    @Test
    void generatedDefault_thatAPutHasStored_isUpdated() {
        InList initial = new InList(0, List.of());
        Document stored = oldPost();
        InList read = writers.read(stored, initial);

        stored = writers.update(writers.put(stored, initial, read), initial, old -> new InList(1, old.comments));

        assertThat(writers.read(stored, initial)).isEqualTo(new InList(1, read.comments));
    }
}
