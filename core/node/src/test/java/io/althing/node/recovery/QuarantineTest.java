package io.althing.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.journal.disk.Disk;
import io.althing.journal.disk.LocalDisk;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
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

    @Test
    void anInterruptedSetAsideStopsAStartAndIsFinishedByTheNextCall(@TempDir Path directory) throws Exception {
        for (int renames = 1; ; renames++) {
            Path root = Files.createDirectory(directory.resolve("data" + renames));
            Path journal = Files.createDirectory(directory.resolve("wal" + renames));
            Files.createDirectory(root.resolve("store"));
            Files.writeString(root.resolve("identity"), "version=6\njournal=" + journal + "\n");
            var disk = new LocalDisk();
            boolean isInterrupted = false;
            try {
                Quarantine.setAside(crashingAfter(disk, renames), root);
            } catch (IllegalStateException _) {
                isInterrupted = true;
                assertThatThrownBy(() -> Quarantine.check(disk, root)).hasMessageContaining("Repeat the command");
                Quarantine.setAside(disk, root);
            }

            Path kept = root.resolve("quarantine-1");
            assertThat(disk.list(root)).containsExactly("lock", "quarantine-1");
            assertThat(disk.list(kept)).containsExactly("identity", "store");
            assertThat(Quarantine.journalOf(disk, kept)).exists().isNotEqualTo(journal);
            if (!isInterrupted) {
                assertThat(renames).isGreaterThan(4);
                return;
            }
        }
    }

    private static Disk crashingAfter(Disk disk, int renames) {
        var left = new AtomicInteger(renames);
        InvocationHandler handler = (_, method, arguments) -> {
            Object result = method.invoke(disk, arguments);
            if (method.getName().equals("rename") && left.decrementAndGet() == 0) {
                throw new IllegalStateException("crash");
            }
            return result;
        };
        return (Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, handler);
    }
}
