package io.dynamo.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFilesTest {

    @ParameterizedTest
    @ValueSource(strings = {"", "Zürich\r\n", "😀 first", "a\uFEFFb"})
    void read_withOrWithoutByteOrderMark_returnsTheText(String text, @TempDir Path directory) throws IOException {
        assertThat(TextFiles.read(Files.writeString(directory.resolve("plain"), text)))
                .isEqualTo(text);
        assertThat(TextFiles.read(Files.writeString(directory.resolve("marked"), "\uFEFF" + text)))
                .isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
    void read_asciiAsUtf16WithoutByteOrderMark_isRefused(String encoding, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "token", Charset.forName(encoding));

        assertThatThrownBy(() -> TextFiles.read(file)).hasMessageEndingWith("save it as UTF-8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "x-UTF-16LE-BOM", "windows-1252"})
    void read_otherEncoding_isRefusedWithAdvice(String encoding, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "Zürich", Charset.forName(encoding));

        assertThatThrownBy(() -> TextFiles.read(file)).hasMessage(file + " is not valid UTF-8: save it as UTF-8");
    }
}
