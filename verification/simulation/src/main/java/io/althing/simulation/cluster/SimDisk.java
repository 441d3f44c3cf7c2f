package io.althing.simulation.cluster;

import io.althing.journal.disk.Disk;
import io.althing.journal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Simulates the disk of one machine. The disk survives restarts of the member's process, and each
/// process accesses it through a new [#mount].
///
/// Syncing a file makes only its content durable. Syncing a directory makes only its file names
/// durable. In a crash, a [CrashPolicy] selects which unsynced changes survive. Unsynced changes of
/// names survive in order up to some point, as in a journaling file system.
public final class SimDisk {
    /// A creation, deletion or renaming of a file.
    ///
    /// @param gone the old name in a renaming, otherwise null
    private record NameChange(
            Path directory,
            Path name,
            @Nullable SimFile simFile,
            @Nullable Path gone) {}

    private final SortedMap<Path, SimFile> names = new TreeMap<>();
    private final SortedMap<Path, SimFile> durableNames = new TreeMap<>();
    private final List<NameChange> pendingNames = new ArrayList<>();
    private final RandomGenerator random;
    private Mount mount = new Mount();
    private int operationsToPowerLoss = -1;
    private int syncsToPowerLoss = -1;
    private boolean losesPowerWhenCrowded;
    private boolean failsNextSync;
    private boolean isFull;
    private boolean isDamaged;

    /// The size of the disk; 0 if it has no limit.
    private long totalBytes;

    private long foreignBytes;

    /// The size of the member's store, which is kept in memory but counts as files on this disk.
    long storeBytes;

    public SimDisk(RandomGenerator random) {
        this.random = random;
    }

    /// Returns the disk for the next process; earlier mounts become unusable.
    public Disk mount() {
        mount = new Mount();
        return mount;
    }

    /// Schedules a power loss: the given number of disk operations still run, and the power fails
    /// at the next one.
    public void losePowerAfter(int operations) {
        operationsToPowerLoss = operations;
    }

    /// Schedules a power loss: the given number of file syncs still run, and the power fails just
    /// before the next one.
    public void losePowerAtSync(int syncs) {
        syncsToPowerLoss = syncs;
    }

    /// Schedules a power loss just before the next sync that covers several writes. A later write
    /// may then survive without an earlier one.
    public void losePowerAtCrowdedSync() {
        losesPowerWhenCrowded = true;
    }

    /// Makes the next sync of a file fail. The writes that this sync covers never become durable.
    public void failNextSync() {
        failsNextSync = true;
    }

    /// Sets whether writes fail for lack of space.
    public void full(boolean isFullNow) {
        isFull = isFullNow;
    }

    /// Gives the disk a size. Writes that exceed it fail.
    void limit(long bytes) {
        totalBytes = bytes;
    }

    boolean isLimited() {
        return totalBytes > 0;
    }

    /// Lets a foreign file take all space that is free now. The file stays for the rest of the run.
    public void fillWithForeignFile() {
        foreignBytes += freeBytes();
    }

    private long freeBytes() {
        long fileBytes = names.values().stream().mapToLong(SimFile::size).sum();
        return Math.max(0, totalBytes - foreignBytes - storeBytes - fileBytes);
    }

    /// Cancels all faults that have not happened yet.
    public void clearFaults() {
        operationsToPowerLoss = -1;
        syncsToPowerLoss = -1;
        losesPowerWhenCrowded = false;
        failsNextSync = false;
        isFull = false;
    }

    /// Returns whether a disk operation of the current process has failed. The process is then
    /// allowed to halt.
    public boolean hasFailed() {
        return mount.hasFailed;
    }

    /// Returns whether the disk was damaged in a way that a member must detect. The member is then
    /// allowed to stop or to refuse to start.
    public boolean isDamaged() {
        return isDamaged;
    }

    /// Simulates a crash. The policy selects which unsynced changes survive.
    public void crash(CrashPolicy policy) {
        clearFaults();
        if (policy == CrashPolicy.PROCESS) {
            mount = new Mount();
            return;
        }
        int kept = switch (policy) {
            case NONE, PROCESS -> 0;
            case ALL -> pendingNames.size();
            case PREFIX, SECTORS -> random.nextInt(pendingNames.size() + 1);
        };
        pendingNames.subList(0, kept).forEach(this::makeDurable);
        pendingNames.clear();
        names.clear();
        names.putAll(durableNames);
        names.values().forEach(simFile -> simFile.crash(policy, random));
        mount = new Mount();
    }

    /// Replaces the disk by an empty one.
    public void wipe() {
        load(new TreeMap<>());
        isDamaged = true;
    }

    /// Exchanges the disks of two machines that are down.
    public void swap(SimDisk other) {
        SortedMap<Path, SimFile> mine = new TreeMap<>(durableNames);
        SortedMap<Path, SimFile> its = new TreeMap<>(other.durableNames);
        load(its);
        other.load(mine);
    }

    /// Replaces the files of this disk by copies of those that are durable on another.
    void copyFrom(SimDisk other) {
        SortedMap<Path, SimFile> copies = new TreeMap<>(other.durableNames);
        copies.replaceAll((_, file) -> file.durableCopy());
        load(copies);
    }

    private void load(SortedMap<Path, SimFile> all) {
        names.clear();
        names.putAll(all);
        durableNames.clear();
        durableNames.putAll(all);
        pendingNames.clear();
        mount = new Mount();
    }

    /// Damages a random journal file, and returns whether it did so. The last synced write is
    /// spared, because it may be less than a second old; see [JournalEndFaults].
    public boolean damage(BiPredicate<SimFile, RandomGenerator> how) {
        List<SimFile> candidates = List.copyOf(segments().values());
        if (candidates.isEmpty()) {
            return false;
        }
        SimFile simFile = candidates.get(random.nextInt(candidates.size()));
        simFile.markProven(simFile.equals(candidates.getLast()));
        boolean isDone = how.test(simFile, random);
        isDamaged |= isDone;
        return isDone;
    }

