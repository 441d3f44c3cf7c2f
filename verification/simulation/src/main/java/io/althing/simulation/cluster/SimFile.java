package io.althing.simulation.cluster;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/// Simulates one file. It keeps two versions of the content: the one that the process reads, and
/// the one that is durable on the disk.
public final class SimFile {
    static final int SECTOR_BYTES = 512;

    /// A write or truncation that has not been synced.
    ///
    /// @param zeros the number of zeros to write instead of `bytes`, for preallocated space
    /// @param truncatedTo the new size of the file, or -1 if this is a write
    private record Pending(int position, byte[] bytes, int zeros, long truncatedTo) {
        int end() {
            return position + bytes.length + zeros;
        }
    }

    /// A growable byte array. Space at the end that was never written reads as zeros and uses no
    /// memory.
    private static final class Image {
        private byte[] bytes = {};
        private int size;

        void apply(Pending change) {
            if (change.truncatedTo >= 0) {
                truncate((int) change.truncatedTo);
                return;
            }
            if (change.bytes.length > 0) {
                ensureCapacity(change.end());
                System.arraycopy(change.bytes, 0, bytes, change.position, change.bytes.length);
            } else if (change.position < bytes.length) {
                Arrays.fill(bytes, change.position, Math.min(change.end(), bytes.length), (byte) 0);
            }
            size = Math.max(size, change.end());
        }

        private void ensureCapacity(int needed) {
            if (needed > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(needed, bytes.length * 2));
            }
        }

        private void truncate(int newSize) {
            if (newSize < size) {
                if (newSize < bytes.length) {
                    Arrays.fill(bytes, newSize, bytes.length, (byte) 0);
                }
                size = newSize;
            }
        }

        void read(ByteBuffer into, int position, int length) {
            int there = Math.clamp(bytes.length - position, 0, length);
            into.put(bytes, there == 0 ? 0 : position, there);
            for (int left = length - there; left > 0; left--) {
                into.put((byte) 0);
            }
        }

