package io.althing.format.hcl.legacy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Random;
import org.junit.jupiter.api.Test;

class LegacyHclTest {
    private static final String FILE = """
            /* one */ a "b" { c = [1, true, "${d}\\u0041",], e = <<-END
                text
                END
            } // two
            """;

    @Test
    void blocksMeanTheSameAsTheirJson() {
        assertThat(LegacyHcl.parse(FILE))
                .isEqualTo(LegacyHcl.parse(
                        "{\"a\": {\"b\": {\"c\": [1, true, \"${d}A\"], \"e\": \"text\\n\", \"f\": null}}}"));
    }

    @Test
    void errorsNameTheLine() {
        assertThatThrownBy(() -> LegacyHcl.parse("a {\n b = c }"))
                .hasMessageStartingWith("line 2: a value is expected");
        assertThatThrownBy(() -> LegacyHcl.parse("a = " + "[".repeat(100_000))).hasMessageContaining("nested");
        assertThatThrownBy(() -> LegacyHcl.parse("a ".repeat(100_000))).hasMessageContaining("nested");
    }

    @Test
    void damagedTextsFailOnlyWithAMessage() {
        var random = new Random(1);
        for (int i = 0; i < 5_000; i++) {
            var text = new StringBuilder(FILE.substring(0, 1 + random.nextInt(FILE.length())));
            text.setCharAt(random.nextInt(text.length()), "{}[]\"\\<=\0\n".charAt(random.nextInt(10)));
            try {
                LegacyHcl.parse(text.toString());
            } catch (IllegalArgumentException e) {
                assertThat(e).hasMessageStartingWith("line ");
            }
        }
    }
}
