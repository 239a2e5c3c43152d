package io.dynamo.json;

import static io.dynamo.json.Corpus.with;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.google.auto.value.AutoValue;
import com.google.auto.value.extension.memoized.Memoized;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import lombok.AllArgsConstructor;
import lombok.Data;
import lombok.Getter;
import lombok.NoArgsConstructor;
import lombok.Singular;
import lombok.Synchronized;
import lombok.experimental.Accessors;
import lombok.experimental.SuperBuilder;
import lombok.extern.jackson.Jacksonized;
import org.immutables.value.Value;
import shapes.Event;
import shapes.Greeting;
import shapes.Implementing;
import shapes.Item;
import shapes.NotPassedToParent;
import shapes.PassedToParent;
import shapes.WithoutDefaults;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonPOJOBuilder;
import tools.jackson.databind.annotation.JsonSerialize;

/** Adds classes that Lombok, AutoValue, Immutables and the Kotlin compiler generate to a {@link Corpus}. */
final class GeneratedValues {
    private GeneratedValues() {}

    static void addTo(Corpus corpus) {
        lombok(corpus);
        autoValue(corpus);
        immutables(corpus);
        kotlin(corpus);
    }

    private static void lombok(Corpus corpus) {
        record OfBean(@Whole Bean value) {}
        corpus.add("Lombok @Data", () -> new OfBean(with(new Bean(), Bean::fill)));

        record OfPlan(@Whole Plan value) {}
        corpus.add("Lombok enum with a field called name", () -> new OfPlan(Plan.PRO));

        record OfFluent(@Whole Fluent value) {}
        corpus.add("Lombok @Accessors", () -> new OfFluent(new Fluent().name("a")));

        record OfFixed(@Whole Fixed value) {}
        corpus.add("Lombok @Value", () -> new OfFixed(new Fixed("a", 1)));

        record OfBuilt(@Whole Built value) {}
        corpus.add(
                "Lombok @Builder", () -> new OfBuilt(Built.builder().name("a").build()));

        record OfOrder(@Whole Order value) {}
        corpus.add(
                "Lombok @Jacksonized",
                () -> new OfOrder(
                        Order.builder().isPaid(true).item("pen").quantity(0).build()));

        record OfChild(@Whole Child value) {}
        corpus.add(
                "Lombok @SuperBuilder",
                () -> new OfChild(Child.builder().id("a").age(1).build()));

        record OfLazy(@Whole Lazy value) {}
        corpus.add("Lombok lazy getter, not called", () -> new OfLazy(new Lazy()));
        corpus.add("Lombok lazy getter, called", () -> new OfLazy(with(new Lazy(), Lazy::getUpper)));

        record OfCounter(@Whole Counter value) {}
        corpus.add("Lombok @Synchronized", () -> new OfCounter(with(new Counter(), Counter::increment)));
    }

    private static void autoValue(Corpus corpus) {
        record OfBuilder(@Whole AutoBuilt value) {}
        corpus.add("AutoValue with a builder", () -> new OfBuilder(AutoBuilt.of("a", 1)));
        corpus.add(
                "AutoValue with a memoized value", () -> new OfBuilder(with(AutoBuilt.of("a", 1), AutoBuilt::upper)));

        record OfCreator(@Whole AutoCreated value) {}
        corpus.add("AutoValue with a creator", () -> new OfCreator(AutoCreated.of("a", true)));

        record OfSetters(@Whole AutoSet value) {}
        corpus.add(
                "AutoValue with a builder that has setters",
                () -> new OfSetters(AutoSet.Builder.create().setName("a").build()));
    }

    private static void immutables(Corpus corpus) {
        record OfProfile(@Whole Profile value) {}
        corpus.add(
                "Immutables with defaults",
                () -> new OfProfile(ImmutableProfile.builder().name("a").build()));
        corpus.add(
                "Immutables with all attributes",
                () -> new OfProfile(ImmutableProfile.builder()
                        .name("a")
                        .age(1)
                        .addTags("t")
                        .level(0)
                        .build()));
        corpus.add(
                "Immutables with a lazy value",
                () -> new OfProfile(with(ImmutableProfile.builder().name("a").build(), Profile::upper)));

        record OfStock(@Whole Stock value) {}
        corpus.add(
                "Immutables with Guava and a hash",
                () -> new OfStock(ImmutableStock.builder().putCounts("a", 1).build()));

        record OfLabels(@Whole Labels value) {}
        corpus.add(
                "Immutables with a builder",
                () -> new OfLabels(ImmutableLabels.builder().addNames("a").build()));

        record OfPlain(@Whole ImmutablePlain value) {}
        corpus.add(
                "Immutables without Jackson's annotations",
                () -> new OfPlain(ImmutablePlain.builder().name("a").build()));

        record OfDraft(@Whole Draft value) {}
        corpus.add(
                "Immutables @Modifiable",
                () -> new OfDraft(ModifiableDraft.create().setName("a")));
    }

