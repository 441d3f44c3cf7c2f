package io.althing.agent.node;

import io.althing.agent.node.runtime.PodFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;

/// The data directory of a node, locked so that only one agent uses it. Only its owner can list the
/// directory, because volumes contain Secrets.
record NodeDirectory(Path path, String id, FileChannel lock) implements AutoCloseable {
    static NodeDirectory open(Path given, boolean hasContainers) throws IOException {
        Path path = Files.createDirectories(given).toRealPath();
        Path idFile = path.resolve("node-id");
        if (!Files.exists(idFile) && Files.exists(path.resolve("pods"))) {
            throw new IOException(
                    path + " contains a folder named pods that no agent has created: choose another --data-dir");
        }
        // One runtime cannot stop what the other has left running, and their volumes have different permissions.
        if (Files.exists(path.resolve(hasContainers ? "processes" : "containers"))) {
            throw new IOException(path + " belongs to an agent " + (hasContainers ? "without" : "with")
                    + " --containers: start the agent as before, or choose another --data-dir");
        }
        FileChannel lock = FileChannel.open(path.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (!isLocked(lock)) {
                throw new IOException("another agent uses " + path + ": choose another --data-dir");
            }
            // If the agent is root, let other users pass through this directory: pods can run as those users, and
            // must reach their own directories.
            PodFiles.setMode(path, PodFiles.ownerOf(path) == 0 && !hasContainers ? "rwx--x--x" : "rwx------");
            if (!Files.exists(idFile)) {
                PodFiles.replace(idFile, UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8));
            }
            return new NodeDirectory(path, Files.readString(idFile).strip(), lock);
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    private static boolean isLocked(FileChannel lock) throws IOException {
        try {
            return lock.tryLock() != null;
        } catch (OverlappingFileLockException _) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
