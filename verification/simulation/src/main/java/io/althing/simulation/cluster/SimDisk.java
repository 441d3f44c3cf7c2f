package io.althing.simulation.cluster;

import io.althing.journal.disk.Disk;
import io.althing.journal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The disk of one machine. It outlasts the member's process; each process uses a [#mount] of its
/// own.
///
/// The sync of a file makes its content durable, the sync of a directory its names, and neither
/// does the other. After a crash a [CrashPolicy] selects what else survives. Of the names that were
/// not synced a prefix survives, as in the journal of a file system.
public final class SimDisk {
    /// @param gone a name that disappears with the change, as in a rename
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

    public SimDisk(RandomGenerator random) {
        this.random = random;
    }

    /// Returns the disk for the next process; earlier mounts become unusable.
    public Disk mount() {
        mount = new Mount();
        return mount;
    }

    /// Loses power at the given operation from now.
    public void losePowerAfter(int operations) {
        operationsToPowerLoss = operations;
    }

    /// Loses power instead of the given sync from now.
    public void losePowerAtSync(int syncs) {
        syncsToPowerLoss = syncs;
    }

    /// Loses power instead of the next sync that covers several writes: the second write may
    /// survive without the first.
    public void losePowerAtCrowdedSync() {
        losesPowerWhenCrowded = true;
    }

    /// The next sync of a file fails, and what it should have made durable is lost.
    public void failNextSync() {
        failsNextSync = true;
    }

    /// Sets whether writes fail for lack of space.
    public void full(boolean isFullNow) {
        isFull = isFullNow;
    }

    /// Cancels all faults that have not happened yet.
    public void clearFaults() {
        operationsToPowerLoss = -1;
        syncsToPowerLoss = -1;
        losesPowerWhenCrowded = false;
        failsNextSync = false;
        isFull = false;
    }

    /// Whether an operation on this disk has failed, so that the process may end itself.
    public boolean hasFailed() {
        return mount.hasFailed;
    }

    /// Whether the disk was damaged in a way that a member must notice, so that it may end itself.
    public boolean isDamaged() {
        return isDamaged;
    }

    /// Drops what the policy does not keep.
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
        names.clear();
        durableNames.clear();
        pendingNames.clear();
        isDamaged = true;
        mount = new Mount();
    }

    /// Exchanges the disks of two machines that are down.
    public void swap(SimDisk other) {
        SortedMap<Path, SimFile> mine = new TreeMap<>(durableNames);
        SortedMap<Path, SimFile> its = new TreeMap<>(other.durableNames);
        load(its);
        other.load(mine);
    }

    private void load(SortedMap<Path, SimFile> all) {
        names.clear();
        names.putAll(all);
        durableNames.clear();
        durableNames.putAll(all);
        pendingNames.clear();
        mount = new Mount();
    }

    /// Damages a journal file well before its end: nothing can prove the last write. Returns
    /// whether there was such a file.
    public boolean damage(BiPredicate<SimFile, RandomGenerator> how) {
        List<SimFile> candidates = names.entrySet().stream()
                .filter(entry -> entry.getKey().toString().endsWith(".journal"))
                .map(Map.Entry::getValue)
                .toList();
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
        List<Path> files = names.keySet().stream()
                .filter(name -> name.toString().endsWith(".journal"))
                .toList();
        if (files.size() < 2) {
            return false;
        }
        Path lost = files.get(random.nextInt(files.size() - 1));
        names.remove(lost);
        durableNames.remove(lost);
        isDamaged = true;
        return true;
    }

    private void change(Path name, @Nullable SimFile simFile, @Nullable Path gone) {
        NameChange change = new NameChange(parent(name), name, simFile, gone);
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

    private static Path parent(Path name) {
        Path parent = name.getParent();
        return parent == null ? name : parent;
    }

    private void makeDurable(NameChange change) {
        apply(change, durableNames);
    }

    private final class Mount implements Disk {
        private boolean hasFailed;

        private void operation() {
            if (!isCurrent()) {
                throw new PowerLossError();
            }
            if (operationsToPowerLoss >= 0 && operationsToPowerLoss-- == 0) {
                throw new PowerLossError();
            }
        }

        private void spend() throws IOException {
            if (isFull) {
                hasFailed = true;
                throw new IOException("no space left on device");
            }
        }

        private boolean isCurrent() {
            return mount.equals(this);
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
                spend();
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
            // Each machine runs one process at a time.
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
                spend();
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
