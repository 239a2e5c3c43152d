package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.dynamo.api.Codec;
import io.dynamo.api.document.Document;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A value is read back as it was written, whatever {@code JsonInclude} would leave out. */
class OmittedFieldTest {
    @JsonInclude(Include.NON_EMPTY)
    @SuppressWarnings("ArrayRecordComponent") // an empty array must be stored too
    record Contact(String phone, List<String> tags, Set<String> roles, Map<String, String> links, int[] codes) {}

    @JsonInclude(Include.NON_DEFAULT)
    record Counts(Integer boxed, Boolean flag, String text, int plain) {}

    @JsonInclude(value = Include.NON_ABSENT, content = Include.NON_EMPTY)
    record Nested(Optional<String> nickname, Map<String, String> links) {}

    record Filtered(
            @JsonInclude(value = Include.CUSTOM, valueFilter = Everything.class)
            String text,

            @JsonInclude(content = Include.NON_NULL) Map<String, String> links) {}

    static final class Everything {
        @Override
        public boolean equals(Object other) {
            return true;
        }

        @Override
        public int hashCode() {
            return 0;
        }
    }

    static class Defaults {
        String locale = "en";
        List<String> tags = new ArrayList<>(List.of("new"));

        @JsonInclude(Include.NON_DEFAULT)
        int limit = 10;

        String note;
    }

    @JsonInclude(Include.NON_EMPTY)
    static class Profile extends Defaults {}

    record OfProfile(@Whole Profile value) {}

    private static Profile profile(String locale, String note) {
        Profile profile = new Profile();
        profile.locale = locale;
        profile.tags.clear();
        profile.limit = 0;
        profile.note = note;
        return profile;
    }

    static Stream<Object> values() {
        return Stream.of(
                new Contact("", List.of(), Set.of(), Map.of(), new int[0]),
                new Contact(null, null, null, null, null),
                new Counts(0, false, "", 0),
                new Nested(Optional.empty(), Map.of("home", "")),
                new Nested(Optional.of(""), Map.of()),
                new Filtered("a", Collections.singletonMap("home", null)),
                profile("", ""),
                profile(null, null));
    }

    @ParameterizedTest
    @MethodSource("values")
    @SuppressWarnings("unchecked") // the codec is that of the value's class
    void codec_valueThatWouldBeLeftOut_isStored(Object value) {
        Codec<Object> codec = (Codec<Object>) Json.codec(value.getClass());

        assertThat(codec.decode(codec.encode(value))).usingRecursiveComparison().isEqualTo(value);
    }

    @Test
    void records_valueThatWouldBeLeftOut_isStored() {
        Writers writers = new Writers();
        OfProfile none = new OfProfile(null);

        Document put = writers.put(Document.EMPTY, none, new OfProfile(profile("", "")));
        Document updated = writers.update(put, none, _ -> new OfProfile(profile(null, null)));

        assertThat(writers.read(put, none).value).usingRecursiveComparison().isEqualTo(profile("", ""));
        assertThat(writers.read(updated, none).value).usingRecursiveComparison().isEqualTo(profile(null, null));
    }

    @Test
    void nullThatIsReadAsNull_isLeftOut() {
        byte[] contact = Json.codec(Contact.class).encode(new Contact("", null, null, null, null));
        byte[] profile = Json.codec(Profile.class).encode(profile(null, null));

        assertThat(contact).asString(StandardCharsets.UTF_8).isEqualTo("{\"phone\":\"\"}");
        assertThat(profile).asString(StandardCharsets.UTF_8).isEqualTo("{\"limit\":0,\"locale\":null,\"tags\":[]}");
    }
}
