package io.althing.agent.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostsFileTest {
    @Test
    void aLineNeverMovesAndTheSpaceOfRemovedLinesIsReused(@TempDir Path folder) throws IOException {
        var file = new HostsFile(folder.resolve("hosts"), "start\n".getBytes(UTF_8));
        file.update(Set.of("1 a"));
        file.update(Set.of("1 a", "2 b"));
        file.update(Set.of("2 b"));
        assertThat(folder.resolve("hosts")).hasContent("start\n# a\n2 b\n");
        file.update(Set.of("2 b", "3 c"));
        assertThat(folder.resolve("hosts")).hasContent("start\n3 c\n2 b\n");
    }
}
