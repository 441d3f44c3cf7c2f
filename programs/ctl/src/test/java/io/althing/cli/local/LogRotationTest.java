package io.althing.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogRotationTest {
    @Test
    void aLongLogStartsAgainWhileItsProcessKeepsWriting(@TempDir Path folder) throws IOException {
        Path log = folder.resolve("m1.log");
        try (var out = Files.newOutputStream(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            out.write(new byte[(int) LogRotation.BYTES_MAX]);
            LogRotation.rotate(log);
            out.write('a');
            LogRotation.rotate(log);
            out.write('b');
        }
        assertThat(log).hasContent("b");
        assertThat(folder.resolve("m1.log.1")).hasSize(LogRotation.BYTES_MAX + 1);
    }
}
