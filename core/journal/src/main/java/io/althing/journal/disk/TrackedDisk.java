package io.althing.journal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Wraps a disk and remembers its open files and locks, so that [#abandon] can release them as the
/// end of the process would. The owners of the files cannot do that after a failed write, because
/// an orderly close writes to the files. Thread-safe.
public final class TrackedDisk implements Disk {
    private final Disk disk;
    private final Set<AutoCloseable> open = ConcurrentHashMap.newKeySet();

    public TrackedDisk(Disk disk) {
        this.disk = disk;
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
        DiskFile opened = disk.open(file, how);
        open.add(opened);
        return new TrackedFile(opened, open);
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
        return disk.map(file, bytes);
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

    private record TrackedFile(DiskFile file, Set<AutoCloseable> open) implements DiskFile {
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
            file.write(from, position);
        }

        @Override
        public void zero(long position, int length) throws IOException {
            file.zero(position, length);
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
            open.remove(file);
            file.close();
        }
    }
}
