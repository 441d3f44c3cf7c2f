package io.althing.client.languages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Keeps the clients for Python and Go small. Comments count, but tests and generated code do not.
class ClientSizeTest {
    @ParameterizedTest
    @CsvSource({"python/src/althing, *.py", "go, *.go"})
    void aClientHasAtMost3500Lines(String folder, String pattern) throws IOException {
        List<String> lines = new ArrayList<>();
        try (var files = Files.newDirectoryStream(Path.of("../../sdk", folder), pattern)) {
            for (Path file : files) {
                if (!file.toString().endsWith("_test.go")) {
                    lines.addAll(Files.readAllLines(file));
                }
            }
        }
        assertThat(lines.size()).isBetween(1, 3_500);
        assertThat(lines).filteredOn(line -> line.length() > 120).isEmpty();
    }
}
