package io.althing.architecture.docs;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.RunningProgram;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Real file systems of a small size, one for each member. They are mounted in the namespace of a
/// child process, which needs no root, and other processes reach them through `/proc`.
final class SmallDisks implements AutoCloseable {
    private static final String MOUNT = """
            for disk in "$1"/disk*; do mount -t tmpfs -o size="$2",mode=700 tmpfs "$disk"; done
            echo mounted
            exec sleep 3600
            """;

    private final int count;
    private final RunningProgram holder;
    private final Path root;

    SmallDisks(Path folder, int count, long sizeBytes) throws IOException {
        ChildProgram unshare = ChildProgram.of(ForeignPrograms.find("unshare"), "-Urm");
        assumeTrue(unshare.copy().arguments("true").run().exitCode() == 0, "this machine allows no user namespaces");
        for (int disk = 0; disk < count; disk++) {
            Files.createDirectories(folder.resolve("disk" + disk));
        }
        this.count = count;
        this.holder = unshare.arguments(List.of("sh", "-ec", MOUNT, "-", folder.toString(), Long.toString(sizeBytes)))
                .logTo(folder.resolve("mount.log"))
                .start()
                .awaitOutput("mounted");
        this.root = Path.of("/proc/" + holder.process().pid() + "/root" + folder);
    }

    Path dataDirectory(int disk) {
        return root.resolve("disk" + disk + "/data");
    }

    /// Writes a foreign file to each disk, until only `leftBytes` are free.
    void fill(long leftBytes) throws IOException {
        byte[] block = new byte[64 << 10];
        for (int disk = 0; disk < count; disk++) {
            Path file = Files.createTempFile(root.resolve("disk" + disk), "foreign", "");
            try (OutputStream out = Files.newOutputStream(file)) {
                while (leftBytes == 0 || file.toFile().getUsableSpace() > leftBytes) {
                    out.write(block);
                }
            } catch (IOException _) {
                // The disk is full.
            }
        }
    }

    @Override
    public void close() {
        holder.close();
    }
}
