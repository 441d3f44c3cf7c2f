package io.althing.cli.migrate.engine;

import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.migrate.engine.SideComparison.Difference;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/// Copies items from the *active* side, to which clients write, to the *passive* side. It also
/// removes a *stand-in*, the copy of a held lock, when the lock's holder is gone. Before it writes,
/// it checks with a new mark of the [History] that neither side has lost data.
final class ItemCopier {
    private static final int BATCH_NAMES = 1_000;
    private static final int EXAMPLES_MAX = 10;
    private static final int REMEMBERED_MAX = 10_000;
    private static final Duration MARK_PERIOD = Duration.ofSeconds(5);

    final Feeds feeds;

    private final MigrationSource source;
    private final ClusterSide cluster;
    private final Ledger ledger;
    private final History history;
    private final SourceNumbers numbers;

    /// The hashes of the contents that the follower has just written to the source, or has kept.
    /// The source's feed has only names, so it cannot tell such a write from a stray write that
    /// follows. An entry ends when the feed has reported the name, and the item is inspected.
    private final Map<ByteString, List<UUID>> expected = new HashMap<>();

    private final Set<String> strays = new HashSet<>();
    private long markedNanos;

    ItemCopier(Sides sides, Feeds feeds, Ledger ledger, History history, SourceNumbers numbers) {
        this.source = sides.source();
        this.cluster = sides.cluster();
        this.feeds = feeds;
        this.ledger = ledger;
        this.history = history;
        this.numbers = numbers;
    }

    Sides sides() {
        return new Sides(source, cluster, feeds.isForward());
    }

    /// Marks both sides. After this, a side that loses what has been read from it is noticed.
    void mark() throws IOException {
        history.stamp();
        feeds.writePositions(ledger.progress());
        ledger.report();
        feeds.marked();
        markedNanos = ledger.around.nanos();
    }

    void markIfDue() throws IOException {
        if (ledger.around.hasPassed(MARK_PERIOD, markedNanos) || feeds.hasFirstPosition(ledger.progress())) {
            mark();
        }
    }

    private void beforeWrite() throws IOException {
        mark();
        if (!feeds.isForward()) {
            // The source must learn that the cluster has stored the mark, or the cluster could forget it.
            history.stamp();
        }
    }

    /// Makes a new reservation of [SourceNumbers], and compacts the cluster's history up to its
    /// end.
    void reserve(boolean isSmall) throws IOException {
        long last = numbers.reserve(isSmall);
        ledger.report();
        // The compaction would take these changes from the feed.
        feeds.takeActive(true);
        mark();
        cluster.compact(last);
    }

    /// Copies the dirty names.
    ///
    /// @param counts whether to count only the writes of clients, and not all changes
    int copyDirty(boolean counts) throws IOException {
        int changes = 0;
        for (List<ByteString> names : Items.split(List.copyOf(feeds.dirty), BATCH_NAMES)) {
            if (!mayWrite()) {
                return changes + names.size();
            }
            List<MigrationItem> items = sides().active().read(names);
            changes += counts ? writesAmong(items) : items.size();
            List<ByteString> deferred = copy(
                    items,
                    sides().compare(names.stream().filter(feeds::mustKeep).toList()));
            names.forEach(feeds.dirty::remove);
            feeds.dirty.addAll(deferred);
        }
        return changes;
    }

    /// Copies what a comparison of all items has found.
    void copyFound(List<Difference> found) throws IOException {
        Map<ByteString, MigrationItem> items = new TreeMap<>(Items.NAME_ORDER);
        found.forEach(each -> items.put(each.active().getName(), each.active()));
        if (mayWrite()) {
            feeds.dirty.addAll(copy(List.copyOf(items.values()), found));
        } else {
            items.keySet().forEach(this::doubt);
        }
    }

    private void doubt(ByteString name) {
        feeds.dirty.add(name);
        feeds.doubtful.add(name);
    }

    private boolean mayWrite() throws IOException {
        if (feeds.isForward() || !numbers.usesReservations()) {
            return true;
        }
        if (numbers.isUsedUp()) {
            reserve(false);
        }
        return numbers.raise(false);
    }

    /// The end of a session is no write: it goes on while the source is read-only.
    private int writesAmong(List<MigrationItem> items) throws IOException {
        return (int) sides().differences(items, sides().passive().read(Items.names(items))).stream()
                .filter(each -> !Items.isReleased(each.passive(), each.active()))
                .count();
    }

    /// Writes items of the active side to the passive side, and returns the names to copy later.
    private List<ByteString> copy(List<MigrationItem> items, List<Difference> toKeep) throws IOException {
        var byHold = items.stream()
                .collect(Collectors.partitioningBy(item -> item.getHold() == MigrationItem.Hold.STAND_IN));
        List<MigrationItem> due = new ArrayList<>(byHold.getOrDefault(false, List.of()));
        release(sides().compare(Items.names(byHold.getOrDefault(true, List.of()))))
                .forEach(each -> due.add(each.active()));
        if (due.isEmpty()) {
            return List.of();
        }
        due.sort(Items.WRITE_ORDER);
        beforeWrite();
        List<MigrationItem> replaced = toKeep.stream().map(Difference::passive).toList();
        keep(replaced);
        Items.names(items).forEach(feeds.doubtful::remove);
        if (feeds.isForward()) {
            return cluster.write(due, raisesSource() ? 0 : source.number());
        }
        replaced.forEach(item -> expected.put(item.getName(), List.of(Items.contentHash(item))));
        return copyBack(due);
    }

