package io.althing.node.recovery;

import io.althing.journal.Journal;
import io.althing.journal.JournalIdentity;
import io.althing.journal.disk.Disk;
import io.althing.journal.disk.DiskFile;
import io.althing.node.BootstrapInfo;
import io.althing.node.CorruptDataException;
import io.althing.node.MemberOptions;
import io.althing.node.MemberStartException;
import io.althing.raft.membership.MemberId;
import io.althing.store.engine.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A member's data directory, which is locked while this object is in use. It contains:
///
/// - `lock`: held while a member uses the directory
/// - `identity`: the ids of cluster, member and directory, and how the member joined the cluster
/// - `reserved-id`: the id under which a directory without an identity waits to join
/// - `journal/`: the Raft log, unless it is configured to be elsewhere
/// - `journal-end`: see [JournalEndFile]
/// - `promises`: see [PromiseFile]
/// - `store/`: the engine's files
/// - `skipped-commands`, `applying`: see [SkippedCommands] and [ReplayTrail]
/// - `damaged`: exists if the data must no longer be used, and says why; see [Quarantine]
///
/// @param isNew whether this start has initialized the directory
public record DataDirectory(
        Path root, Path journal, JournalIdentity identity, BootstrapInfo bootstrap, boolean isNew, AutoCloseable lock) {
    /// The format of the directory and of everything in it, in the line `version=` of the identity.
    private static final int FORMAT = 6;

    private static final int IDENTITY_BYTES_MAX = 1 << 16;
    private static final String STARTED_BEFORE =
            "if the cluster's members have changed since, start with --initial-cluster-state existing";
    private static final String INITIAL_MEMBER = "seed=";
    private static final String CHECKSUM = "checksum";
    private static final String REPLACED_MEMBER = "in-place-of=";
    private static final String RESERVED_ID = "reserved-id";

    Path store() {
        return root.resolve("store");
    }

    /// Locks the directory for this member, and creates it if necessary.
    ///
    /// If the journal is outside the directory, the identity file records its path, and a start
    /// with another path is refused. A member that started without its journal would lose its vote
    /// and acknowledged entries.
    public static DataDirectory open(Disk disk, MemberOptions options, RandomGenerator random)
            throws MemberStartException {
        Path root = options.storage().directory();
        Path journal = options.storage().journalDirectory();
        AutoCloseable lock = lock(disk, root);
        try {
            Path file = root.resolve("identity");
            if (disk.exists(file)) {
                String text = read(disk, file);
                StoredIdentity found = parse(file, text);
                check(root, found.identity(), options.clusterId(), options.self());
                checkJournal(root, journal, text);
                Quarantine.check(disk, root);
                return new DataDirectory(root, journal, found.identity(), found.bootstrap(), false, lock);
            }
            checkIsUnused(disk, root, journal);
            JournalIdentity fresh = new JournalIdentity(
                    options.clusterId(), options.self().value(), new UUID(random.nextLong(), random.nextLong()));
            write(disk, root, journal, fresh, options.bootstrap());
            if (disk.exists(root.resolve(RESERVED_ID))) {
                disk.delete(root.resolve(RESERVED_ID));
                disk.syncDirectory(root);
            }
            return new DataDirectory(root, journal, fresh, options.bootstrap(), true, lock);
        } catch (IOException e) {
            release(lock);
            throw new MemberStartException("cannot use data directory " + root + ": " + FileErrors.explain(e), e);
        } catch (MemberStartException e) {
            release(lock);
            throw e;
        }
    }

    /// Returns the identity in a directory; empty if there is none.
    ///
    /// @throws MemberStartException if it cannot be read, or is missing beside data
    public static Optional<StoredIdentity> storedIdentity(Disk disk, Path root) throws MemberStartException {
        Path file = root.resolve("identity");
        try {
            if (disk.exists(file)) {
                return Optional.of(parse(file, read(disk, file)));
            }
            checkIsUnused(disk, root, root.resolve("journal"));
            return Optional.empty();
        } catch (IOException e) {
            throw new MemberStartException("cannot read " + file + ": " + FileErrors.explain(e), e);
        }
    }

    /// Returns the id of [#reserveId], or null if there is no valid one.
    public static @Nullable MemberId reservedId(Disk disk, Path root) throws IOException {
        String text = disk.exists(root.resolve(RESERVED_ID)) ? read(disk, root.resolve(RESERVED_ID)) : "";
        return text.matches("[1-9a-f][0-9a-f]{0,15}") ? new MemberId(Long.parseUnsignedLong(text, 16)) : null;
    }

    /// Stores the member id that an empty directory is going to have, until it gets an identity.
    public static void reserveId(Disk disk, Path root, MemberId id) throws IOException {
        disk.createDirectories(root);
        replace(disk, root.resolve(RESERVED_ID), hex(id.value()).getBytes(StandardCharsets.UTF_8));
    }

    /// Checks that a directory without an identity file has no data.
    private static void checkIsUnused(Disk disk, Path root, Path journal) throws IOException, MemberStartException {
        if (Journal.exists(disk, journal) || disk.exists(root.resolve("store"))) {
            Quarantine.check(disk, root);
            throw new CorruptDataException("data directory " + root + ", with its journal in " + journal
                    + ", holds data but no identity file");
        }
    }

    static AutoCloseable lock(Disk disk, Path root) throws MemberStartException {
        try {
            disk.createDirectories(root);
        } catch (IOException e) {
            throw new MemberStartException("cannot use data directory " + root + ": " + FileErrors.explain(e), e);
        }
        try {
            return disk.lock(root.resolve("lock"));
        } catch (IOException e) {
            throw new MemberStartException(
                    "cannot lock data directory " + root + ": " + FileErrors.explain(e)
                            + "; is another member running there?",
                    e);
        }
    }

    public static void release(AutoCloseable held) {
        try {
            held.close();
        } catch (Exception e) {
            throw new IllegalStateException("cannot release the lock of a data directory", e);
        }
    }

    private static void check(Path root, JournalIdentity found, long clusterId, MemberId self)
            throws MemberStartException {
        if (found.clusterId() != clusterId) {
            throw new MemberStartException("data directory " + root + " belongs to cluster " + hex(found.clusterId())
                    + ", not to cluster " + hex(clusterId)
                    + "; check --initial-cluster and --initial-cluster-token, or give another --data-dir; "
                    + STARTED_BEFORE);
        }
        if (found.memberId() != self.value()) {
            throw new MemberStartException("data directory " + root + " belongs to member " + hex(found.memberId())
                    + ", not to member " + self
                    + "; check --name and --initial-advertise-peer-urls, or give another --data-dir; "
                    + STARTED_BEFORE);
        }
    }

    /// Returns the absolute path of the journal, or an empty string if the journal is at its
    /// default place in the data directory.
    private static String elsewhere(Path root, Path journal) {
        return journal.equals(root.resolve("journal"))
                ? ""
                : journal.toAbsolutePath().normalize().toString();
    }

    /// Returns the path of the journal that the identity file names, or else the default path.
    static Path recordedJournal(Disk disk, Path root) throws IOException {
        Path file = root.resolve("identity");
        String text = disk.exists(file) ? read(disk, file) : "";
        return text.contains("\njournal=") ? root.resolve(value(text, "journal")) : root.resolve("journal");
    }

    private static void checkJournal(Path root, Path journal, String text) throws MemberStartException {
        String recorded = text.contains("\njournal=") ? value(text, "journal") : "";
        if (!recorded.equals(elsewhere(root, journal))) {
            String expected = recorded.isEmpty() ? root.resolve("journal").toString() : recorded;
            String flag = recorded.isEmpty() ? "leave out --wal-dir" : "give --wal-dir " + recorded;
            throw new MemberStartException("the journal of data directory " + root + " is in " + expected + ", not in "
                    + journal + "; " + flag + ", or, if the whole journal was moved, correct the line journal= in "
                    + root.resolve("identity"));
        }
    }

    /// Gives this directory a new random id. Use it if data may have been lost: other members that
    /// know the old id rely on that data, and will now refuse this member.
    public DataDirectory withNewDirectoryId(Disk disk, RandomGenerator random) throws MemberStartException {
        JournalIdentity fresh = new JournalIdentity(
                identity.clusterId(), identity.memberId(), new UUID(random.nextLong(), random.nextLong()));
        try {
            write(disk, root, journal, fresh, bootstrap);
        } catch (IOException e) {
            throw new MemberStartException(
                    "cannot write " + root.resolve("identity") + ": " + FileErrors.explain(e), e);
        }
        return new DataDirectory(root, journal, fresh, bootstrap, isNew, lock);
    }

    /// Writes the identity atomically.
    static void write(Disk disk, Path root, Path journal, JournalIdentity identity, BootstrapInfo bootstrapInfo)
            throws IOException {
        StringBuilder text = new StringBuilder("cluster=" + hex(identity.clusterId()) + "\nmember="
                + hex(identity.memberId()) + "\ndirectory=" + identity.directory() + "\nfounder="
                + bootstrapInfo.isInitialMember() + "\n");
        String elsewhere = elsewhere(root, journal);
        if (!elsewhere.isEmpty()) {
            text.append("journal=").append(elsewhere).append('\n');
        }
        if (bootstrapInfo.restoredState() != 0) {
            text.append("restored=").append(hex(bootstrapInfo.restoredState())).append('\n');
        }
        BootstrapInfo.ReplacedMember replaced = bootstrapInfo.replacedMember();
        if (replaced != null) {
            text.append(REPLACED_MEMBER)
                    .append(hex(replaced.clusterId()))
                    .append(' ')
                    .append(replaced.member())
                    .append('\n');
        }
        for (MemberOptions.InitialMember initialMember : bootstrapInfo.initialMembers()) {
            text.append(INITIAL_MEMBER)
                    .append(initialMember.id())
                    .append(' ')
                    .append(String.join(" ", initialMember.peerUrls()))
                    .append('\n');
        }
        // The checksum comes early, so that a truncated file still has it.
        String head = "version=" + FORMAT + "\n" + CHECKSUM + "=" + checksum(text.toString()) + "\n";
        replace(disk, root.resolve("identity"), (head + text).getBytes(StandardCharsets.UTF_8));
    }

    /// Returns the checksum of an identity file. It leaves out the path of the journal, because
    /// operators edit that line.
    private static String checksum(String text) {
        var crc = new CRC32C();
        text.lines()
                .filter(line -> !line.matches("(version|journal|" + CHECKSUM + ")=.*"))
                .forEach(line -> crc.update((line + "\n").getBytes(StandardCharsets.UTF_8)));
        return hex(crc.getValue());
    }

    /// Writes a file atomically and durably.
    static void replace(Disk disk, Path file, byte[] content) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".new");
        if (disk.exists(temporary)) {
            disk.delete(temporary);
        }
        try (DiskFile out = disk.open(temporary, Disk.Open.CREATE)) {
            out.write(ByteBuffer.wrap(content), 0);
            out.sync();
        }
        disk.rename(temporary, file);
        disk.syncDirectory(Objects.requireNonNull(file.getParent()));
    }

    static String read(Disk disk, Path file) throws IOException {
        try (DiskFile in = disk.open(file, Disk.Open.READ)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(in.size(), IDENTITY_BYTES_MAX));
            in.read(bytes, 0);
            return new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8);
        }
    }

    private static JournalIdentity identity(String text) {
        return new JournalIdentity(
                Long.parseUnsignedLong(value(text, "cluster"), 16),
                Long.parseUnsignedLong(value(text, "member"), 16),
                UUID.fromString(value(text, "directory")));
    }

    private static BootstrapInfo bootstrap(String text) {
        List<MemberOptions.InitialMember> initialMembers = new ArrayList<>();
        BootstrapInfo.ReplacedMember replacedMember = null;
        for (String line : text.split("\n", -1)) {
            if (line.startsWith(INITIAL_MEMBER)) {
                List<String> words =
                        List.of(line.substring(INITIAL_MEMBER.length()).split(" ", -1));
                initialMembers.add(new MemberOptions.InitialMember(
                        new MemberId(Long.parseUnsignedLong(words.getFirst(), 16)), words.subList(1, words.size())));
            } else if (line.startsWith(REPLACED_MEMBER)) {
                List<String> words =
                        List.of(line.substring(REPLACED_MEMBER.length()).split(" ", -1));
                replacedMember = new BootstrapInfo.ReplacedMember(
                        Long.parseUnsignedLong(words.getFirst(), 16),
                        new MemberId(Long.parseUnsignedLong(words.getLast(), 16)));
            }
        }
        long restored = text.contains("\nrestored=") ? Long.parseUnsignedLong(value(text, "restored"), 16) : 0;
        return new BootstrapInfo(value(text, "founder").equals("true"), initialMembers, replacedMember, restored);
    }

    /// Refuses a directory in another format. This is not reported as damage, so that the directory
    /// is neither repaired nor changed.
    private static void checkFormat(Path file, int format) throws MemberStartException {
        if (format != FORMAT) {
            throw new MemberStartException("data directory " + file.getParent() + " was written by "
                    + (format < FORMAT ? "an earlier" : "a later") + " build of Althing, in format " + format
                    + ", and this build reads format " + FORMAT
                    + " only; its data was not changed: start that build on it"
                    + (format < FORMAT
                            ? ", and copy the keys to a new cluster with ctl get --prefix '' -o json and ctl import"
                                    + " (docs/operate/upgrade.md)"
                            : ""));
        }
    }

    private static StoredIdentity parse(Path file, String text) throws MemberStartException {
        try {
            checkFormat(file, Integer.parseInt(value(text, "version")));
            // Version 1.0 writes no checksum.
            if (text.contains("\n" + CHECKSUM + "=") && !value(text, CHECKSUM).equals(checksum(text))) {
                throw new IllegalArgumentException("it does not match its checksum");
            }
            return new StoredIdentity(identity(text), bootstrap(text));
        } catch (IllegalArgumentException e) {
            throw new CorruptDataException("identity file " + file + " is damaged: " + e.getMessage(), e);
        }
    }

    private static String value(String text, String name) {
        for (String line : text.split("\n", -1)) {
            if (line.startsWith(name + "=")) {
                return line.substring(name.length() + 1).trim();
            }
        }
        throw new IllegalArgumentException("no " + name);
    }

    private static String hex(long id) {
        return Long.toHexString(id);
    }
}
