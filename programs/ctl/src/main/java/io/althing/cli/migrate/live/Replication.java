package io.althing.cli.migrate.live;

import com.google.protobuf.ByteString;
import io.althing.api.v1.Migration;
import io.althing.api.v1.MigrationItem;
import io.althing.api.v1.MigrationProgress;
import io.althing.cli.migrate.live.SideComparison.Difference;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Copies changes from the active side to the passive side. After a failure, the same object
/// continues with the names that it has not copied yet.
///
/// Once a migration has switched, the passive side is watched too. Sessions there may still hold
/// locks, whose stand-ins on the active side must end with them. Any other change of the source
/// after the switch is a *stray write*, which is reported and left as it is.
final class Replication implements AutoCloseable {
    private static final int BATCH_NAMES = 1_000;
    private static final Duration COMPARISON_PERIOD = Duration.ofMinutes(1);

    /// The comparison after a switch or a rollback waits until the clients have changed sides.
    private static final Duration AFTER_REVERSAL = Duration.ofSeconds(2);

    /// A comparison for which a switch would have to wait runs for so long between two copies.
    private static final Duration URGENT_TURN = Duration.ofMillis(100);

    private static final Duration BETWEEN_INSPECTIONS_MIN = Duration.ofMillis(200);

    /// `finish` waits if the last complete take of the source has ended longer ago than this.
    private static final Duration INSPECTION_AGE_MAX = Duration.ofSeconds(10);

    /// Receives the progress of a long task, and may fail.
    interface Progress {
        void compared(long items) throws IOException;
    }

    private final Consumer<String> strayWrites;
    private final Runnable heartbeat;
    private Sides sides;
    private NameFeed activeFeed;
    private @Nullable NameFeed passiveFeed;
    private long activePosition;
    private long passivePosition;
    private long inspectionDueNanos = System.nanoTime();

    /// When the last complete take of the passive side ended; null if its feed was sparing since.
    private @Nullable Long inspectedNanos = System.nanoTime();

    /// The names that must be copied.
    private final Set<ByteString> dirty = new TreeSet<>(Items.NAME_ORDER);

    /// The names that may have changed on the passive side.
    private final Set<ByteString> suspects = new HashSet<>();

    /// The names whose next appearance in the passive feed is the echo of the follower's own write.
    private final Set<ByteString> written = new HashSet<>();

    private @Nullable SideComparison background;
    private long backgroundBeganNanos;
    private @Nullable Long backgroundDueNanos;

    /// Whether the sides may differ in ways that only the background comparison can find.
    private boolean needsComparison;

    /// Opens the feeds at the positions that were last reported.
    ///
    /// @param strayWrites receives a description of each stray write
    /// @param heartbeat is called between the batches of a long copy
    Replication(Sides sides, Migration migration, Consumer<String> strayWrites, Runnable heartbeat) throws IOException {
        this.sides = sides;
        this.heartbeat = heartbeat;
        this.strayWrites = strayWrites;
        long ofSource = migration.getProgress().getSourcePosition();
        long ofCluster = migration.getProgress().getClusterPosition();
        this.activeFeed = sides.active().changes(sides.isForward() ? ofSource : ofCluster);
        this.activePosition = activeFeed.isResumed() ? activeFeed.position() : 0;
        try {
            if (migration.getSwitches() > 0) {
                NameFeed feed = sides.passive().changes(sides.isForward() ? ofCluster : ofSource);
                passiveFeed = feed;
                backgroundDueNanos =
                        activeFeed.isResumed() && !feed.isResumed() ? Long.valueOf(System.nanoTime()) : null;
                needsComparison = backgroundDueNanos != null && !sides.isForward();
            }
        } catch (IOException | RuntimeException e) {
            activeFeed.close();
            throw e;
        }
    }

    Sides sides() {
        return sides;
    }

    /// Returns whether only [#catchUp] can find out what has changed.
    boolean needsCatchUp() {
        return activePosition == 0;
    }

    /// Returns whether the source's numbers are raised above the cluster's. Otherwise the cluster's
    /// are raised above the source's.
    boolean raisesSource() {
        return !sides.isForward() || passiveFeed != null && sides.source().staysAhead();
    }

    boolean isDrained() {
        return dirty.isEmpty();
    }

    /// Begins a comparison in the background, for whose end `switch` or `finish` must wait.
    void requireComparison() {
        restartComparison();
        needsComparison = true;
    }

    boolean needsComparison() {
        return needsComparison;
    }

