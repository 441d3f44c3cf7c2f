package io.althing.node.recovery;

import io.althing.journal.JournalIdentity;
import io.althing.journal.disk.Disk;
import io.althing.journal.disk.DiskFile;
import io.althing.node.CorruptDataException;
import io.althing.node.MemberOptions;
import io.althing.node.MemberStartException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sets aside the damaged files of a data directory. The member may have lost votes and entries
/// that other members rely on, so it must not continue. Instead, the cluster adds a new member in
/// its place, which starts empty. The damaged files are kept in a `quarantine-N` subdirectory.
///
/// Such a directory also receives the intact files of a member whose log differs from the
/// cluster's, when an operator decides to give that member's version up.
public final class Quarantine {
    private static final String MARKER = "damaged";
    private static final String INTERRUPTED = "the replacement of its files was interrupted";
    private static final int MARKER_BYTES_MAX = 1 << 12;

    private static final System.Logger LOG = System.getLogger(Quarantine.class.getName());
    private static final String PREFIX = "quarantine-";

    /// How many directories with damaged files are kept. Each is a whole copy of the data, so a
    /// disk that keeps damaging files would otherwise fill up.
    private static final int DAMAGED_KEPT = 2;

    /// The marker's text during [#setAside]. The name of the quarantine directory follows it.
    private static final String SETTING_ASIDE = INTERRUPTED + ". Repeat the command that was moving them to ";

    /// The files besides the journal that belong to one member's history. The identity comes last,
    /// because a directory with an identity must be complete.
    private static final List<String> MEMBER_FILES = List.of(
            "store",
            JournalEndFile.NAME,
            PromiseFile.NAME,
            "skipped-commands",
            "applying",
            "history-samples",
            "identity");

    private Quarantine() {}

    /// Marks the data in a directory as unusable. Durable when this returns.
    ///
    /// @param reason one line
    public static void markDamaged(Disk disk, Path root, String reason) throws IOException {
        Path file = root.resolve(MARKER);
        if (disk.exists(file)) {
            return;
        }
        byte[] text = reason.getBytes(StandardCharsets.UTF_8);
        try (DiskFile out = disk.open(file, Disk.Open.CREATE)) {
            out.write(ByteBuffer.wrap(text, 0, Math.min(text.length, MARKER_BYTES_MAX)), 0);
            out.sync();
        }
        disk.syncDirectory(root);
    }

    static void check(Disk disk, Path root) throws MemberStartException, IOException {
        Path file = root.resolve(MARKER);
        if (disk.exists(file)) {
            String reason = DataDirectory.read(disk, file);
            String message = "data directory " + root + " must not be used: " + reason;
            // An interrupted replacement has lost nothing, and a repair would mix its two sets of files.
            throw reason.startsWith(INTERRUPTED)
                    ? new MemberStartException(message)
                    : new CorruptDataException(message);
        }
    }

    /// Moves the journal and the store to a quarantine directory, and gives the data directory the
    /// identity of a new member. After a crash at any point, this can simply be repeated: the old
    /// identity stays, marked as damaged, until the new one is written.
    ///
    /// @param successor the options of the new member, with the id under which the cluster has
    ///     added it
    /// @return the directory with the old files
    /// @throws MemberStartException if another process uses the data directory
    public static Path resetForNewMember(Disk disk, MemberOptions successor, RandomGenerator random)
            throws MemberStartException, IOException {
        Path root = successor.storage().directory();
        AutoCloseable lock = DataDirectory.lock(disk, root);
        try {
            markDamaged(disk, root, "its files are being moved to a quarantine directory");
            Path quarantine = nextQuarantine(disk, root);
            disk.createDirectories(quarantine);
            move(disk, root.resolve("store"), quarantine.resolve("store"));
            move(disk, root.resolve(JournalEndFile.NAME), quarantine.resolve(JournalEndFile.NAME));
            move(
                    disk,
                    successor.storage().journalDirectory(),
                    journalQuarantine(root, successor.storage().journalDirectory(), quarantine));
            syncJournalParent(disk, root, successor.storage().journalDirectory());
            disk.syncDirectory(quarantine);
            disk.syncDirectory(root);
            JournalIdentity fresh = new JournalIdentity(
                    successor.clusterId(), successor.self().value(), new UUID(random.nextLong(), random.nextLong()));
            DataDirectory.write(disk, root, successor.storage().journalDirectory(), fresh, successor.bootstrap());
            disk.rename(root.resolve(MARKER), quarantine.resolve(MARKER));
            disk.syncDirectory(quarantine);
            disk.syncDirectory(root);
            deleteOldDamagedFiles(disk, root, successor.storage().journalDirectory());
            return quarantine;
        } finally {
            DataDirectory.release(lock);
        }
    }

