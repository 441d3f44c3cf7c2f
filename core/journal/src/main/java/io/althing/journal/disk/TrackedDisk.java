package io.althing.journal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Wraps a disk and remembers its open files and locks. After a failed write, the member calls
/// [#abandon] to release them all without writing, as if its process had crashed. The normal way of
/// closing is not safe then, because it writes to the files.
///
/// A write that fails on a full disk is repeated after a [Reserve] has released space. Unlike a
/// sync, a write to a given position can be repeated safely. Thread-safe.
public final class TrackedDisk implements Disk {
    /// Space that is kept for the time when the disk is full.
    public interface Reserve {
        /// Releases space if less than `bytes` is free on the disk of `path`, and returns whether
        /// any space was released.
        boolean freeUp(Path path, long bytes);
    }

    private interface Writing<T> {
        T run() throws IOException;
    }

    private final Disk disk;
    private final Reserve reserve;
    private final Set<AutoCloseable> open = ConcurrentHashMap.newKeySet();

    public TrackedDisk(Disk disk, Reserve reserve) {
        this.disk = disk;
        this.reserve = reserve;
    }

    private <T> T withSpace(Path file, long bytes, Writing<T> writing) throws IOException {
        while (true) {
            try {
                return writing.run();
            } catch (IOException e) {
                if (!reserve.freeUp(file, bytes)) {
                    throw e;
                }
            }
        }
    }

    @Override
    public Space space(Path path) {
        return disk.space(path);
    }

    /// Closes all files and releases all locks, without any write or sync.
    public void abandon() {
        for (AutoCloseable each : open) {
            try {
                each.close();
            } catch (Exception _) {
                // The operating system releases a file even if closing it reports an error.
            }
        }
        open.clear();
    }

    @Override
    public DiskFile open(Path file, Open how) throws IOException {
        DiskFile opened = how == Open.CREATE ? withSpace(file, 0, () -> disk.open(file, how)) : disk.open(file, how);
        open.add(opened);
        return new TrackedFile(opened, file, this);
    }

    @Override
    public AutoCloseable lock(Path file) throws IOException {
        AutoCloseable lock = disk.lock(file);
        open.add(lock);
        return () -> {
            open.remove(lock);
            lock.close();
        };
    }

    @Override
    public ByteBuffer map(Path file, int bytes) throws IOException {
        return withSpace(file, bytes, () -> disk.map(file, bytes));
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        disk.createDirectories(directory);
    }

    @Override
    public boolean exists(Path path) {
        return disk.exists(path);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return disk.list(directory);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void delete(Path file) throws IOException {
        disk.delete(file);
    }

    @Override
    public void deleteTree(Path directory) throws IOException {
        disk.deleteTree(directory);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        disk.syncDirectory(directory);
    }

    private record TrackedFile(DiskFile file, Path path, TrackedDisk owner) implements DiskFile {
        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public int read(ByteBuffer into, long position) throws IOException {
            return file.read(into, position);
        }

        @Override
        public void write(ByteBuffer from, long position) throws IOException {
            int start = from.position();
            owner.withSpace(path, from.remaining(), () -> {
                file.write(from.position(start), position);
                return true;
            });
        }

        @Override
        public void zero(long position, int length) throws IOException {
            owner.withSpace(path, length, () -> {
                file.zero(position, length);
                return true;
            });
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            file.truncate(sizeBytes);
        }

        @Override
        public void sync() throws IOException {
            file.sync();
        }

        @Override
        public void close() throws IOException {
            owner.open.remove(file);
            file.close();
        }
    }
}
