package io.althing.node.recovery;

import io.althing.journal.Journal;
import io.althing.journal.JournalEnd;
import io.althing.journal.JournalException;
import io.althing.journal.JournalRecovery;
import io.althing.journal.disk.Disk;
import io.althing.node.BootstrapInfo;
import io.althing.node.CorruptDataException;
import io.althing.node.MemberOptions;
import io.althing.node.MemberStartException;
import io.althing.node.environment.Environment;
import io.althing.node.membership.FeatureGate;
import io.althing.node.request.ClusterClock;
import io.althing.node.request.ClusterClock.LoggedTime;
import io.althing.raft.Raft;
import io.althing.raft.RaftOptions;
import io.althing.raft.RecoveredState;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.log.TermRun;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import io.althing.store.Store;
import io.althing.store.StoreLoader;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.engine.Engine;
import io.althing.store.engine.EngineDirectory;
import io.althing.store.engine.EngineFailure;
import io.althing.store.engine.ReadOnlyEngineException;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPool;
import io.althing.store.module.EntryTime;
import io.althing.store.module.StateMachineModules;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Opens the store and the journal when a member starts, and makes them consistent with each other.
/// [#check] refuses damaged files before anything is written.
public final class StartupRecovery {
    private static final int READ_BYTES_MAX = 8 << 20;

    /// The limit for the unapplied entries that are loaded into memory at a start, because all of
    /// them might not fit into the heap. The older ones are read from the journal again when they
    /// are applied.
    private static final long WINDOW_BYTES_MAX = 16 << 20;

    private StartupRecovery() {}

    /// Checks the store and the journal, and that they fit together. It changes no file.
    ///
    /// @return the checked journal; null if the directory has never had a journal, as far as the
    ///     files show. Only then may the store be missing
    /// @throws CorruptDataException if the member may have lost votes or entries
    public static @Nullable JournalRecovery check(
            Disk disk,
            EngineDirectory engines,
            StateMachineModules modules,
            DataDirectory directory,
            MemberOptions options)
            throws MemberStartException {
        try {
            boolean hasJournal = Journal.exists(disk, directory.journal());
            long appliedIndex = hasJournal || !engines.isEmpty() ? checkStore(engines, modules, directory, options) : 0;
            SkippedCommands.open(disk, directory.root(), appliedIndex);
            JournalEnd synced = JournalEndFile.read(disk, directory).end();
            if (hasJournal) {
                JournalRecovery journal = JournalRecovery.read(
                        disk,
                        directory.journal(),
                        directory.identity(),
                        options.storage().journal(),
                        synced);
                checkContinues(journal, appliedIndex, directory);
                return journal;
            }
            if (synced != null || !BootstrapInfo.isInitialIndex(appliedIndex)) {
                throw new CorruptDataException("the journal in " + directory.journal()
                        + " is gone, but the log had reached entry "
                        + Math.max(appliedIndex, synced == null ? 0 : synced.lastIndex()));
            }
            return null;
        } catch (JournalException e) {
            throw refusal(e);
        } catch (IOException e) {
            throw new MemberStartException("cannot read data directory " + directory.root() + ": " + e.getMessage(), e);
        }
    }

    /// Loads the store as far as that is possible without a write, and returns its applied index.
    private static long checkStore(
            EngineDirectory engines, StateMachineModules modules, DataDirectory directory, MemberOptions options)
            throws MemberStartException {
        try (Store store = openStore(engines::inspect, modules, directory, options)) {
            return store.applied().index();
        } catch (ReadOnlyEngineException _) {
            // The index has changed more pages since its checkpoint than fit into the heap, so it must write some.
            try (Engine engine = engines.inspect()) {
                return StoreLoader.appliedIndex(engine);
            }
        }
    }

    private static void checkContinues(JournalRecovery journal, long appliedIndex, DataDirectory directory)
            throws CorruptDataException {
        if (Math.max(appliedIndex, directory.bootstrap().initializedIndex()) < journal.startIndex()) {
            journal.close();
            throw new CorruptDataException("the store in " + directory.store() + " is damaged or was replaced: it has"
                    + " applied the log up to index " + appliedIndex + ", but the journal starts after "
                    + journal.startIndex());
        }
    }

    /// Opens the store for writing, after [#check].
    public static Store openStore(Environment environment, DataDirectory directory, MemberOptions options)
            throws MemberStartException {
        Store store = openStore(environment.engines()::open, environment.modules(), directory, options);
        store.onReadFailure(failure ->
                environment.fatalErrorHandler().halt("a read of the store failed: " + failure.getMessage(), failure));
        return store;
    }

    private static Store openStore(
            Supplier<Engine> opener, StateMachineModules modules, DataDirectory directory, MemberOptions options)
            throws MemberStartException {
        Engine unused = null;
        try {
            Engine engine = opener.get();
            unused = engine;
            // Check the feature level (the version of the stored format) first, because data of a newer version
            // would look damaged.
            if (FeatureGate.refusal(StoreLoader.featureLevel(engine), options) instanceof String refusal) {
                throw new MemberStartException(refusal);
            }
            Store store = Store.open(engine, modules, options.storage().store());
            unused = null;
            return store;
        } catch (IllegalArgumentException e) {
            throw new MemberStartException(
                    "the store in " + directory.store() + " cannot be opened: " + e.getMessage(), e);
        } catch (EngineFailure e) {
            if (e.isDamage()) {
                throw new CorruptDataException(
                        "the store in " + directory.store() + " is damaged: " + e.getMessage(), e);
            }
            throw e;
        } finally {
            if (unused != null) {
                unused.close();
            }
        }
    }

