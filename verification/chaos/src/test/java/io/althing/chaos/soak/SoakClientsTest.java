package io.althing.chaos.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SoakClientsTest {
    @TempDir
    Path folder;

    @Test
    void everyProtocolHasAClient() throws IOException {
        try (Stream<Path> protocols = Files.list(Path.of("../../protocols"))) {
            assertThat(protocols.filter(protocol -> Files.exists(protocol.resolve("pom.xml"))))
                    .isNotEmpty()
                    .allSatisfy(protocol -> {
                        try (Stream<Path> files = Files.walk(protocol.resolve("src/integration"))) {
                            assertThat(files.anyMatch(file -> file.toString().endsWith("SoakClient.java")))
                                    .as("%s has a SoakClient in src/integration", protocol)
                                    .isTrue();
                        }
                    });
        }
    }

    @Test
    void aLineCountsOnceAndOnlyWhenItIsComplete() throws IOException {
        Path file = Files.writeString(folder.resolve("rounds"), "dns 30\ndns 20\ndns 1");
        var log = new RoundLog(file, List.of("dns"));
        assertThat(log.read(10)).containsExactly(20L, 30L);

        Files.writeString(file, "5\n", StandardOpenOption.APPEND);

        assertThat(log.read(20)).containsExactly(15L);
    }

    @Test
    void aClientThatIsMissingStuckOrFailingFailsTheRun() throws IOException {
        Path file = Files.writeString(
                folder.resolve("rounds"), "stuck 1\nabsent skipped no program\n" + "failing failed no\n".repeat(4));
        var log = new RoundLog(file, List.of("absent", "failing", "good", "missing", "stuck"));
        log.read(10);
        Files.writeString(file, "good 1\ngood failed once\nfailing 1\n", StandardOpenOption.APPEND);
        log.read(400);

        assertThat(log.problems())
                .containsExactly(
                        "4 rounds of the client failing failed, which is more than 2 %",
                        "no round of the client missing succeeded", "no round of the client stuck succeeded for 390 s");
        assertThat(log.summary()).contains("absent was skipped: no program");
    }
}
