package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIdentityReference;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import io.dynamo.api.Codec;
import io.dynamo.api.document.Document;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each way of writing refuses a value whose copy would behave differently, and stores its harmless relatives. */
class LostStateTest {
    private final Writers writers = new Writers();

    /** Returns a codec's write, a put, and an update of an existing record. */
    private <R extends Record> List<Supplier<R>> writes(R initial, R value) {
        @SuppressWarnings("unchecked") // records are final
        Codec<R> codec = Json.codec((Class<R>) value.getClass());
        Document existing = writers.put(Document.EMPTY, initial, initial);
        return List.of(
                () -> codec.decode(codec.encode(value)),
                () -> writers.read(writers.put(Document.EMPTY, initial, value), initial),
                () -> writers.read(writers.update(existing, initial, old -> value), initial));
    }

    private <R extends Record> void assertRefused(R initial, R value, String... message) {
        for (Supplier<R> write : writes(initial, value)) {
            assertThatIllegalArgumentException().isThrownBy(write::get).withMessageContainingAll(message);
        }
    }

    private <R extends Record> void assertStored(R initial, R value) {
        for (Supplier<R> write : writes(initial, value)) {
            assertThat(write.get()).usingRecursiveComparison().isEqualTo(value);
        }
    }

    static final class Channel {
        @JsonValue
        final String name;

        boolean isOn;

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Channel(String name) {
            this.name = name;
            this.isOn = name.equals("email");
        }
    }

    @Test
    void twoLossesThatCancelOut_areRefused() {
        record Consent(@Whole List<Channel> ordered, @Whole Set<Channel> unordered) {}
        List<Channel> inverted = List.of(new Channel("email"), new Channel("sms"));
        inverted.forEach(channel -> channel.isOn = !channel.isOn);

        assertRefused(new Consent(null, null), new Consent(inverted, null), "Consent.ordered");
        assertRefused(new Consent(null, null), new Consent(null, Set.copyOf(inverted)), "Consent.unordered");
    }

    static class Login {
        String name = "alice";

        @JsonIgnore
        String passwordHash;

        @JsonIgnore
        List<String> notes = new ArrayList<>();
    }

    static class Profile {
        @JsonIgnoreProperties("name")
        Login login = new Login();
    }

    record Account(@Whole Login login, @Whole Profile profile) {}

    @Test
    void ignoredField_isRefusedOnlyIfItIsFilled() {
        Account none = new Account(null, null);

        assertStored(none, new Account(new Login(), new Profile()));
        assertRefused(
                none,
                new Account(Corpus.with(new Login(), login -> login.passwordHash = "x"), null),
                "Account.login.passwordHash",
                "To store it");
        assertRefused(
                none,
                new Account(Corpus.with(new Login(), login -> login.notes.add("x")), null),
                "Account.login.notes");
        assertRefused(
                none,
                new Account(null, Corpus.with(new Profile(), profile -> profile.login.name = "bob")),
                "Account.profile.login.name");
    }

    @Test
    void ignoredComponentOfARecord_isStoredByRecords() {
        record User(@JsonIgnore String passwordHash) {}

        Document stored = writers.put(Document.EMPTY, new User(null), new User("x"));

        assertThat(writers.read(stored, new User(null))).isEqualTo(new User("x"));
    }

    @Whole
    static class Line {
        static final Line NONE = new Line();

        int quantity;
    }

    record Price(long cents) {}

    record Cart(
            List<Line> lines, Map<String, Line> bySku, Line selected, Line last, List<Price> asked, Set<Price> paid) {
        static final Cart EMPTY = new Cart(List.of(), Map.of(), null, null, List.of(), Set.of());
    }

    @Test
    void mutableElement_thatSomethingElseRefersTo_isRefused() {
        Line line = new Line();

        assertRefused(
                Cart.EMPTY, new Cart(List.of(line), Map.of("a", line), null, null, List.of(), Set.of()), "two objects");
        assertRefused(Cart.EMPTY, new Cart(List.of(line), Map.of(), line, null, List.of(), Set.of()), "two objects");
    }