    /// Replaces the journal, the store and the identity, and moves the old ones to a quarantine
    /// directory. If this is interrupted, the file `damaged` says where all files are.
    ///
    /// @param journal the path of the old journal, to which the new one is moved
    /// @param replacement a directory inside the data directory that contains the new identity and
    ///     store
    /// @param newJournal the new journal, on the same disk as the old one
    /// @return the directory with the old files
    /// @throws IOException if a file operation fails. If the old journal cannot be moved, for
    ///     example because it is a mount point, the old files stay in use
    public static Path replaceFiles(Disk disk, Path root, Path journal, Path replacement, Path newJournal)
            throws MemberStartException, IOException {
        AutoCloseable lock = DataDirectory.lock(disk, root);
        try {
            if (!journal.equals(root.resolve("journal"))) {
                StoredIdentity storedIdentity = DataDirectory.storedIdentity(disk, replacement)
                        .orElseThrow(() -> new IOException("there is no identity file in " + replacement));
                DataDirectory.write(disk, replacement, journal, storedIdentity.identity(), storedIdentity.bootstrap());
            }
            Path quarantine = nextQuarantine(disk, root);
            Path journalQuarantine = journalQuarantine(root, journal, quarantine);
            disk.createDirectories(quarantine);
            Path marker = root.resolve(MARKER);
            String damage = disk.exists(marker) ? DataDirectory.read(disk, marker) : null;
            String note = INTERRUPTED + ". Old files: " + quarantine + " and " + journalQuarantine
                    + " (journal). New files: " + replacement + " and " + newJournal
                    + " (journal). To continue, move journal, store and identity of one set to their"
                    + " places, delete the file " + marker + " and start the member again";
            DataDirectory.replace(disk, marker, note.getBytes(StandardCharsets.UTF_8));
            moveJournal(disk, journal, journalQuarantine, marker, damage);
            disk.rename(newJournal, journal);
            syncJournalParent(disk, root, journal);
            for (String part : List.of("store", "identity", JournalEndFile.NAME)) {
                move(disk, root.resolve(part), quarantine.resolve(part));
                move(disk, replacement.resolve(part), root.resolve(part));
            }
            disk.syncDirectory(quarantine);
            disk.syncDirectory(root);
            disk.delete(marker);
            disk.syncDirectory(root);
            return quarantine;
        } finally {
            DataDirectory.release(lock);
        }
    }

    /// Fails if a member is running in the data directory.
    public static void checkStopped(Disk disk, Path root) throws MemberStartException {
        DataDirectory.release(DataDirectory.lock(disk, root));
    }

    /// Returns whether [#setAside] has anything to do.
    public static boolean hasFilesToSetAside(Disk disk, Path root) {
        return Stream.concat(MEMBER_FILES.stream(), Stream.of("journal", MARKER))
                .anyMatch(name -> disk.exists(root.resolve(name)));
    }

    /// Moves a member's history to a quarantine directory that is never deleted automatically. The
    /// data directory then counts as empty. After an interruption, no member starts in it until
    /// this method has been called again.
    ///
    /// @return the directory with the old files
    /// @throws IOException if a file operation fails. If the journal cannot be moved, for example
    ///     because it is a mount point, the old files stay in use
    public static Path setAside(Disk disk, Path root) throws MemberStartException, IOException {
        AutoCloseable lock = DataDirectory.lock(disk, root);
        try {
            Path marker = root.resolve(MARKER);
            String before = disk.exists(marker) ? DataDirectory.read(disk, marker) : null;
            Path quarantine = before != null && before.startsWith(SETTING_ASIDE)
                    ? root.resolve(before.substring(SETTING_ASIDE.length()))
                    : nextQuarantine(disk, root);
            Path journal = DataDirectory.recordedJournal(disk, root);
            DataDirectory.replace(
                    disk, marker, (SETTING_ASIDE + quarantine.getFileName()).getBytes(StandardCharsets.UTF_8));
            disk.createDirectories(quarantine);
            moveJournal(disk, journal, journalQuarantine(root, journal, quarantine), marker, before);
            syncJournalParent(disk, root, journal);
            for (String name : MEMBER_FILES) {
                move(disk, root.resolve(name), quarantine.resolve(name));
            }
            disk.syncDirectory(quarantine);
            disk.syncDirectory(root);
            disk.delete(marker);
            disk.syncDirectory(root);
            return quarantine;
        } finally {
            DataDirectory.release(lock);
        }
    }

