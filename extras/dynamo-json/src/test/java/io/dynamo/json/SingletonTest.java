package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.dynamo.api.Codec;
import io.dynamo.api.document.Document;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Uses the classes that Kotlin generates for an {@code object}. The script {@code .ci/kotlin} runs the compiler. */
class SingletonTest {
    @Whole
    sealed interface Access {}

    static final class Blocked implements Access {
        static final Blocked INSTANCE = new Blocked();

        private Blocked() {}
    }

    abstract static sealed class Coded implements Access {
        final int code;

        Coded(int code) {
            this.code = code;
        }
    }

    static final class Open extends Coded {
        static final Open INSTANCE = new Open();

        private Open() {
            super(1);
        }
    }

    record Account(Access access, List<Access> list, Set<Access> set, Map<String, Access> map, int last) {}

    static class Counted {
        int count;
    }

    /** Not a singleton: its constant is only a default. */
    static final class Inherits extends Counted {
        static final Inherits INSTANCE = new Inherits();

        private Inherits() {}
    }

    /** Not a singleton either. */
    static final class Declares {
        static final Declares INSTANCE = new Declares();
        final int[] counts = {0};

        private Declares() {}
    }

    record Defaults(@Whole Inherits inherits, @Whole Declares declares) {}

    private final Writers writers = new Writers();

    static Stream<Access> singletons() {
        return Stream.of(Blocked.INSTANCE, Open.INSTANCE);
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("singletons")
    void singleton_whereverItIsStored_isReadAsTheSameInstance(Access access) {
        Account initial = new Account(null, null, null, null, 0);
        Account account = new Account(access, List.of(access, access), Set.of(access), Map.of("a", access), 7);
        Codec<Account> codec = Json.codec(Account.class);

        assertThat(writers.read(writers.put(Document.EMPTY, initial, account), initial))
                .isEqualTo(account);
        assertThat(codec.decode(codec.encode(account))).isEqualTo(account);
    }

    @Test
    void singleton_storedWithOtherFields_isNotChangedByARead() {
        byte[] stored = "{\"@type\":\"Open\",\"code\":2,\"old\":{\"a\":[]}}".getBytes(StandardCharsets.UTF_8);

        assertThat(Json.codec(Access.class).decode(stored)).isSameAs(Open.INSTANCE);
        assertThat(Open.INSTANCE.code).isEqualTo(1);
    }

    interface Unit {
        Unit INSTANCE = of("piece");

        @JsonCreator
        static Unit of(String name) {
            return new NamedUnit(name);
        }
    }

    record NamedUnit(@JsonValue String name) implements Unit {}

    @Test
    void interface_thatHasAConstantNamedInstance_isNotASingleton() {
        assertThat(Json.codec(Unit.class).decode("\"kg\"".getBytes(StandardCharsets.UTF_8)))
                .isEqualTo(Unit.of("kg"));
    }

    @Test
    void classWithState_thatHasAConstantNamedInstance_keepsItsState() {
        Defaults initial = new Defaults(Inherits.INSTANCE, Declares.INSTANCE);
        Defaults given = new Defaults(new Inherits(), new Declares());
        given.inherits.count = 3;
        given.declares.counts[0] = 4;

        assertThat(writers.read(writers.put(Document.EMPTY, initial, given), initial))
                .usingRecursiveComparison()
                .isEqualTo(given);
    }
}
