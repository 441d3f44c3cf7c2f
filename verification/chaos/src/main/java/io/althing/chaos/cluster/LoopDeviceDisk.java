package io.althing.chaos.cluster;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// A member's disk that can lose power, become full, and fail to sync. It is an ext4 file system on
/// a loop device, whose image file is in a tmpfs of limited size. When the tmpfs is full, writes to
/// the page cache still succeed, but syncs fail.
public final class LoopDeviceDisk implements AutoCloseable {
    private static final long IMAGE_BYTES = 512L << 20;
    private static final long MEMORY_BYTES = 560L << 20;
    private static final int FILL_BYTES = 1 << 20;

    private final Path memory;
    private final Path mount;
    private boolean isMounted;
    private boolean isClosed;

    /// Creates and mounts an empty file system. This needs root.
    ///
    /// @param memory the folder on which the tmpfs with the image file is mounted
    /// @param mount the mount point of the new file system
    public LoopDeviceDisk(Path memory, Path mount) throws IOException {
        this.memory = Files.createDirectories(memory);
        this.mount = Files.createDirectories(mount);
        HostTools.run("mount", "-t", "tmpfs", "-o", "size=" + MEMORY_BYTES, "tmpfs", memory.toString());
        try {
            try (RandomAccessFile image = new RandomAccessFile(image().toFile(), "rw")) {
                image.setLength(IMAGE_BYTES);
            }
            HostTools.run("mkfs.ext4", "-q", "-m", "0", image().toString());
            mount();
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /// Returns the reason why this machine cannot use such disks, or an empty string if it can.
    public static String unavailableReason(Path root) {
        if (!System.getProperty("user.name", "").equals("root")) {
            return "needs root to mount disks";
        }
        try (LoopDeviceDisk trial = new LoopDeviceDisk(root.resolve("trial.memory"), root.resolve("trial"))) {
            Files.writeString(trial.mount.resolve("trial"), "");
            FileSystemShutdown.shutdown(trial.mount);
            return "";
        } catch (IOException e) {
            return "needs ext4 on a loop device, which failed: " + e.getMessage();
        }
    }

    private Path image() {
        return memory.resolve("image");
    }

    /// Returns the member's data directory. It is a subfolder, because the root of the file system
    /// contains `lost+found`.
    Path directory() {
        return mount.resolve("data");
    }

    private void mount() throws IOException {
        HostTools.run("mount", "-o", "loop", image().toString(), mount.toString());
        isMounted = true;
    }

    /// Discards all data that was not synced. The caller must then kill the process that uses the
    /// disk.
    public void losePower() throws IOException {
        FileSystemShutdown.shutdown(mount);
    }

    /// Mounts the disk again after a power loss or an error. No process may be using the disk.
    public synchronized void remount() throws IOException {
        if (isClosed) {
            throw new IOException("the disk is closed: " + mount);
        }
        unmount();
        mount();
    }

    private void unmount() throws IOException {
        if (isMounted) {
            HostTools.run("umount", mount.toString());
            isMounted = false;
        }
    }

    /// Fills the file system.
    public void fill() throws IOException {
        fill(mount.resolve("balloon"));
    }

    public void freeSpace() throws IOException {
        Files.deleteIfExists(mount.resolve("balloon"));
    }

    /// Fills the tmpfs that holds the image file, so that syncs fail.
    public void failSyncs() throws IOException {
        fill(memory.resolve("balloon"));
    }

    public void restoreSyncs() throws IOException {
        Files.deleteIfExists(memory.resolve("balloon"));
    }

    private static void fill(Path balloon) throws IOException {
        try (FileChannel out = FileChannel.open(balloon, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            ByteBuffer zeros = ByteBuffer.allocate(FILL_BYTES);
            while (true) {
                out.write(zeros.clear());
            }
        } catch (IOException full) {
            if (!Files.exists(balloon)) {
                throw full;
            }
        }
    }

    /// Unmounts the disk and deletes its folders. It continues after errors, to leave as little as
    /// possible behind.
    @Override
    public synchronized void close() {
        isClosed = true;
        try {
            restoreSyncs();
            unmount();
        } catch (IOException e) {
            unmountLazily(mount);
        }
        unmountLazily(memory);
        for (Path folder : new Path[] {mount, memory}) {
            try {
                Files.deleteIfExists(folder);
            } catch (IOException e) {
                System.getLogger(LoopDeviceDisk.class.getName())
                        .log(System.Logger.Level.WARNING, "cannot delete " + folder, e);
            }
        }
    }

    /// Unmounts even if a process still uses the disk.
    private static void unmountLazily(Path where) {
        try {
            HostTools.run("umount", "--lazy", where.toString());
        } catch (IOException e) {
            System.getLogger(LoopDeviceDisk.class.getName())
                    .log(System.Logger.Level.WARNING, "cannot unmount " + where + "; try umount --lazy", e);
        }
    }
}