    private static void kotlin(Corpus corpus) {
        record OfItem(@Whole Item value) {}
        corpus.add("Kotlin data class", () -> new OfItem(new Item("a", List.of("b"))));

        record OfRequired(@Whole WithoutDefaults value) {}
        corpus.add("Kotlin data class without defaults", () -> new OfRequired(new WithoutDefaults("a")));

        record OfPlan(@Whole shapes.Plan value) {}
        corpus.add("Kotlin enum with a property", () -> new OfPlan(shapes.Plan.PRO));

        record OfImplementing(@Whole Implementing value) {}
        corpus.add("Kotlin override val of an interface", () -> new OfImplementing(new Implementing("a")));

        record OfPassed(@Whole PassedToParent value) {}
        corpus.add("Kotlin override val, passed to the parent", () -> new OfPassed(new PassedToParent(1)));

        record OfNotPassed(@Whole NotPassedToParent value) {}
        corpus.add("Kotlin override val, not passed to the parent", () -> new OfNotPassed(new NotPassedToParent(1)));

        record OfEvent(@Whole Event value) {}
        corpus.add("Kotlin override val in a sealed class", () -> new OfEvent(new Event.Paid(1)));
        corpus.add("Kotlin object in a sealed class", () -> new OfEvent(Event.Closed.INSTANCE));

        record OfGreeting(@Whole Greeting value) {}
        corpus.add("Kotlin by lazy", () -> new OfGreeting(with(new Greeting("a"), Greeting::getText)));
    }

    @Data
    public static class Bean {
        private String name;
        private boolean isActive;
        private Boolean isVip;
        private long xId;
        private List<String> tags = new ArrayList<>();

        void fill() {
            name = "a";
            isActive = true;
            isVip = true;
            xId = 1;
            tags.add("b");
        }
    }

    @Getter
    @AllArgsConstructor
    public enum Plan {
        FREE("Free"),
        PRO("Professional");

        private final String name;
    }

    @Data
    @Accessors(fluent = true, prefix = "m")
    public static class Fluent {
        private String mName;
    }

    @lombok.Value
    public static class Fixed {
        String name;
        int count;
    }

    @Data
    @lombok.Builder
    @NoArgsConstructor
    @AllArgsConstructor
    public static class Built {
        private String name;

        @lombok.Builder.Default
        private List<String> tags = new ArrayList<>();
    }

    @lombok.Value
    @lombok.Builder
    @Jacksonized
    public static class Order {
        boolean isPaid;

        @Singular
        List<String> items;

        @lombok.Builder.Default
        int quantity = 5;
    }

    @Data
    @SuperBuilder
    @Jacksonized
    public static class Parent {
        private String id;
    }

    @Getter
    @SuperBuilder
    @Jacksonized
    public static class Child extends Parent {
        private int age;
    }

    public static class Lazy {
        private String name = "a";

        @Getter(lazy = true)
        @DeepComparison.Cache
        private final String upper = name.toUpperCase();
    }

    public static class Counter {
        private int count;

        @Synchronized
        public void increment() {
            count++;
        }
    }

    @AutoValue
    @JsonDeserialize(builder = AutoValue_GeneratedValues_AutoBuilt.Builder.class)
    public abstract static class AutoBuilt {
        @JsonProperty("the_name")
        public abstract String name();

        @JsonProperty
        public abstract Optional<Integer> age();

        @Memoized
        public String upper() {
            return name().toUpperCase();
        }

        static AutoBuilt of(String name, int age) {
            return new AutoValue_GeneratedValues_AutoBuilt.Builder()
                    .name(name)
                    .age(Optional.of(age))
                    .build();
        }

        @AutoValue.Builder
        public abstract static class Builder {
            @JsonProperty("the_name")
            public abstract Builder name(String name);

            @JsonProperty
            public abstract Builder age(Optional<Integer> age);

            public abstract AutoBuilt build();
        }
    }

    @AutoValue
    public abstract static class AutoCreated {
        public abstract String getName();

        public abstract boolean isOn();

        @JsonCreator
        public static AutoCreated of(@JsonProperty("name") String name, @JsonProperty("on") boolean on) {
            return new AutoValue_GeneratedValues_AutoCreated(name, on);
        }
    }

    @AutoValue
    @JsonDeserialize(builder = AutoSet.Builder.class)
    public abstract static class AutoSet {
        public abstract String getName();

        @AutoValue.Builder
        @JsonPOJOBuilder(withPrefix = "set")
        public abstract static class Builder {
            @JsonCreator
            static Builder create() {
                return new AutoValue_GeneratedValues_AutoSet.Builder();
            }

            public abstract Builder setName(String name);

            public abstract AutoSet build();
        }
    }

    @Value.Immutable
    @Value.Style(jdkOnly = true)
    @JsonSerialize(as = ImmutableProfile.class)
    @JsonDeserialize(as = ImmutableProfile.class)
    public interface Profile {
        String name();

        Optional<Integer> age();

        List<String> tags();

        @Value.Default
        default int level() {
            return 4;
        }

        @Value.Derived
        default int length() {
            return name().length();
        }

        @Value.Lazy
        default String upper() {
            return name().toUpperCase();
        }
    }

    @Value.Immutable(prehash = true)
    @JsonSerialize(as = ImmutableStock.class)
    @JsonDeserialize(as = ImmutableStock.class)
    public interface Stock {
        Map<String, Integer> getCounts();
    }

    @Value.Immutable
    @JsonSerialize(as = ImmutableLabels.class)
    @JsonDeserialize(builder = ImmutableLabels.Builder.class)
    public interface Labels {
        Set<String> names();
    }

    @Value.Immutable
    public interface Plain {
        String name();
    }

    @Value.Modifiable
    @JsonDeserialize(as = ModifiableDraft.class)
    public interface Draft {
        String getName();
    }
}