    private void keep(List<MigrationItem> items) throws IOException {
        List<MigrationItem> replaced = items.stream()
                .filter(item -> !item.getAbsent() && item.getHold() != MigrationItem.Hold.STAND_IN)
                .toList();
        if (!replaced.isEmpty()) {
            ledger.around.keep(replaced);
        }
    }

    /// Writes items to the source, and first keeps the stray writes that have arrived meanwhile.
    private List<ByteString> copyBack(List<MigrationItem> items) throws IOException {
        Map<ByteString, UUID> copies = new HashMap<>();
        items.forEach(item -> copies.put(item.getName(), Items.contentHash(item)));
        List<ByteString> deferred = source.write(items, numbers.copyNumberMax(), current -> {
            if (!expected.keySet().containsAll(Items.names(current))) {
                feeds.takeBeforeWrite();
            }
            keep(current.stream()
                    .filter(item ->
                            expected.containsKey(item.getName()) ? isUnexpected(item) : feeds.mustKeep(item.getName()))
                    .filter(item -> !Items.contentHash(item).equals(copies.get(item.getName())))
                    .toList());
            for (MigrationItem item : current) {
                ByteString name = item.getName();
                // A write that is deferred leaves either content.
                expected.put(name, List.of(Items.contentHash(item), Objects.requireNonNull(copies.get(name))));
                feeds.doubtful.remove(name);
                feeds.echoes.add(name);
            }
        });
        deferred.forEach(copies::remove);
        copies.forEach((name, hash) -> expected.put(name, List.of(hash)));
        feeds.echoes.addAll(copies.keySet());
        return deferred;
    }

    private boolean isUnexpected(MigrationItem ofSource) {
        List<UUID> hashes = expected.get(ofSource.getName());
        return hashes != null && !hashes.contains(Items.contentHash(ofSource));
    }

    /// Returns whether the source's numbers follow the cluster's, and not the other way round.
    boolean raisesSource() {
        return !feeds.isForward() || ledger.migration().getSwitches() > 0 && source.staysAhead();
    }

    /// Ends the stand-ins whose holders are gone, and returns the other differences.
    private List<Difference> release(List<Difference> differences) throws IOException {
        var byRelease = differences.stream()
                .collect(Collectors.partitioningBy(each -> Items.isReleased(each.active(), each.passive())));
        List<MigrationItem> ended = byRelease.getOrDefault(true, List.of()).stream()
                .map(Difference::passive)
                .toList();
        if (!ended.isEmpty()) {
            beforeWrite();
            sides().active().release(ended);
        }
        return byRelease.getOrDefault(false, List.of());
    }

    /// Handles the changes of the passive side. After the switch, a change of the source that is
    /// neither a copy nor the end of a session is a *stray write*. It is reported, and left as it
    /// is.
    ///
    /// An *orphan* is a stand-in on the passive side whose holder is gone. If the holder ended
    /// during a switch, the active side's feed does not report that. So an orphan stays a suspect
    /// until a copy has replaced it, and the next follower finds it too.
    void inspectSuspects() throws IOException {
        for (List<ByteString> names : Items.split(List.copyOf(feeds.suspects), BATCH_NAMES)) {
            List<Difference> differences = release(sides().compare(names));
            List<ByteString> unsaved = differences.stream()
                    .map(Difference::passive)
                    .filter(item -> feeds.mustKeep(item.getName()) || isUnexpected(item))
                    .map(MigrationItem::getName)
                    .toList();
            names.forEach(feeds.doubtful::remove);
            feeds.doubtful.addAll(unsaved);
            List<ByteString> orphans = differences.stream()
                    .filter(each -> Items.isReleased(each.passive(), each.active()))
                    .map(each -> each.active().getName())
                    .toList();
            feeds.dirty.addAll(orphans);
            if (feeds.isForward()) {
                differences.forEach(each -> doubt(each.active().getName()));
            } else if (!differences.isEmpty()) {
                feeds.takeActive(true);
                List<Difference> found = differences.stream()
                        .filter(each -> !feeds.dirty.contains(each.active().getName()))
                        .toList();
                if (!found.isEmpty()) {
                    mark();
                    found.forEach(this::recordStray);
                }
            }
            names.forEach(feeds.suspects::remove);
            feeds.suspects.addAll(orphans);
            ledger.heartbeat();
        }
        expected.keySet().retainAll(feeds.echoes);
    }

    private void recordStray(Difference stray) {
        String text = Items.shown(stray.active().getName()) + ": " + stray.text();
        var known = ledger.progress().getStrayWritesBuilder();
        feeds.doubtful.add(stray.active().getName());
        if (strays.size() >= REMEMBERED_MAX) {
            strays.clear();
        }
        if (strays.add(text) && !known.getExamplesList().contains(text)) {
            known.setCount(known.getCount() + 1).setTimeMillis(ledger.around.millis());
            if (known.getExamplesCount() < EXAMPLES_MAX) {
                known.addExamples(text);
            }
            ledger.around.log(
                    "WARNING: the source was changed after the switch, and the cluster lacks this change: " + text);
        }
    }

    void forgetStrays() {
        expected.clear();
        strays.clear();
        ledger.progress().clearStrayWrites();
    }
}
