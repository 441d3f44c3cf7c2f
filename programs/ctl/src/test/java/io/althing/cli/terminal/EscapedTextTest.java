package io.althing.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.kv.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

class EscapedTextTest {
    @Test
    void plainTextIsNotChanged() {
        assertThat(EscapedText.escaped(Bytes.of("orders/Bücher 書"))).isEqualTo("orders/Bücher 書");
    }

    @Test
    void controlCharactersAreEscaped() {
        assertThat(EscapedText.escaped(Bytes.of("\u001b[2Ja\nb\t\u0085"))).isEqualTo("\\x1b[2Ja\\nb\\t\\xc2\\x85");
        assertThat(EscapedText.lines(Bytes.of("a\n\tb\\\u001b"))).isEqualTo("a\n\tb\\\\x1b");
        assertThat(EscapedText.escaped(Bytes.of("\u202e")))
                .as("the direction of the text")
                .isEqualTo("\\xe2\\x80\\xae");
    }

    @Test
    void invalidUtf8IsEscapedByteByByte() {
        byte[] bytes = {'a', (byte) 0xff, 0, '\\'};
        assertThat(EscapedText.escaped(Bytes.of(bytes))).isEqualTo("a\\xff\\x00\\\\");
        assertThat(EscapedText.of(Bytes.of(bytes))).isEmpty();
    }

    @Test
    void escapedTextCanBeParsed() {
        Random random = new Random(7);
        for (int i = 0; i < 5_000; i++) {
            byte[] bytes = new byte[random.nextInt(12)];
            random.nextBytes(bytes);
            Bytes some = Bytes.of(
                    i % 2 == 0 ? bytes : new String(bytes, StandardCharsets.UTF_16).getBytes(StandardCharsets.UTF_8));
            assertThat(EscapedText.unescaped(EscapedText.escaped(some))).isEqualTo(some);
        }
    }

    @Test
    void unknownEscapesAreRefused() {
        assertThatThrownBy(() -> EscapedText.unescaped("C:\\dir"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("C:\\dir");
        assertThatThrownBy(() -> EscapedText.unescaped("\\x4")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> EscapedText.unescaped("\\")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void longValuesAreShortenedInTables() {
        assertThat(EscapedText.cell(Bytes.of("x".repeat(500))))
                .hasSizeLessThan(150)
                .endsWith("… (500 bytes)");
    }
}
