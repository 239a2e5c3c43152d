package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.dynamo.api.Codec;
import io.dynamo.api.document.Document;
import io.dynamo.json.internal.jackson.Members;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonPOJOBuilder;
import tools.jackson.databind.introspect.AnnotatedField;

/** Checks that the fields of an application's class are stored whatever its methods do, or that it is refused. */
@SuppressWarnings({"unused", "serial"}) // Jackson uses the members, and Java's serialization does not
class ExistingClassesTest {
    private static final Random DICE = new Random(1);
    private static final LocalDate DAY = LocalDate.of(1990, 5, 17);

    static class Subscription implements Bean {
        private boolean active;

        public boolean isActive() {
            return false;
        }
    }

    static class Blog implements Bean {
        List<String> posts;

        public List<String> getPosts() {
            return published(posts);
        }
    }

    static class Profile implements Bean {
        private LocalDate birthday;

        public LocalDate getBirthday() {
            return null;
        }
    }

    static class Account implements Bean {
        private BigDecimal balance;

        public BigDecimal getBalance() {
            return balance.setScale(2, RoundingMode.HALF_UP);
        }
    }

    static class Inherited extends Blog {
        private String title;

        public Optional<String> getTitle() {
            return Optional.of("other");
        }

        public int getLength() {
            throw new IllegalStateException();
        }
    }

    static class Audited implements Bean {
        private String name;
        private int changes;

        public String getName() {
            return name;
        }

        public void setName(String name) {
            this.name = name.toUpperCase(Locale.ROOT);
            changes++;
        }
    }

    static class Prefixed implements Bean {
        private String mName;
        private int _age;
        private boolean isAdmin;
        private String url;
        private String URL;
        private int xIndex;

        public String getName() {
            return "other";
        }

        public void setName(String name) {
            mName = name;
        }

        public boolean isAdmin() {
            return false;
        }

        public int getXIndex() {
            return 0;
        }
    }

    static class RenamedField implements Bean {
        @JsonProperty("entries")
        private List<String> posts;

        public List<String> getPosts() {
            return published(posts);
        }

        public void setPosts(List<String> posts) {
            this.posts = published(posts);
        }
    }

    static class Constructed implements Bean {
        private final List<String> posts;

        public Constructed(@JsonProperty("posts") List<String> posts) {
            this.posts = posts;
        }

        public List<String> getPosts() {
            return published(posts);
        }
    }

    /** Has what Lombok generates for {@code @Jacksonized} and {@code @Builder.Default}. */
    @JsonDeserialize(builder = Built.Builder.class)
    static class Built implements Bean {
        private final String name;

        private Built(String name, int unused) {
            this.name = name;
        }

        public String getName() {
            return "other";
        }

        @JsonPOJOBuilder(withPrefix = "")
        static class Builder {
            private String nameValue = "default";

            public Builder name(String name) {
                nameValue = name;
                return this;
            }

            public Built build() {
                return new Built(nameValue, 0);
            }
        }
    }

    /** Not a builder, despite the name of its method. */
    static class Query extends Audited {
        public String build() {
            return "query";
        }
    }

    @JsonDeserialize(builder = Plain.Builder.class)
    static class Plain implements Bean {
        private String name;

        static class Builder {
            private final Plain built = new Plain();

            public Builder withName(String name) {
                built.name = name;
                return this;
            }

            public Plain build() {
                return built;
            }
        }
    }

    /** Its annotated getters convert or wrap their fields, and lose nothing. */
    static class Converting implements Bean {
        private URI link;
        private List<Profile> profiles;
        private LocalDate day;

        @JsonProperty
        String getLink() {
            return link.toString();
        }

        @JsonProperty
        void setLink(String link) {
            this.link = URI.create(link);
        }

        @JsonProperty
        Collection<Profile> getProfiles() {
            return Collections.unmodifiableCollection(profiles);
        }

        @JsonFormat(pattern = "dd.MM.yyyy")
        LocalDate getDay() {
            return day;
        }
    }

    /** Jackson cannot map the field, which is why the class converts it. */
    static class Opaque implements Bean {
        private Random dice;

        @JsonProperty
        boolean getDice() {
            return dice != null;
        }

        @JsonProperty
        void setDice(boolean hasDice) {
            dice = hasDice ? DICE : null;
        }
    }

    record Feed(List<String> posts, @StoredAs("old") String secret) {
        @Override
        public List<String> posts() {
            return published(posts);
        }

        @Override
        public String secret() {
            return "***";
        }

        public String getSecret() {
            return "***";
        }

        public boolean isEmpty() {
            throw new IllegalStateException();
        }
    }

    static class Reader implements Bean {
        Feed feed;

        Reader(@JsonProperty("feed") Feed feed) {
            this.feed = feed;
        }
    }

    static class Cache implements Bean {
        static String name = "static";
        transient String title;
    }

    static class NotShadowing extends Cache {
        String name;
        String title;
    }

    @JsonAutoDetect(fieldVisibility = Visibility.NONE)
    static class OnlyMethods implements Bean {
        private String name;

        public String getName() {
            return name;
        }

        public void setName(String name) {
            this.name = name;
        }
    }

    static Stream<Object> stored() {
        return Stream.of(
                fill(new OnlyMethods()),
                fill(new Subscription()),
                fill(new Blog()),
                fill(new Profile()),
                fill(new Account()),
                fill(new Inherited()),
                fill(new Audited()),
                fill(new Query()),
                fill(new Plain()),
                fill(new Prefixed()),
                fill(new RenamedField()),
                fill(new NotShadowing()),
                fill(new Converting()),
                fill(new Opaque()),
                new Constructed(List.of("hello", "draft")),
                new Built("built", 0),
                new Reader(new Feed(List.of("hello", "draft"), "secret")));
    }

