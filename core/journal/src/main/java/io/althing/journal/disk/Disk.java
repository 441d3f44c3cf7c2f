package io.althing.journal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/// The file system operations that durable state needs. Creations, renames and deletions are
/// durable only after [#syncDirectory] of their directory.
public interface Disk {
    /// How to open a file.
    enum Open {
        /// Creates the file, which must not exist yet.
        CREATE,
        /// Opens an existing file for reading and writing.
        EXISTING,
        /// Opens an existing file for reading only.
        READ
    }

    /// The space of one file system.
    ///
    /// @param device a number that is equal for directories on the same file system
    /// @param freeBytes the space that this process may still use
    record Space(long device, long freeBytes, long totalBytes) {
        /// Stands for a file system that does not report its size. It counts as 10 GiB, and is
        /// never full.
        public static final Space UNKNOWN = new Space(0, Long.MAX_VALUE / 4, 10L << 30);
    }

    /// Returns the space of the file system that holds a path. The path need not exist yet.
    default Space space(Path path) {
        return Space.UNKNOWN;
    }

    DiskFile open(Path file, Open how) throws IOException;

    /// Maps a small file into memory, and creates it filled with zeros if needed. Changes of the
    /// buffer need no system call. They survive a crash of the process, but not necessarily a crash
    /// of the machine. The default implementation returns a plain buffer that is not saved at all.
    default ByteBuffer map(Path file, int bytes) throws IOException {
        return ByteBuffer.allocate(bytes);
    }

    /// Creates the directory and its parents, readable by the owner only; durable when this
    /// returns. Does nothing if it exists.
    void createDirectories(Path directory) throws IOException;

    boolean exists(Path path);

    /// Returns the names in a directory, sorted.
    List<String> list(Path directory) throws IOException;

    /// Renames a file. Replaces `to` if it exists.
    void rename(Path from, Path to) throws IOException;

    void delete(Path file) throws IOException;

    /// Deletes a directory with its content, if it exists.
    void deleteTree(Path directory) throws IOException;

    void syncDirectory(Path directory) throws IOException;

    /// Takes an exclusive lock, held until the returned handle is closed or the process ends.
    ///
    /// @throws IOException if another process or handle holds it; the message says so
    AutoCloseable lock(Path file) throws IOException;

    /// Gives an existing file blocks of the disk for a range, without writing them, and extends the
    /// file if necessary. Returns false if that fails or is not supported.
    default boolean allocate(Path file, long position, long bytes) {
        return false;
    }
}
