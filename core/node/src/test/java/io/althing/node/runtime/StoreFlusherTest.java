package io.althing.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.journal.Journal;
import io.althing.journal.JournalException;
import io.althing.journal.JournalIdentity;
import io.althing.journal.JournalOptions;
import io.althing.journal.disk.Disk;
import io.althing.journal.disk.LocalDisk;
import io.althing.node.BootstrapInfo;
import io.althing.node.MemberOptions;
import io.althing.node.StorageQuota;
import io.althing.node.condition.MemberCondition;
import io.althing.node.environment.Environment;
import io.althing.node.environment.SerialScheduler;
import io.althing.node.metrics.NodeMetrics;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import io.althing.store.Store;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.index.StoreOptions;
import io.althing.store.module.StateMachineModules;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreFlusherTest {
    private static final MemberId SELF = new MemberId(1);
    private static final int SEGMENT_BYTES = 1 << 20;
    private static final int ENTRY_BYTES = 64 << 10;
    private static final long KEPT_BYTES_MAX = 4 << 20;
    private static final long FLUSH_ENTRIES = 8;

    @TempDir
    Path root;

    private final VirtualEnvironment virtualEnvironment = new VirtualEnvironment(1);
    private final MemoryDirectory engines = new MemoryDirectory();
    private final Store store = Store.open(engines.open());

    /// Returns the local disk, with a size whose budget keeps [#KEPT_BYTES_MAX] of the journal.
    private static Disk smallDisk() {
        var space = new Disk.Space(0, 20 * KEPT_BYTES_MAX, 20 * KEPT_BYTES_MAX);
        return (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(),
                new Class<?>[] {Disk.class},
                (_, method, values) ->
                        method.getName().equals("space") ? space : method.invoke(new LocalDisk(), values));
    }

    private Environment environment() {
        VirtualEnvironment.MemberRun memberRun = new VirtualEnvironment.MemberRun();
        SerialScheduler scheduler = virtualEnvironment.scheduler(memberRun);
        return new Environment(
                virtualEnvironment::nowNanos,
                virtualEnvironment::nowMillis,
                virtualEnvironment.random,
                smallDisk(),
                engines,
                virtualEnvironment.network(SELF, memberRun),
                scheduler,
                scheduler,
                scheduler,
                scheduler,
                scheduler,
                scheduler,
                scheduler::execute,
                (reason, cause) -> {
                    throw new AssertionError(reason, cause);
                },
                new NodeMetrics(Long.MAX_VALUE),
                new MemberCondition(),
                StateMachineModules.NONE);
    }

    private MemberOptions options(long catchUpEntries) {
        return new MemberOptions(
                77,
                SELF,
                "m1",
                BootstrapInfo.forNewCluster(List.of()),
                List.of(),
                new MemberOptions.Storage(
                        root,
                        root.resolve("journal"),
                        new JournalOptions(SEGMENT_BYTES, SEGMENT_BYTES),
                        StoreOptions.DEFAULT,
                        StorageQuota.NONE),
                new MemberOptions.Consensus(
                        Duration.ofMillis(100), Duration.ofSeconds(1), null, MemberOptions.WarmUp.OFF),
                new MemberOptions.Snapshots(FLUSH_ENTRIES, catchUpEntries, 0),
                new MemberOptions.StateCheck(Duration.ZERO, false),
                SEGMENT_BYTES,
                FeatureLevel.NEWEST,
                List.of());
    }

    private static Journal newJournal(Environment environment, MemberOptions options) throws JournalException {
        return Journal.create(
                environment.disk(),
                options.storage().journalDirectory(),
                new JournalIdentity(77, SELF.value(), new UUID(1, 1)),
                options.storage().journal(),
                new SnapshotMetadata(new LogPosition(0, 0), Configuration.of(List.of(SELF))));
    }

    private StoreFlusher newStoreFlusher(Environment environment, Journal journal, MemberOptions options) {
        return new StoreFlusher(
                environment,
                journal,
                new JournalWriter(journal, environment, new JournalSyncTimes(), _ -> {}),
                () -> store,
                _ -> {},
                new LogRetention(),
                options);
    }

    private void write(int index, Journal journal) throws JournalException {
        journal.append(null, List.of(new LogEntry(1, index, EntryKind.COMMAND, new byte[ENTRY_BYTES])));
        store.apply(1, index, List.of());
        store.publish();
    }

    /// Writes and applies 400 entries, 25 MiB in all, and returns the size of the journal then.
    private long sizeAfterManyEntries(long catchUpEntries) throws JournalException {
        Environment environment = environment();
        MemberOptions options = options(catchUpEntries);
        try (Journal journal = newJournal(environment, options)) {
            StoreFlusher storeFlusher = newStoreFlusher(environment, journal, options);
            for (int index = 1; index <= 400; index++) {
                write(index, journal);
                storeFlusher.applied(index, ENTRY_BYTES);
                virtualEnvironment.run(VirtualCluster.SECOND, () -> false);
            }
            return journal.sizeBytes();
        }
    }

    @Test
    void theEntriesForMembersThatAreBehindTakeALimitedSpace() throws JournalException {
        assertThat(sizeAfterManyEntries(1_000_000))
                .isBetween(KEPT_BYTES_MAX / 2, KEPT_BYTES_MAX + FLUSH_ENTRIES * ENTRY_BYTES + 2 * SEGMENT_BYTES);
    }

    @Test
    void fewEntriesTakeLessThanTheLimit() throws JournalException {
        assertThat(sizeAfterManyEntries(5)).isLessThan(KEPT_BYTES_MAX);
    }

    /// A received snapshot replaces the store on another thread than the one that flushes.
    @Test
    void aStoreThatIsReplacedNeedsNoFlush() throws JournalException {
        Environment environment = environment();
        MemberOptions options = options(0);
        try (Journal journal = newJournal(environment, options)) {
            StoreFlusher storeFlusher = newStoreFlusher(environment, journal, options);
            for (int index = 1; index <= FLUSH_ENTRIES; index++) {
                write(index, journal);
                storeFlusher.applied(index, ENTRY_BYTES);
            }
            store.close();
            AtomicBoolean hasContinued = new AtomicBoolean();
            storeFlusher.flushThen(() -> hasContinued.set(true));
            virtualEnvironment.run(VirtualCluster.SECOND, hasContinued::get);
            assertThat(hasContinued).isTrue();
            assertThat(journal.start().position().index())
                    .as("entries whose effect is not on disk")
                    .isZero();
        }
    }
}
