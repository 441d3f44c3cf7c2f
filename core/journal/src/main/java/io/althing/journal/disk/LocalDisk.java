package io.althing.journal.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The local file system. Files and directories are created readable by their owner only.
public final class LocalDisk implements Disk {
    private static final boolean IS_POSIX =
            FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
    private static final FileAttribute<?>[] FILE_RIGHTS = rights("rw-------");
    private static final FileAttribute<?>[] NO_RIGHTS = {};
    private static final FileAttribute<?>[] DIRECTORY_RIGHTS = rights("rwx------");

    private static FileAttribute<?>[] rights(String rights) {
        return IS_POSIX
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(rights))}
                : new FileAttribute<?>[0];
    }

    @Override
    public Space space(Path path) {
        Path existing = path.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() instanceof Path parent) {
            existing = parent;
        }
        try {
            long device = IS_POSIX ? (Long) Files.getAttribute(existing, "unix:dev") : 0;
            long totalBytes = existing.toFile().getTotalSpace();
            return totalBytes <= 0
                    ? new Space(device, Space.UNKNOWN.freeBytes(), Space.UNKNOWN.totalBytes())
                    : new Space(device, existing.toFile().getUsableSpace(), totalBytes);
        } catch (IOException _) {
            // The next read or write reports the error of the disk.
            return Space.UNKNOWN;
        }
    }

    @Override
    public DiskFile open(Path file, Open how) throws IOException {
        Set<? extends OpenOption> options = switch (how) {
            case CREATE -> Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
            case EXISTING -> Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
            case READ -> Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
        };
        rejectSymbolicLink(file);
        return new ChannelFile(FileChannel.open(file, options, how == Open.CREATE ? FILE_RIGHTS : NO_RIGHTS));
    }

    /// Rejects a file that is a symbolic link, because an attacker could use one to redirect writes
    /// to another file. A directory may be a link: operators use that to move it to another disk.
    private static void rejectSymbolicLink(Path file) throws IOException {
        if (Files.isSymbolicLink(file)) {
            throw new IOException(file + " is a symbolic link; replace it by the file itself");
        }
    }

    /// Rejects a directory that all users can write to, because any local user could replace this
    /// member's files there.
    private static void rejectWorldWritable(Path directory) throws IOException {
        if (IS_POSIX && Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_WRITE)) {
            throw new IOException(directory + " is writable by all users; run `chmod o-w " + directory
                    + "`, or use a directory that belongs to this member only");
        }
    }

    @Override
    public ByteBuffer map(Path file, int bytes) throws IOException {
        if (!exists(file) || Files.size(file) < bytes) {
            // Write the zeros now, so that a full disk fails here and not at the first write to the mapped memory.
            Files.deleteIfExists(file);
            try (DiskFile zeros = open(file, Open.CREATE)) {
                zeros.write(ByteBuffer.allocate(bytes), 0);
            }
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            return channel.map(FileChannel.MapMode.READ_WRITE, 0, bytes);
        }
    }

    @Override
    public boolean allocate(Path file, long position, long bytes) {
        return BlockAllocation.allocate(file, position, bytes);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            rejectWorldWritable(directory);
            return;
        }
        Files.createDirectories(directory, DIRECTORY_RIGHTS);
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null) {
            syncDirectory(parent);
        }
    }

    @Override
    public boolean exists(Path path) {
        return Files.exists(path);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void delete(Path file) throws IOException {
        Files.delete(file);
    }

    @Override
    public void deleteTree(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (var paths = Files.walk(directory)) {
            for (Path each : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        // On Linux, syncing a directory that was opened for reading makes its entries durable.
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public AutoCloseable lock(Path file) throws IOException {
        rejectSymbolicLink(file);
        FileChannel channel = FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS),
                FILE_RIGHTS);
        FileLock lock = null;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException e) {
            channel.close();
            throw new IOException("the lock " + file + " is held by this process already", e);
        }
        if (lock == null) {
            channel.close();
            throw new IOException("the lock " + file + " is held by another process");
        }
        return channel;
    }

    private record ChannelFile(FileChannel channel) implements DiskFile {
        private static final ByteBuffer ZERO_PAGE = ByteBuffer.allocateDirect(4 << 10);
        /// The maximum size of one read call. The JDK reads through a direct buffer of the
        /// requested size, and keeps that buffer for the life of the thread.
        private static final int READ_BYTES_MAX = 256 << 10;

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public int read(ByteBuffer into, long position) throws IOException {
            int total = 0;
            while (into.hasRemaining()) {
                int read = channel.read(
                        into.slice(into.position(), Math.min(into.remaining(), READ_BYTES_MAX)), position + total);
                if (read < 0) {
                    break;
                }
                into.position(into.position() + read);
                total += read;
            }
            return total;
        }

        @Override
        public void write(ByteBuffer from, long position) throws IOException {
            long at = position;
            while (from.hasRemaining()) {
                at += channel.write(from, at);
            }
        }

        /// Writes the zeros one page at a time. Linux caches the data of one large write as one
        /// unit, and a sync rewrites each whole unit that has a changed byte. When zeros were
        /// written 256 kB at a time, each later sync of a few bytes wrote 265 kB.
        @Override
        public void zero(long position, int length) throws IOException {
            long end = position + length;
            for (long at = position; at < end; at += ZERO_PAGE.capacity()) {
                ByteBuffer page = ZERO_PAGE.duplicate().clear();
                write(page.limit((int) Math.min(page.capacity(), end - at)), at);
            }
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            channel.truncate(sizeBytes);
        }

        @Override
        public void sync() throws IOException {
            channel.force(false);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
