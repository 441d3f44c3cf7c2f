package io.althing.platform.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.InvalidPathException;
import org.junit.jupiter.api.Test;

class PathSettingTest {
    private static final String ASCII = "ANSI_X3.4-1968";

    @Test
    void aLetterThatTheLocaleLacksIsExplainedWithTheLocale() {
        assertThat(PathSetting.explain(new InvalidPathException("é.etcd", "unmappable"), ASCII))
                .contains("é.etcd", ASCII, "LC_ALL=C.UTF-8");
    }

    @Test
    void aCharacterThatNoLocaleAllowsIsNotBlamedOnTheLocale() {
        assertThat(PathSetting.explain(new InvalidPathException("a\0", "Nul character not allowed"), ASCII))
                .contains("\"a?\"", "Nul character not allowed")
                .doesNotContain("LC_ALL");
    }
}