    /// Deletes a journal file other than the newest; returns whether there was one.
    public boolean loseFile() {
        List<Path> files = List.copyOf(segments().keySet());
        if (files.size() < 2) {
            return false;
        }
        Path lost = files.get(random.nextInt(files.size() - 1));
        names.remove(lost);
        durableNames.remove(lost);
        isDamaged = true;
        return true;
    }

    /// Returns the files that the next process sees, by name. Changes of the map are not durable.
    SortedMap<Path, SimFile> files() {
        return names;
    }

    /// Returns a copy of [#files] that has only the files of the journal, the oldest first.
    SortedMap<Path, SimFile> segments() {
        SortedMap<Path, SimFile> segments = new TreeMap<>(names);
        segments.keySet().removeIf(name -> !name.toString().endsWith(".journal"));
        return segments;
    }

    /// Returns the name and a hash of the content of each file.
    List<String> fingerprints() {
        return names.entrySet().stream()
                .map(file ->
                        file.getKey() + " " + Arrays.hashCode(file.getValue().content()))
                .toList();
    }

    private void change(Path name, @Nullable SimFile simFile, @Nullable Path gone) {
        NameChange change = new NameChange(Objects.requireNonNullElse(name.getParent(), name), name, simFile, gone);
        apply(change, names);
        pendingNames.add(change);
    }

    private static void apply(NameChange change, SortedMap<Path, SimFile> on) {
        if (change.simFile == null) {
            on.remove(change.name);
        } else {
            on.put(change.name, change.simFile);
        }
        if (change.gone != null) {
            on.remove(change.gone);
        }
    }

    private void makeDurable(NameChange change) {
        apply(change, durableNames);
    }

    private final class Mount implements Disk {
        private boolean hasFailed;

        private void operation() {
            if (!mount.equals(this)) {
                throw new PowerLossError();
            }
            if (operationsToPowerLoss >= 0 && operationsToPowerLoss-- == 0) {
                throw new PowerLossError();
            }
        }

        @Override
        public Space space(Path path) {
            return isLimited() ? new Space(0, freeBytes(), totalBytes) : Space.UNKNOWN;
        }

        private void spend(long bytes) throws IOException {
            if (isFull || isLimited() && bytes > freeBytes()) {
                hasFailed = true;
                throw new IOException("no space left on device");
            }
        }

        private SimFile content(Path file) throws IOException {
            SimFile simFile = names.get(file);
            if (simFile == null) {
                throw new IOException("no such file: " + file);
            }
            return simFile;
        }

        @Override
        public DiskFile open(Path file, Open how) throws IOException {
            operation();
            if (how == Open.CREATE) {
                spend(0);
                if (names.containsKey(file)) {
                    throw new IOException("exists already: " + file);
                }
                change(file, new SimFile(), null);
            }
            return new File(content(file));
        }

        @Override
        public void createDirectories(Path directory) {
            operation();
        }

        @Override
        public boolean exists(Path path) {
            return names.keySet().stream().anyMatch(name -> name.startsWith(path));
        }

        @Override
        public List<String> list(Path directory) {
            return names.keySet().stream()
                    .filter(name -> directory.equals(name.getParent()))
                    .map(name -> name.getFileName().toString())
                    .sorted()
                    .toList();
        }

        @Override
        public void rename(Path from, Path to) throws IOException {
            operation();
            SimFile simFile = content(from);
            change(to, simFile, from);
        }

        @Override
        public void delete(Path file) throws IOException {
            operation();
            content(file);
            change(file, null, null);
        }

        @Override
        public void deleteTree(Path directory) {
            operation();
            List<Path> below = names.keySet().stream()
                    .filter(name -> name.startsWith(directory))
                    .toList();
            below.forEach(name -> change(name, null, null));
        }

        @Override
        public void syncDirectory(Path directory) {
            operation();
            for (NameChange change : List.copyOf(pendingNames)) {
                if (change.directory.equals(directory)) {
                    makeDurable(change);
                    pendingNames.remove(change);
                }
            }
        }

        @Override
        public AutoCloseable lock(Path file) {
            // No real lock is needed, because each simulated machine runs one process at a time.
            return () -> {};
        }

        private final class File implements DiskFile {
            private final SimFile simFile;

            File(SimFile simFile) {
                this.simFile = simFile;
            }

            @Override
            public long size() {
                return simFile.size();
            }

            @Override
            public int read(ByteBuffer into, long position) throws IOException {
                operation();
                if (!simFile.isReadable(position, into.remaining())) {
                    hasFailed = true;
                    throw new IOException("input/output error");
                }
                return simFile.read(into, position);
            }

            @Override
            public void write(ByteBuffer from, long position) throws IOException {
                operation();
                spend(position + from.remaining() - simFile.size());
                simFile.write(from, position);
            }

            @Override
            public void truncate(long sizeBytes) {
                operation();
                simFile.truncate(sizeBytes);
            }

            @Override
            public void sync() throws IOException {
                operation();
                boolean isCrowded = losesPowerWhenCrowded && simFile.isCrowded();
                if (isCrowded || syncsToPowerLoss >= 0 && syncsToPowerLoss-- == 0) {
                    throw new PowerLossError();
                }
                if (failsNextSync) {
                    failsNextSync = false;
                    hasFailed = true;
                    simFile.forgetPending();
                    throw new IOException("input/output error");
                }
                simFile.sync();
            }

            @Override
            public void close() {}
        }
    }
}