    void writePositions(MigrationProgress.Builder progress) {
        progress.setSourcePosition(sides.isForward() ? activePosition : passivePosition)
                .setClusterPosition(sides.isForward() ? passivePosition : activePosition)
                .setComparing(!sides.isForward() && (needsComparison || !suspects.isEmpty() || isInspectionOld()));
    }

    private boolean isInspectionOld() {
        return inspectedNanos == null || Waits.hasPassed(INSPECTION_AGE_MAX, inspectedNanos);
    }

    /// Compares all items, and copies those that differ. The next batch is read while one is
    /// written. Changes that happen meanwhile wait in the feed, and are copied afterwards.
    void catchUp(Progress progress) throws IOException {
        try (var comparison = new SideComparison(sides, true);
                ExecutorService reader = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<List<MigrationItem>> next = reader.submit(comparison::nextCopies);
            try {
                for (boolean isLast = false; !isLast; ) {
                    List<MigrationItem> found = Waits.result(next);
                    isLast = comparison.isDone();
                    next = isLast ? next : reader.submit(comparison::nextCopies);
                    dirty.addAll(copy(found));
                    progress.compared(comparison.compared());
                }
            } finally {
                next.cancel(true);
            }
        }
        activePosition = Math.max(1, activeFeed.position());
        scheduleComparison(Duration.ZERO);
    }

    /// Copies the changes of the active side.
    ///
    /// @param isComplete whether these must be all changes that were acknowledged before this call
    /// @param counts whether to find out how many of the changes were writes of clients
    /// @return the number of those writes if they are counted, and otherwise of all changes
    int copyChanges(boolean isComplete, boolean counts) throws IOException {
        dirty.addAll(activeFeed.take(isComplete));
        return copyDirty(counts);
    }

    /// Copies the last changes of a [LateConfirmedSource]. The cluster skips the names that are
    /// confirmed already, so all names become suspects: a session may have ended since then.
    void copyLastChanges() throws IOException {
        dirty.addAll(activeFeed.takeExactly());
        suspects.addAll(dirty);
        while (!dirty.isEmpty()) {
            copyDirty(false);
        }
    }

    private int copyDirty(boolean counts) throws IOException {
        int changes = 0;
        for (List<ByteString> names : Items.split(List.copyOf(dirty), BATCH_NAMES)) {
            heartbeat.run();
            List<MigrationItem> items = sides.active().read(names);
            changes += counts ? writesAmong(items) : items.size();
            List<ByteString> deferred = copy(items);
            names.forEach(dirty::remove);
            dirty.addAll(deferred);
        }
        activePosition = dirty.isEmpty() ? Math.max(1, activeFeed.position()) : activePosition;
        return changes;
    }

    /// The end of a session is no write: it goes on while the source is read-only.
    private int writesAmong(List<MigrationItem> items) throws IOException {
        return (int) sides.differences(items, sides.passive().read(Items.names(items))).stream()
                .filter(each -> !Items.isReleased(each.passive(), each.active()))
                .count();
    }

    /// Writes items of the active side to the passive side, and returns the names to copy later.
    private List<ByteString> copy(List<MigrationItem> items) throws IOException {
        List<MigrationItem> due = new ArrayList<>();
        List<ByteString> standIns = new ArrayList<>();
        for (MigrationItem item : items) {
            if (item.getHold() == MigrationItem.Hold.STAND_IN) {
                standIns.add(item.getName());
            } else {
                due.add(item);
                if (passiveFeed != null && written.size() < NameFeed.NAMES_MAX) {
                    written.add(item.getName());
                }
            }
        }
        release(sides.compare(standIns)).forEach(each -> due.add(each.active()));
        if (due.isEmpty()) {
            return List.of();
        }
        due.sort(Items.WRITE_ORDER);
        if (sides.isForward() != raisesSource()) {
            sides.passive().advancePast(sides.active().number());
        }
        return sides.passive().write(due);
    }

    /// Ends the stand-ins whose holders are gone, and returns the other differences.
    private List<Difference> release(List<Difference> differences) throws IOException {
        var byRelease = differences.stream()
                .collect(Collectors.partitioningBy(each -> Items.isReleased(each.active(), each.passive())));
        List<MigrationItem> ended = byRelease.getOrDefault(true, List.of()).stream()
                .map(Difference::passive)
                .toList();
        if (!ended.isEmpty()) {
            sides.active().release(ended);
        }
        return byRelease.getOrDefault(false, List.of());
    }