    /// Opens the journal for writing, or creates it on a member's first start.
    ///
    /// @param checked the result of [#check]
    public static Journal openJournal(
            Disk disk, DataDirectory directory, MemberOptions options, Store store, @Nullable JournalRecovery checked)
            throws MemberStartException {
        try {
            if (checked == null) {
                return Journal.create(
                        disk,
                        directory.journal(),
                        directory.identity(),
                        options.storage().journal(),
                        directory.bootstrap().start());
            }
            Journal journal = checked.open();
            reconcile(journal, store);
            return journal;
        } catch (JournalException e) {
            throw refusal(e);
        }
    }

    private static MemberStartException refusal(JournalException e) {
        String message = String.valueOf(e.getMessage());
        return e.isDamage() ? new CorruptDataException(message, e) : new MemberStartException(message, e);
    }

    /// Makes the journal consistent with the store. A crash during the installation of a snapshot
    /// can leave the store ahead of the journal, and the journal is then reset to the store's
    /// position.
    private static void reconcile(Journal journal, Store store) {
        AppliedPosition applied = store.applied();
        // Also reset a longer journal that has another term at the store's index, because its entries from there on
        // were never committed.
        if (applied.index() > journal.lastIndex()
                || TermRun.termAt(journal.start(), journal.terms(), applied.index()) != applied.term()) {
            journal.reset(new SnapshotMetadata(
                    new LogPosition(applied.term(), applied.index()), Configuration.decode(applied.configuration())));
        }
    }

    public static RecoveredState recovered(Journal journal, Store store, long committedIndex)
            throws MemberStartException {
        long appliedIndex = store.applied().index();
        var window = new ArrayDeque<LogEntry>();
        long windowBytes = 0;
        try {
            for (long next = appliedIndex + 1; next <= journal.lastIndex(); ) {
                List<LogEntry> read = journal.read(next, READ_BYTES_MAX);
                if (read.isEmpty()) {
                    throw new CorruptDataException(
                            "the journal lacks entry " + next + " although it reaches to " + journal.lastIndex());
                }
                for (LogEntry entry : read) {
                    // Drop old entries from memory only before adding a command, so that the last command always
                    // stays. A new leader continues the cluster's time from that command's timestamp.
                    while (entry.kind() == EntryKind.COMMAND && windowBytes > WINDOW_BYTES_MAX) {
                        windowBytes -= window.removeFirst().sizeBytes();
                    }
                    window.addLast(entry);
                    windowBytes += entry.sizeBytes();
                }
                next = read.getLast().index() + 1;
            }
        } catch (JournalException e) {
            throw refusal(e);
        }
        return new RecoveredState(
                journal.hardState(),
                journal.start(),
                journal.terms(),
                journal.lastIndex(),
                journal.configurations(),
                appliedIndex,
                Math.min(committedIndex, journal.lastIndex()),
                List.copyOf(window));
    }

    /// Returns the consensus state that continues from the recovered one.
    ///
    /// @param names returns the name of a member, for the log
    public static Raft raft(
            MemberOptions options,
            Environment environment,
            RecoveredState recovered,
            Function<MemberId, String> names) {
        MemoryPool memory = environment.condition().memory().get(HeapShare.ENTRIES);
        var created = new Raft(
                options.self(),
                RaftOptions.withTimes(
                                options.consensus().electionTimeout().toNanos(),
                                options.consensus().heartbeat().toNanos())
                        .withinMemory(memory.bytesMax()),
                environment.random(),
                recovered,
                environment.monotonicClock().nanoTime(),
                names);
        memory.measure(created::entryBytes);
        return created;
    }

    /// Returns a clock that continues from the last time in the log.
    public static ClusterClock clusterClock(
            MemberOptions options, Environment environment, Journal journal, Store store) {
        return new ClusterClock(
                options.self(), environment.wallClock(), environment.monotonicClock(), lastTime(journal, store));
    }

    /// Returns the cluster time of the last log entry that has a timestamp. The journal is searched
    /// before the store is asked, because only the entry itself says whether a jump of the cluster
    /// time is pending.
    private static LoggedTime lastTime(Journal journal, Store store) {
        AppliedPosition applied = store.applied();
        for (long index = journal.lastIndex();
                index > journal.start().position().index();
                index--) {
            LogEntry entry = fetch(journal, index, 1).getFirst();
            if (entry.kind() == EntryKind.COMMAND) {
                LoggedTime logged = LoggedTime.of(entry);
                return new LoggedTime(logged.term(), logged.time().atLeast(applied.timeMillis()));
            }
        }
        return new LoggedTime(applied.term(), EntryTime.of(applied.timeMillis()));
    }

    /// Reads entries for a peer or for apply; empty if they were compacted meanwhile. Damage found
    /// here stops the member.
    public static List<LogEntry> fetch(Journal journal, long fromIndex, int maxBytes) {
        try {
            return journal.read(fromIndex, maxBytes);
        } catch (JournalException e) {
            throw new IllegalStateException(String.valueOf(e.getMessage()), e);
        }
    }
}