    /// Moves the history in `from`, with its journal, into a data directory on the same disk that
    /// has none.
    public static void moveIn(Disk disk, Path from, Path root) throws MemberStartException, IOException {
        AutoCloseable lock = DataDirectory.lock(disk, root);
        try {
            move(disk, from.resolve("journal"), root.resolve("journal"));
            for (String name : MEMBER_FILES) {
                disk.syncDirectory(root);
                move(disk, from.resolve(name), root.resolve(name));
            }
            disk.syncDirectory(root);
        } finally {
            DataDirectory.release(lock);
        }
    }

    /// Returns where the journal of a data directory or of a quarantine directory is.
    public static Path journalOf(Disk disk, Path directory) throws IOException {
        Path absolute = directory.toAbsolutePath().normalize();
        if (disk.exists(absolute.resolve("journal"))) {
            return absolute.resolve("journal");
        }
        if (String.valueOf(absolute.getFileName()).startsWith(PREFIX) && absolute.getParent() instanceof Path root) {
            // A repair leaves the identity in the data directory.
            Path recorder = disk.exists(absolute.resolve("identity")) ? absolute : root;
            return journalQuarantine(root, DataDirectory.recordedJournal(disk, recorder), absolute);
        }
        return DataDirectory.recordedJournal(disk, absolute);
    }

    /// Moves a journal. If that fails, the marker gets its earlier text back, so that the member
    /// can start as before.
    ///
    /// @param earlier null if there was no marker
    private static void moveJournal(Disk disk, Path journal, Path target, Path marker, @Nullable String earlier)
            throws IOException {
        try {
            move(disk, journal, target);
        } catch (IOException e) {
            if (earlier == null) {
                disk.delete(marker);
            } else {
                DataDirectory.replace(disk, marker, earlier.getBytes(StandardCharsets.UTF_8));
            }
            throw new IOException("the journal cannot be moved to " + target + ": " + e.getMessage(), e);
        }
    }

    /// Returns where to move the old journal. A journal outside the data directory is probably on
    /// another disk, and so is renamed in place.
    private static Path journalQuarantine(Path root, Path journal, Path quarantine) {
        return journal.startsWith(root)
                ? quarantine.resolve("journal")
                : journal.resolveSibling(journal.getFileName() + "-" + quarantine.getFileName());
    }

    /// Syncs the journal's parent directory if it is outside the data directory.
    private static void syncJournalParent(Disk disk, Path root, Path journal) throws IOException {
        Path parent = journal.toAbsolutePath().getParent();
        if (parent != null && !journal.startsWith(root)) {
            disk.syncDirectory(parent);
        }
    }

    static Path nextQuarantine(Disk disk, Path root) throws IOException {
        List<Integer> numbers = quarantineNumbers(disk, root);
        return root.resolve(PREFIX + (numbers.isEmpty() ? 1 : numbers.getFirst() + 1));
    }

    /// Returns the numbers of the quarantine directories, the newest first.
    private static List<Integer> quarantineNumbers(Disk disk, Path root) throws IOException {
        return disk.list(root).stream()
                .filter(name -> name.matches(PREFIX + "[1-9][0-9]{0,8}"))
                .map(name -> Integer.valueOf(name.substring(PREFIX.length())))
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    /// Deletes the files of all but the latest repairs. The files that [#replaceFiles] has set
    /// aside have no marker, and are never deleted, because no other member may have their data.
    static void deleteOldDamagedFiles(Disk disk, Path root, Path journal) {
        try {
            List<Path> old = quarantineNumbers(disk, root).stream()
                    .map(number -> root.resolve(PREFIX + number))
                    .filter(each -> disk.exists(each.resolve(MARKER)))
                    .skip(DAMAGED_KEPT)
                    .toList();
            for (Path quarantine : old) {
                disk.deleteTree(journalQuarantine(root, journal, quarantine));
                disk.deleteTree(quarantine);
            }
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "event=quarantine_not_deleted directory={0} reason=\"{1}\"", root, e);
        }
    }

    private static void move(Disk disk, Path from, Path to) throws IOException {
        if (disk.exists(from)) {
            disk.rename(from, to);
        }
    }
}
