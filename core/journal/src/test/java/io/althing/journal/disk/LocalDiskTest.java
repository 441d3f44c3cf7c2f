package io.althing.journal.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class LocalDiskTest {
    @TempDir
    Path folder;

    @Test
    void zeroOverwritesExactlyTheGivenRange() throws IOException {
        Path path = folder.resolve("file");
        byte[] expected = new byte[10_000];
        Arrays.fill(expected, (byte) 1);
        try (DiskFile file = new LocalDisk().open(path, Disk.Open.CREATE)) {
            file.write(ByteBuffer.wrap(expected), 0);
            // The range is not aligned to pages.
            file.zero(17, 9_000);
            Arrays.fill(expected, 17, 9_017, (byte) 0);
            assertThat(Files.readAllBytes(path)).isEqualTo(expected);
            file.zero(expected.length, 5_000);
            file.zero(20_000, 0);
            assertThat(Files.readAllBytes(path)).isEqualTo(Arrays.copyOf(expected, 15_000));
        }
    }

    @Test
    void allocateExtendsAFileOrSaysThatItCannot() throws IOException {
        Path path = Files.write(folder.resolve("file"), new byte[] {7});
        var disk = new LocalDisk();
        boolean isSupported = Files.getFileStore(folder).type().matches("ext4|xfs|tmpfs") && OS.LINUX.isCurrentOs();

        assertThat(disk.allocate(path, 1, 1 << 20)).isEqualTo(isSupported);

        assertThat(Files.readAllBytes(path)).isEqualTo(Arrays.copyOf(new byte[] {7}, isSupported ? 1 + (1 << 20) : 1));
        assertThat(disk.allocate(path, 0, -1)).isFalse();
        assertThat(disk.allocate(folder.resolve("missing"), 0, 1)).isFalse();
    }
}
