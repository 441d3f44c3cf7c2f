package io.althing.node.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.journal.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberVolumesTest {
    @TempDir
    Path data;

    @Test
    void oneFileSystemIsReportedOnce() throws IOException {
        Path journal = Files.createDirectory(data.resolve("journal"));
        assertThat(new MemberVolumes(new LocalDisk(), data, journal).space())
                .singleElement()
                .satisfies(diskSpace -> {
                    assertThat(diskSpace.directory()).isEqualTo("data");
                    assertThat(diskSpace.freeBytes()).isPositive();
                });
    }

    @Test
    void aJournalOnAnotherFileSystemIsReportedToo() throws IOException {
        Path other = Path.of("/proc");
        Assumptions.assumeTrue(Files.isDirectory(other), "no /proc here");
        assertThat(new MemberVolumes(new LocalDisk(), data, other).space())
                .extracting(DiskSpaceMonitor.DiskSpace::directory)
                .containsExactly("data", "journal");
    }
}
