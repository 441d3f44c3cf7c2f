package io.althing.acceptance.hostile;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A new cgroup of version 1 or 2 with a memory limit and without swap. Close it after its processes
/// have ended.
record MemoryCgroup(Path folder) implements AutoCloseable {
    private static final Path MOUNT = Path.of("/sys/fs/cgroup");
    private static final boolean IS_VERSION_1 = Files.exists(MOUNT.resolve("memory/memory.limit_in_bytes"));

    static MemoryCgroup create(long limitMib) throws IOException {
        assumeTrue(Files.isWritable(IS_VERSION_1 ? MOUNT.resolve("memory") : MOUNT), "creating a cgroup needs root");
        Path folder = Files.createTempDirectory(parent(), "althing-test-");
        String bytes = Long.toString(limitMib << 20);
        Files.writeString(folder.resolve(IS_VERSION_1 ? "memory.limit_in_bytes" : "memory.max"), bytes);
        Path swap = folder.resolve(IS_VERSION_1 ? "memory.swappiness" : "memory.swap.max");
        if (Files.exists(swap)) {
            Files.writeString(swap, "0");
        }
        return new MemoryCgroup(folder);
    }

    /// In version 2, a cgroup with processes cannot limit its children, so an ancestor is used.
    private static Path parent() throws IOException {
        String own = valueAfter(Path.of("/proc/self/cgroup"), IS_VERSION_1 ? "\\d+:memory:/" : "0::/");
        if (IS_VERSION_1) {
            return MOUNT.resolve("memory").resolve(own);
        }
        Path parent = MOUNT.resolve(own);
        while (!Files.readString(parent.resolve("cgroup.subtree_control")).contains("memory")) {
            parent = parent.getParent();
        }
        return parent;
    }

    /// Returns a command that runs its arguments in this cgroup.
    List<String> wrapper() {
        return List.of(
                "sh",
                "-c",
                "echo $$ >\"$0\" && exec \"$@\"",
                folder.resolve("cgroup.procs").toString());
    }

    long kills() throws IOException {
        return Long.parseLong(
                valueAfter(folder.resolve(IS_VERSION_1 ? "memory.oom_control" : "memory.events"), "oom_kill "));
    }

    /// Returns the memory that the kernel cannot reclaim, because it belongs to no file.
    long anonymousMib() throws IOException {
        return Long.parseLong(valueAfter(folder.resolve("memory.stat"), IS_VERSION_1 ? "rss " : "anon ")) >> 20;
    }

    private static String valueAfter(Path file, String prefix) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> line.matches(prefix + ".*"))
                .findFirst()
                .orElseThrow()
                .replaceFirst(prefix, "");
    }

    @Override
    public void close() throws IOException {
        Files.delete(folder);
    }
}
