package io.dynamo.spi.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class IndexTermsTest {

    /** Stored entries have these terms: the first bytes of the SHA-256 of "ADA@EXAMPLE.ORG", and of "42". */
    @Test
    void terms_keepTheirValues() {
        assertThat(IndexTerms.ofJson("\" Ad\\u00e4@example.org\\n\"")).isEqualTo(0x1213b02a5c1ccfb9L);
        assertThat(List.of(IndexTerms.ofJson("42"), IndexTerms.ofJson("\"42\"")))
                .containsOnly(0x73475cb40a568e8dL);
    }

    @Test
    void changeOfCaseOrStrip_keepsTheTermOfEveryCharacter_inEveryLanguage() {
        List<Locale> locales = List.of(Locale.ROOT, Locale.of("tr"), Locale.of("lt"));

        assertThat(IntStream.rangeClosed('#', 0x1e943)
                        .filter(next -> Character.isWhitespace(next)
                                || Character.isLowerCase(next)
                                || Character.isUpperCase(next)
                                || Character.isTitleCase(next))
                        .mapToObj(Character::toString))
                .allSatisfy(text -> assertThat(locales.stream()
                                .flatMap(locale ->
                                        List.of(text.toLowerCase(locale), text.toUpperCase(locale), text.strip())
                                                .stream())
                                .map(changed -> IndexTerms.ofJson('"' + changed + '"')))
                        .containsOnly(IndexTerms.ofJson('"' + text + '"')));
    }

    @Test
    void textThatOnlyResemblesAString_isIrregular() {
        assertThat(List.of("\"", "\"a", "\"a\\\"", "\"a\"b\"", "\"\\q\"", "\"\\u12\"", "[1]"))
                .allMatch(text -> IndexTerms.ofJson(text) == IndexTerms.IRREGULAR);
    }
}
