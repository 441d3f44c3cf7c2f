package io.althing.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.journal.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuarantineTest {
    @Test
    void onlyTheFilesOfTheLastTwoRepairsAndOfRecoveriesStay(@TempDir Path directory) throws IOException {
        var disk = new LocalDisk();
        Path root = Files.createDirectory(directory.resolve("data"));
        Files.createDirectory(root.resolve("quarantine-1"));
        for (int repair = 0; repair < 10; repair++) {
            Path quarantine = Files.createDirectory(Quarantine.nextQuarantine(disk, root));
            Files.createFile(quarantine.resolve("damaged"));
            Files.createDirectory(directory.resolve("wal-" + quarantine.getFileName()));
            Quarantine.deleteOldDamagedFiles(disk, root, directory.resolve("wal"));
        }
        assertThat(disk.list(root)).containsExactly("quarantine-1", "quarantine-10", "quarantine-11");
        assertThat(disk.list(directory)).containsExactly("data", "wal-quarantine-10", "wal-quarantine-11");
    }
}