    @ParameterizedTest
    @MethodSource("stored")
    void fields_areReadBack(Object value) {
        assertThat(fieldsOf(viaCodec(value))).isEqualTo(fieldsOf(value));
        assertThat(fieldsOf(viaRecord(value))).isEqualTo(fieldsOf(value));
    }

    static class AnnotatedFilter implements Bean {
        private List<String> posts;

        @JsonProperty("entries")
        public List<String> getPosts() {
            return published(posts);
        }
    }

    static class AnnotatedFlag implements Bean {
        private boolean active;

        @JsonInclude
        public boolean isActive() {
            return false;
        }
    }

    static class AnnotatedDate implements Bean {
        private LocalDate birthday;

        @JsonFormat(pattern = "dd.MM.yyyy")
        public LocalDate getBirthday() {
            return null;
        }
    }

    static class SameName implements Bean {
        private String name;

        @JsonProperty("name")
        public String display() {
            return "other";
        }
    }

    @JsonAutoDetect(getterVisibility = JsonAutoDetect.Visibility.ANY)
    static class Detected extends Blog {}

    static class Shadowing extends Inherited {
        List<String> posts;
    }

    static class TransientShadow extends Inherited {
        transient String title;
    }

    static class Dice extends Random implements Bean {}

    static class Amount extends BigDecimal implements Bean {
        String currency;

        public Amount(int value) {
            super(value);
        }
    }

    static class Failure extends Exception implements Bean {
        Failure() {}

        Failure(String message, int unused) {
            super(message);
        }
    }

    static class Order implements Bean {
        private final List<Order> related = new ArrayList<>(List.of(this));
    }

    static Stream<Arguments> refused() {
        return Stream.of(
                arguments(new Order(), "contains itself"),
                arguments(fill(new AnnotatedFilter()), "posts"),
                arguments(fill(new AnnotatedFlag()), "active"),
                arguments(fill(new AnnotatedDate()), "birthday"),
                arguments(fill(new SameName()), "name"),
                arguments(fill(new Detected()), "posts"),
                arguments(fill(new Shadowing()), "posts"),
                arguments(fill(new TransientShadow()), "title"),
                arguments(fill(new Amount(1)), "currency"),
                arguments(new Dice(), "Random"),
                arguments(new Failure("lost", 0), "Throwable"));
    }

    @ParameterizedTest
    @MethodSource("refused")
    void fieldThatWouldBeLost_isRefused(Object value, String message) {
        assertThatIllegalArgumentException().isThrownBy(() -> viaCodec(value)).withMessageContaining(message);
        assertThatIllegalArgumentException().isThrownBy(() -> viaRecord(value)).withMessageContaining(message);
    }

    @Test
    void codec_ignoredDerivedGetterOfARecord_keepsTheComponent() {
        record Customer(Boolean active) {
            @JsonIgnore
            public boolean isActive() {
                return true;
            }
        }

        assertThat(viaCodec(new Customer(false))).isEqualTo(new Customer(false));
    }

    static class Names {
        private String mName = "a";
        private String nick;
        private String password = "secret";
        private transient int cached;

        public String getName() {
            return mName;
        }

        public int getCached() {
            return cached;
        }

        @JsonIgnore
        public String getPassword() {
            return password;
        }

        @JsonProperty
        public int getLength() {
            return mName.length();
        }

        @JsonAlias("alias")
        public void setNick(String nick) {
            this.nick = nick;
        }
    }

    @Test
    void storedNames_areThoseOfFieldsAndAnnotatedMethods() {
        Codec<Names> codec = Json.codec(Names.class);

        assertThat(codec.encode(codec.decode("{\"alias\":\"b\"}".getBytes(StandardCharsets.UTF_8))))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("{\"length\":1,\"mName\":\"a\",\"nick\":\"b\"}");
    }

    private static List<String> published(List<String> posts) {
        return posts.stream().filter(post -> !post.equals("draft")).toList();
    }

    /** Gives each stored field a value that no constructor gives it. */
    private static Object fill(Object bean) {
        List<Object> samples = List.of(true, 7, "text", DAY, DICE, new BigDecimal("10.004"), URI.create("a:b"));
        for (Field field : stateOf(bean)) {
            Class<?> type = MethodType.methodType(field.getType()).wrap().returnType();
            Object list = field.getName().equals("posts") ? List.of("hello", "draft") : List.of(new Profile());
            Object sample =
                    samples.stream().filter(type::isInstance).findFirst().orElse(list);
            new AnnotatedField(null, field, null).setValue(bean, sample);
        }
        return bean;
    }

    /** Returns the values of the fields, without calling any method of the application. */
    private static Object fieldsOf(Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(ExistingClassesTest::fieldsOf).toList();
        }
        return value == null || value.getClass().getNestHost() != ExistingClassesTest.class
                ? value
                : stateOf(value).stream()
                        .map(field -> fieldsOf(new AnnotatedField(null, field, null).getValue(value)))
                        .toList();
    }

    private static List<Field> stateOf(Object bean) {
        return Members.allFields(bean.getClass())
                .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                .filter(Field::trySetAccessible)
                .toList();
    }

    @SuppressWarnings("unchecked") // the codec is that of the value's class
    private static Object viaCodec(Object value) {
        Codec<Object> codec = Json.codec((Class<Object>) value.getClass());
        return codec.decode(codec.encode(value));
    }

    /** Lets one record hold all the classes. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
    interface Bean {}

    record Owner(@Whole Bean value) {}

    private static Object viaRecord(Object value) {
        Writers writers = new Writers();
        Document stored = writers.update(Document.EMPTY, new Owner(null), old -> new Owner((Bean) value));
        return writers.read(stored, new Owner(null)).value();
    }
}
