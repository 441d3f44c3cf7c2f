package io.althing.server.config;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.althing.fuzz.Corpus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/// Configuration files and the settings that they result in.
@Tag("extended")
class ConfigFileFuzzTest {
    static List<byte[]> corpus() {
        return Corpus.of("config");
    }

    @MethodSource("corpus")
    @FuzzTest
    void aFileIsTakenOrRefusedInOneLine(byte[] input) {
        try {
            Map<String, String> values = SettingsFile.parse("f", new String(input, StandardCharsets.UTF_8));
            List<String> flags = new ArrayList<>();
            values.forEach((name, value) -> flags.add("--" + name + "=" + value));
            flags.removeIf(flag -> flag.startsWith("--config-file="));
            ServerConfig.of(flags);
        } catch (UsageException e) {
            if (e.getMessage() == null || e.getMessage().isBlank()) {
                throw new AssertionError("refused without a message", e);
            }
        }
    }

    @Test
    void slice() {
        Corpus.fuzz("config", this::aFileIsTakenOrRefusedInOneLine);
    }
}
