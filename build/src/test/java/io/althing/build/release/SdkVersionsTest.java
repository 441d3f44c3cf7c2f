package io.althing.build.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.build.ProgramFolder;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class SdkVersionsTest {
    @Test
    void theClientsForPythonAndGoHaveTheVersionOfTheRelease() throws IOException {
        String version = '"' + ProgramFolder.version(Path.of("..")) + '"';

        assertThat(Path.of("../sdk/python/pyproject.toml")).content().contains("\nversion = " + version);
        assertThat(Path.of("../sdk/go/client.go")).content().contains("\nconst Version = " + version);
    }
}
