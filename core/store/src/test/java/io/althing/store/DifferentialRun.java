package io.althing.store;

import static io.althing.store.command.MemoryBudget.UNBOUNDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.auth.Caller;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.GrantedLease;
import io.althing.store.command.RangePageQuery;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.encoding.DeferredRows;
import io.althing.store.engine.CrashableDirectory;
import io.althing.store.index.StoreOptions;
import io.althing.store.watch.WatchHub;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;

/// One run: the commands depend on the first seed only; batches, crashes, compaction, reads and
/// watches on the second.
final class DifferentialRun {
    private static final int WATCHERS = 6;
    private static final int LAST_INDEX_OF_FIRST_LEVEL = 500;

    private record Entry(long term, long index, List<Command> commands, List<CommandResult> expected) {}

    private final CrashableDirectory home;
    private final String name;
    private final int operations;
    private final Random random;
    private final Random commandRandom;
    private final ReferenceStore referenceStore = new ReferenceStore();
    private final RandomCommands commands;
    private final RandomCommands reads;
    private final TreeMap<Long, Entry> log = new TreeMap<>();
    private final TreeMap<Long, Long> hashes = new TreeMap<>();
    private final TreeMap<Long, Long> revisions = new TreeMap<>();

    /// The charge of each entry, which must not depend on batching, caches or crashes.
    final TreeMap<Long, Long> steps = new TreeMap<>();

    private final List<ReferenceWatcher> watchers = new ArrayList<>();
    private final StoreOptions options;
    private Store store;
    private WatchHub hub = new WatchHub();
    private long term = 1;
    private long index;

    DifferentialRun(CrashableDirectory home, long seed, long batchingSeed, int operations) {
        this.home = home;
        // Results and hashes must not depend on the cache, so the runs differ in it.
        this.options = batchingSeed % 4 == 1 ? StoreOptions.DEFAULT : StoreOptions.TINY;
        this.name = "seed " + seed + ", batching seed " + batchingSeed;
        this.operations = operations;
        this.commandRandom = new Random(seed);
        this.random = new Random(batchingSeed);
        this.commands = new RandomCommands(commandRandom, referenceStore);
        this.reads = new RandomCommands(random, referenceStore);
        this.store = Store.open(home.open(), hub, options);
    }

    long run() {
        try {
            for (int done = 0; done < operations; ) {
                done += applyOne();
                if (random.nextInt(3) == 0) {
                    publish();
                }
            }
            publish();
            while (store.maintenance().compactStep()) {
                // To the end.
            }
            checkPublished();
            store.maintenance().verifyIndex();
            return store.applied().stateHash();
        } catch (Throwable e) {
            throw new AssertionError(name + " at index " + index, e);
        } finally {
            store.close();
        }
    }

    private int applyOne() {
        index++;
        term += commandRandom.nextInt(50) == 0 ? 1 : 0;
        var batch = new ArrayList<Command>();
        var expected = new ArrayList<CommandResult>();
        for (int i = commandRandom.nextInt(4); i > 0; i--) {
            var command = commands.command(term, index);
            batch.add(command);
            expected.add(referenceStore.apply(term, index, command));
        }
        if (index == LAST_INDEX_OF_FIRST_LEVEL) {
            batch.add(new Command.RaiseFeatureLevel(FeatureLevel.NEWEST));
            expected.add(new CommandResult.Done(referenceStore.revision));
        }
        var entry = new Entry(term, index, batch, expected);
        log.put(index, entry);
        revisions.put(index, referenceStore.revision);
        apply(entry);
        return batch.size();
    }

    private void apply(Entry entry) {
        var commandResults = store.apply(entry.term, entry.index, entry.commands);
        assertThat(commandResults).isEqualTo(entry.expected);
        assertThat(store.lastSteps()).isEqualTo(steps.computeIfAbsent(entry.index, _ -> store.lastSteps()));
    }

    private void publish() {
        store.publish();
        checkPublished();
        if (random.nextInt(5) == 0) {
            store.maintenance().compactStep();
        }
        if (random.nextInt(10) == 0) {
            store.checkpointIndex();
        }
        if (random.nextInt(20) == 0) {
            var flushed = store.flush();
            log.headMap(flushed.index(), true).clear();
        }
        int chance = random.nextInt(hasDeferredRows() ? 80 : 400);
        if (chance == 0) {
            crash();
        } else if (chance == 1) {
            replaceUnderWatchers();
        }
    }

    private boolean hasDeferredRows() {
        return !new DeferredRows(store.engine(), 1).readNotes().isEmpty();
    }