    /// Handles the changes of the passive side. A complete take also waits for the echoes of all
    /// writes so far. It delays the copying, so it gets at most a sixth of the follower's time.
    ///
    /// @param isRollbackWaiting whether the source should spend its time on raising its number
    void inspectPassive(boolean isRollbackWaiting) throws IOException {
        NameFeed feed = passiveFeed;
        if (feed == null) {
            return;
        }
        feed.spare(isRollbackWaiting);
        long began = System.nanoTime();
        inspectedNanos = isRollbackWaiting ? null : inspectedNanos;
        boolean isComplete = !isRollbackWaiting && (inspectedNanos == null || began - inspectionDueNanos >= 0);
        // If complete takes are rare, a name counts as an echo only once, so that it cannot hide a later stray write.
        boolean forgetsEchoes = !isRollbackWaiting && isInspectionOld();
        try {
            feed.take(isComplete).stream()
                    .filter(name -> !(forgetsEchoes ? written.remove(name) : written.contains(name)))
                    .forEach(suspects::add);
        } catch (NameFeed.Lost _) {
            passiveFeed = sides.passive().changes(0);
            feed.close();
            restartComparison();
            needsComparison |= !sides.isForward();
            return;
        }
        if (isComplete) {
            written.clear();
            inspectedNanos = System.nanoTime();
            inspectionDueNanos =
                    System.nanoTime() + Math.max(5 * Waits.since(began).toNanos(), BETWEEN_INSPECTIONS_MIN.toNanos());
        }
        for (List<ByteString> names : Items.split(List.copyOf(suspects), BATCH_NAMES)) {
            List<Difference> differences = release(sides.compare(names));
            if (sides.isForward()) {
                differences.forEach(each -> dirty.add(each.active().getName()));
            } else if (!differences.isEmpty()) {
                dirty.addAll(activeFeed.take(true));
                differences.stream()
                        .filter(each -> !dirty.contains(each.active().getName()))
                        .forEach(each ->
                                strayWrites.accept(Items.shown(each.active().getName()) + ": " + each.text()));
            }
            names.forEach(suspects::remove);
        }
        passivePosition = background == null ? feed.position() : 0;
    }

    /// Continues the comparison in the background, if one is due. It uses at most a third of the
    /// follower's time, unless a switch would have to wait for it.
    void compareSome() throws IOException {
        long began = System.nanoTime();
        if (backgroundDueNanos == null || began - backgroundDueNanos < 0) {
            return;
        }
        if (background == null) {
            background = new SideComparison(sides, false);
            backgroundBeganNanos = began;
        }
        SideComparison comparison = background;
        boolean isUrgent = needsComparison && sides.isForward();
        try {
            do {
                comparison
                        .next()
                        .forEach(each -> (sides.isForward() ? dirty : suspects)
                                .add(each.active().getName()));
            } while (isUrgent && !comparison.isDone() && !Waits.hasPassed(URGENT_TURN, began));
        } catch (IOException | RuntimeException e) {
            restartComparison();
            throw e;
        }
        backgroundDueNanos =
                System.nanoTime() + (isUrgent ? 0 : 2 * Waits.since(began).toNanos());
        if (comparison.isDone()) {
            needsComparison = false;
            restartComparison();
            scheduleComparison(Waits.since(backgroundBeganNanos));
        }
    }

    private void scheduleComparison(Duration last) {
        backgroundDueNanos = sides.source().missesChanges()
                ? Long.valueOf(System.nanoTime() + Math.max(COMPARISON_PERIOD.toNanos(), 3 * last.toNanos()))
                : null;
    }

    private void restartComparison() {
        if (background != null) {
            background.close();
        }
        background = null;
        backgroundDueNanos = System.nanoTime();
    }

    /// Turns the direction round, after all changes are copied. A comparison in the background then
    /// confirms that nothing was missed.
    ///
    /// @param nextFeed the feed of the side that becomes active; null to keep the passive feed
    void reverse(@Nullable NameFeed nextFeed) {
        NameFeed kept = passiveFeed;
        if (nextFeed != null && kept != null) {
            kept.close();
        }
        passiveFeed = activeFeed;
        passivePosition = 0;
        activeFeed = Objects.requireNonNull(nextFeed == null ? kept : nextFeed);
        activeFeed.spare(false);
        inspectionDueNanos = System.nanoTime();
        activePosition = Math.max(1, activeFeed.position());
        sides = sides.reversed();
        written.clear();
        needsComparison = false;
        restartComparison();
        backgroundDueNanos = System.nanoTime() + AFTER_REVERSAL.toNanos();
    }

    @Override
    public void close() {
        restartComparison();
        activeFeed.close();
        if (passiveFeed != null) {
            passiveFeed.close();
        }
    }
}