    @Test
    void mutableElement_thatAnUpdateAddsToASecondCollection_isRefused() {
        Document stored = writers.change(Document.EMPTY, Cart.EMPTY, cart -> cart.lines.add(new Line()));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> writers.change(stored, Cart.EMPTY, cart -> cart.bySku.put("a", cart.lines.get(0))))
                .withMessageContaining("two objects");
    }

    @Test
    void sharedImmutableValuesConstantsAndFields_areStored() {
        Line line = new Line();
        Price price = new Price(1);

        assertStored(
                Cart.EMPTY,
                new Cart(List.of(Line.NONE), Map.of("a", Line.NONE), line, line, List.of(price), Set.of(price)));
    }

    static class Money {
        private long cents;

        long cents() {
            return cents;
        }
    }

    static class Book {
        final List<String> notes = new ArrayList<>();
    }

    @Test
    void element_isMutableByWhatItsUsersCanChange() {
        record Prices(@Whole List<Money> asked, @Whole List<Money> paid) {}
        record Shelves(@Whole List<Book> all, @Whole List<Book> read) {}
        Money money = new Money();
        Book book = new Book();

        assertStored(new Prices(null, null), new Prices(List.of(money), List.of(money)));
        assertRefused(new Shelves(null, null), new Shelves(List.of(book), List.of(book)), "two objects");
    }

    @JsonIdentityInfo(generator = ObjectIdGenerators.PropertyGenerator.class, property = "id")
    static class Role {
        String id = "admin";
    }

    static class Team {
        @JsonIdentityReference(alwaysAsId = true)
        Set<Role> active = new HashSet<>();

        List<Role> roles = new ArrayList<>();
    }

    @Test
    void setOfReferencesToLaterObjects_isStored() {
        Team team = new Team();
        team.roles.add(new Role());
        team.active.addAll(team.roles);

        Team read = Json.codec(Team.class).decode(Json.codec(Team.class).encode(team));

        assertThat(read.active).containsExactly(read.roles.get(0));
    }

    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    static class Step {
        Step a;
        Step b;
    }

    /** The plan has 10^8 paths. Counting along them would take gigabytes. */
    @Test
    void updateOfASmallGraph_allocatesLittle() {
        record Project(@Sum Map<String, Long> votes, @Whole Step plan) {}
        Step plan = null;
        for (int i = 0; i < 40; i++) {
            Step step = new Step();
            step.a = plan;
            step.b = plan == null ? null : plan.a;
            plan = step;
        }
        Project initial = new Project(Map.of(), null);
        Document stored = writers.put(Document.EMPTY, initial, new Project(Map.of("yes", 1L), plan));
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        stored = writers.change(stored, initial, project -> project.votes.put("yes", 0L));

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(20 << 20);
        assertThat(writers.read(stored, initial).votes).isEmpty();
    }

    record Comment(String text, Map<String, Comment> replies) {
        static Comment thread(int depth) {
            Comment thread = new Comment("last", Map.of());
            for (int i = 0; i < depth; i++) {
                thread = new Comment("reply", Map.of("r", thread));
            }
            return thread;
        }
    }

    record Folder(@Id String name, List<Folder> folders) {
        static Folder nested(int depth) {
            Folder folder = new Folder("last", List.of());
            for (int i = 0; i < depth; i++) {
                folder = new Folder("next", List.of(folder));
            }
            return folder;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {31, 32, 199}) // Each has two levels, and so has the innermost.
    void recordWithinTheDepthLimit_isStored(int depth) {
        assertStored(Comment.thread(0), Comment.thread(depth));
        assertStored(Folder.nested(0), Folder.nested(depth));
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 220, 300, 5_000})
    void recordBeyondTheDepthLimit_getsOneMessage(int depth) {
        List<Supplier<?>> writes = new ArrayList<>(writes(Comment.thread(0), Comment.thread(depth)));
        writes.addAll(writes(Folder.nested(0), Folder.nested(depth)));
        for (Supplier<?> write : writes) {
            assertThatIllegalArgumentException()
                    .isThrownBy(write::get)
                    .withMessageContainingAll("nested too deeply", "allowed: 400 levels");
        }
    }
}