        Image copy() {
            Image copy = new Image();
            copy.bytes = bytes.clone();
            copy.size = size;
            return copy;
        }
    }

    private static final byte[] NONE = {};

    private Image seen = new Image();
    private Image durable = new Image();
    private final List<Pending> pending = new ArrayList<>();
    private int provenBytes;

    /// The lowest position of the data that the last sync made durable.
    private int lastSyncFrom;

    private final TreeSet<Integer> unreadable = new TreeSet<>();

    /// Returns an independent file with the durable content of this one.
    SimFile durableCopy() {
        var copy = new SimFile();
        copy.durable = durable.copy();
        copy.seen = durable.copy();
        return copy;
    }

    int size() {
        return seen.size;
    }

    int read(ByteBuffer into, long position) {
        int length = (int) Math.min(into.remaining(), seen.size - position);
        if (length <= 0) {
            return 0;
        }
        seen.read(into, (int) position, length);
        return length;
    }

    void write(ByteBuffer from, long position) {
        unreadable
                .subSet((int) (position / SECTOR_BYTES), (int) ((position + from.remaining()) / SECTOR_BYTES) + 1)
                .clear();
        byte[] bytes = new byte[from.remaining()];
        from.get(bytes);
        make(
                isZero(bytes)
                        ? new Pending((int) position, NONE, bytes.length, -1)
                        : new Pending((int) position, bytes, 0, -1));
    }

    private static boolean isZero(byte[] bytes) {
        return Arrays.equals(bytes, new byte[bytes.length]);
    }

    private void make(Pending change) {
        seen.apply(change);
        pending.add(change);
    }

    void truncate(long sizeBytes) {
        make(new Pending(0, NONE, 0, sizeBytes));
    }

    void sync() {
        pending.stream()
                .filter(change -> change.bytes.length > 0)
                .mapToInt(Pending::position)
                .min()
                .ifPresent(position -> lastSyncFrom = position);
        pending.forEach(durable::apply);
        pending.clear();
    }

    /// Returns whether the file has durable content and more than one unsynced write of data.
    boolean isCrowded() {
        return durable.size > 0
                && pending.stream().filter(change -> change.bytes.length > 0).count() > 1;
    }

    /// Simulates a failed sync. The unsynced writes never become durable, although reads still
    /// return them, as on ext4, XFS and Btrfs.
    void forgetPending() {
        pending.clear();
    }

    /// Simulates a crash. The durable content survives, and the policy selects which unsynced
    /// writes survive too.
    void crash(CrashPolicy policy, RandomGenerator random) {
        switch (policy) {
            case NONE, PROCESS -> {}
            case ALL -> pending.forEach(durable::apply);
            case PREFIX ->
                pending.subList(0, random.nextInt(pending.size() + 1)).forEach(durable::apply);
            case SECTORS -> pending.forEach(change -> keepSectors(change, random));
        }
        pending.clear();
        seen = durable.copy();
    }

    private void keepSectors(Pending change, RandomGenerator random) {
        if (change.bytes.length == 0) {
            if (random.nextBoolean()) {
                durable.apply(change);
            }
            return;
        }
        int at = 0;
        while (at < change.bytes.length) {
            int position = change.position + at;
            int length = Math.min(change.bytes.length - at, SECTOR_BYTES - position % SECTOR_BYTES);
            if (random.nextBoolean()) {
                durable.apply(new Pending(position, Arrays.copyOfRange(change.bytes, at, at + length), 0, -1));
            }
            at += length;
        }
    }

    /// Computes the position up to which recovery must detect damage. In the newest journal file
    /// this excludes the last synced write, because no later batch proves that this write was
    /// complete.
    void markProven(boolean isNewest) {
        int last = durable.bytes.length;
        while (last > 0 && durable.bytes[last - 1] == 0) {
            last--;
        }
        provenBytes = isNewest ? Math.min(last, lastSyncFrom) : last;
    }

    /// The bytes from `from` to `to` that the last sync of a file has made durable.
    record LastSync(int from, int to) {}

    LastSync lastSync() {
        markProven(false);
        return new LastSync(lastSyncFrom, provenBytes);
    }

    byte[] content() {
        return Arrays.copyOf(seen.bytes, seen.size);
    }

    private boolean isDamageable() {
        return provenBytes >= 4 * SECTOR_BYTES && pending.isEmpty();
    }

    /// Flips one bit, on the disk and in the cache.
    public static boolean flipBit(SimFile simFile, RandomGenerator random) {
        if (!simFile.isDamageable()) {
            return false;
        }
        simFile.durable.bytes[random.nextInt(simFile.provenBytes)] ^= (byte) (1 << random.nextInt(8));
        simFile.seen = simFile.durable.copy();
        return true;
    }

    /// Makes one sector unreadable until it is written again.
    public static boolean loseSector(SimFile simFile, RandomGenerator random) {
        if (!simFile.isDamageable()) {
            return false;
        }
        simFile.unreadable.add(random.nextInt(simFile.provenBytes / SECTOR_BYTES));
        return true;
    }

    /// Writes one sector to the place of another.
    public static boolean misdirect(SimFile simFile, RandomGenerator random) {
        if (!simFile.isDamageable()) {
            return false;
        }
        int sectors = simFile.provenBytes / SECTOR_BYTES;
        int from = random.nextInt(sectors);
        int to = (from + 1 + random.nextInt(sectors - 1)) % sectors;
        byte[] bytes = simFile.durable.bytes;
        System.arraycopy(bytes, from * SECTOR_BYTES, bytes, to * SECTOR_BYTES, SECTOR_BYTES);
        Arrays.fill(bytes, from * SECTOR_BYTES, (from + 1) * SECTOR_BYTES, (byte) 0);
        simFile.seen = simFile.durable.copy();
        return true;
    }

    boolean isReadable(long position, int length) {
        return unreadable
                .subSet((int) (position / SECTOR_BYTES), (int) ((position + length - 1) / SECTOR_BYTES) + 1)
                .isEmpty();
    }
}