    private void checkPublished() {
        var applied = store.applied();
        assertThat(applied.index()).isEqualTo(index);
        assertThat(applied.revision()).isEqualTo(referenceStore.revision);
        assertThat(store.compactedRevision()).isEqualTo(referenceStore.compacted);
        hashes.put(index, applied.stateHash());
        for (int i = random.nextInt(3); i > 0; i--) {
            var query = reads.query();
            assertThat(store.range(query)).as(query.toString()).isEqualTo(referenceStore.range(query));
            checkPieces(query);
        }
        if (random.nextInt(4) == 0) {
            var transaction = reads.readOnlyTransaction();
            assertThat(store.read(transaction))
                    .as(transaction.toString())
                    .isEqualTo(referenceStore.apply(term, index, transaction));
        }
        checkLeases();
        checkWatchers();
    }

    private void checkLeases() {
        assertThat(store.leases().stream().map(GrantedLease::id).toList())
                .isEqualTo(List.copyOf(referenceStore.leases.keySet()));
        var now = referenceStore.states.lastEntry().getValue().values();
        long liveBytes = now.stream()
                .mapToLong(pair -> pair.key().length() + pair.value().length())
                .sum();
        assertThat(store.size().keys()).isEqualTo(now.size());
        assertThat(store.size().liveBytes()).isEqualTo(liveBytes);
        for (long id : referenceStore.leases.keySet()) {
            assertThat(store.leaseKeys(id))
                    .isEqualTo(now.stream()
                            .filter(pair -> pair.lease() == id)
                            .map(KeyValue::key)
                            .toList());
        }
    }

    private void checkWatchers() {
        while (watchers.size() < WATCHERS) {
            long start = Math.max(1, referenceStore.revision + 5 - random.nextInt(200));
            watchers.add(new ReferenceWatcher(
                    referenceStore,
                    hub,
                    reads.range(),
                    start,
                    random.nextInt(4) > 0,
                    random.nextInt(4) > 0,
                    random.nextBoolean()));
        }
        for (var watcher : List.copyOf(watchers)) {
            // Some are polled at each revision, others fall behind the revisions in memory or the
            // compaction.
            if (random.nextInt(10) == 0 && watcher.drain(referenceStore.revision, random.nextInt(300))
                    || random.nextInt(200) == 0) {
                watcher.close();
                watchers.remove(watcher);
            }
        }
    }

    /// Loses data as a crash may, and applies the log again from there.
    private void crash() {
        home.crash(random);
        hub = new WatchHub();
        store = Store.open(home.open(), hub, options);
        store.maintenance().verifyIndex();
        long from = store.applied().index();
        assertThat(from).isLessThanOrEqualTo(index);
        assertThat(log.isEmpty() || log.firstKey() <= from + 1).isTrue();
        if (hashes.containsKey(from)) {
            assertThat(store.applied().stateHash()).isEqualTo(hashes.get(from));
            assertThat(store.applied().revision()).isEqualTo(revisions.get(from));
        }
        for (Entry entry : log.tailMap(from, false).values()) {
            apply(entry);
            if (random.nextInt(4) == 0) {
                store.publish();
                store.maintenance().compactStep();
            }
        }
        store.publish();
        assertThat(store.applied().stateHash()).isEqualTo(hashes.get(index));
        watchers.forEach(watcher -> watcher.reopen(hub));
        checkPublished();
    }

    /// Another store with the same watchers, as after the installation of a snapshot.
    private void replaceUnderWatchers() {
        store.close();
        watchers.removeIf(watcher -> watcher.pollOnceWithoutStore(100));
        store = Store.open(home.open(), hub, options);
        checkPublished();
    }

    /// Pages of any size together are the whole range at one revision.
    private void checkPieces(RangeQuery query) {
        RangeQuery whole = RangeQuery.of(query.range()).at(query.revision());
        if (!(referenceStore.range(whole) instanceof CommandResult.Range expected)) {
            assertThat(store.rangePage(Caller.ANONYMOUS, piece(query, query.range(), query.revision()), UNBOUNDED))
                    .isEqualTo(referenceStore.range(whole));
            return;
        }
        List<KeyValue> pairs = new ArrayList<>();
        KeyRange rest = query.range();
        long revision = query.revision() > 0 ? query.revision() : expected.revision();
        while (true) {
            CommandResult.Range piece =
                    (CommandResult.Range) store.rangePage(Caller.ANONYMOUS, piece(query, rest, revision), UNBOUNDED);
            pairs.addAll(piece.pairs());
            if (!piece.hasMore()) {
                break;
            }
            byte[] last = piece.pairs().getLast().key().array();
            rest = new KeyRange(Bytes.wrap(Arrays.copyOf(last, last.length + 1)), rest.to());
        }
        assertThat(pairs).as("pieces of %s", query).isEqualTo(expected.pairs());
    }

    private static RangePageQuery piece(RangeQuery query, KeyRange range, long revision) {
        // Of different sizes, derived from the query.
        long size = 1 + Math.abs(query.hashCode() % 3);
        return new RangePageQuery(range, revision, false, size, 250 * size);
    }
}
