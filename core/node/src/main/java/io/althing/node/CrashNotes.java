package io.althing.node;

import io.althing.journal.disk.Disk;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/// Small buffers in which a thread notes what it is working on, so that the next start can find out
/// what has killed the process. Each buffer is a mapped file `working-NAME` in the data directory,
/// so a note needs no system call. A crash of the machine may lose it. Thread-safe.
public record CrashNotes(Disk disk, Path directory) {
    public boolean exists(String name) throws IOException {
        return disk.exists(file(name));
    }

    /// Returns a buffer with the content that it had when the last run ended; zeros if it is new.
    public ByteBuffer open(String name, int bytes) throws IOException {
        return disk.map(file(name), bytes);
    }

    private Path file(String name) {
        return directory.resolve("working-" + URLEncoder.encode(name, StandardCharsets.UTF_8));
    }
}
