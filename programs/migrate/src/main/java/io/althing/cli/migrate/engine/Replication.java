package io.althing.cli.migrate.engine;

import com.google.protobuf.ByteString;
import io.althing.api.v1.Migration;
import io.althing.api.v1.Migration.Phase;
import io.althing.api.v1.MigrationProgress;
import io.althing.cli.migrate.engine.SideComparison.Difference;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The [Transfer] of items, such as keys, nodes and namespaces. Changes flow from the side to which
/// clients write to the other side.
public final class Replication implements Transfer {
    private static final Duration COMPARISON_PERIOD = Duration.ofMinutes(1);
    private static final Duration COMPARISON_TURN = Duration.ofMillis(100);
    private static final Duration COMPLETE_PERIOD_MIN = Duration.ofMillis(200);

    private final MigrationSource source;
    private final ClusterSide cluster;
    private final Ledger ledger;
    private final FollowerHost around;
    private final History history;
    private final SourceNumbers numbers;

    private @Nullable ItemCopier copier;
    private @Nullable SideComparison background;
    private long comparedNanos;
    private long completeDueNanos;
    private ByteString plan = ByteString.EMPTY;

    /// Whether the cluster is closed, and has no reservation from after that moment yet.
    private boolean needsLastReservation;

    /// Whether a feed has lost changes, so that the stored positions are of no use.
    private boolean hasLostChanges;

    public Replication(Ledger ledger, MigrationSource source) {
        this.source = source;
        this.ledger = ledger;
        this.around = ledger.around;
        this.cluster = new ClusterSide(ledger.calls, ledger::migration);
        this.history = new History(source, ledger);
        this.numbers = new SourceNumbers(source, cluster, around);
        this.completeDueNanos = around.nanos();
    }

    @Override
    public Traits traits() {
        return new Traits(true, source.isSlow(), source.settleTime());
    }

    private ItemCopier copier() {
        return Objects.requireNonNull(copier);
    }

    @Override
    public String checkHistory() throws IOException {
        if (ledger.progress().getUnconfirmed()) {
            throw new IOException("a follower of Althing 1.0 has not ended its switch: run that version until it has");
        }
        String before = history.written();
        String breach = history.check();
        if (copier != null
                && (!history.written().equals(before)
                        || copier.feeds.isForward() != ledger.isForward()
                        || !breach.isEmpty()
                        || ledger.progress().getAcceptsAnyHistory())) {
            close();
        }
        if (breach.isEmpty()) {
            history.stamp();
            ledger.report();
            // The source must know the current phase's mark before it is opened.
            history.stamp();
        }
        return breach;
    }

    @Override
    public boolean settleSource() throws IOException {
        MigrationProgress.Builder progress = ledger.progress();
        ByteString lock = progress.getSourceLock();
        if (!lock.isEmpty() && ledger.isForward()) {
            source.unlock(lock);
            source.unlockWarning(lock)
                    .ifPresent(warning -> progress.setOutcome(progress.getOutcome() + "; WARNING: " + warning));
            progress.clearSourceLock();
            ledger.report();
        } else if (!lock.isEmpty()) {
            source.lock(lock, true);
        }
        if (copier == null) {
            if (hasLostChanges) {
                progress.clearSourcePosition().clearClusterPosition();
            }
            var sides = new Sides(source, cluster, ledger.isForward());
            copier = new ItemCopier(
                    sides, new Feeds(sides, progress, ledger.migration().getSwitches() > 0), ledger, history, numbers);
            hasLostChanges = false;
            comparedNanos = around.nanos();
        } else {
            copier.feeds.rewindCluster();
        }
        numbers.forget();
        if (ledger.migration().getPhase() == Phase.FOLLOWING && copier.feeds.needsComparison) {
            ledger.report(Phase.COPYING);
        }
        return !copier.feeds.needsCatchUp;
    }

    /// Changes that happen meanwhile wait in the feed, and are copied afterwards.
    @Override
    public void catchUp() throws IOException {
        long began = around.nanos();
        ItemCopier current = copier();
        ledger.setProblem("");
        try (var comparison = new SideComparison(current.sides(), true)) {
            Pass.of(
                    comparison.asPart(current::copyFound, () -> {
                        ledger.progress().setComparedItems(comparison.compared());
                        ledger.heartbeat();
                    }),
                    Set.of(Part.Match.MISSING, Part.Match.DIFFERENT),
                    _ -> {});
        }
        current.feeds.needsCatchUp = false;
        current.feeds.needsComparison = false;
        current.feeds.advance();
        current.mark();
        ledger.completeAt(began);
        comparedNanos = around.nanos();
        around.log("copied or compared " + ledger.progress().getComparedItems() + " items in "
                + Math.max(1, Duration.ofNanos(around.nanos() - began).toMillis()) + " ms");
    }

    @Override
    public Outcome copy(Round round) throws IOException {
        ItemCopier current = copier();
        Feeds feeds = current.feeds;
        long began = around.nanos();
        boolean isComplete = round != Round.ROUTINE || began - completeDueNanos >= 0;
        feeds.takeActive(isComplete);
        if (round != Round.LAST) {
            feeds.takePassive(isComplete);
        }
        if (isComplete) {
            // A complete take can be slow, so it gets at most a sixth of the follower's time.
            completeDueNanos = around.nanos() + Math.max(5 * (around.nanos() - began), COMPLETE_PERIOD_MIN.toNanos());
        }
        long behind = current.raisesSource() ? raiseSource(round) : 0;
        int changes = current.copyDirty(round == Round.LAST && feeds.isForward());
        // The inspection takes further changes, which the next round copies.
        boolean isDrained = isComplete && feeds.dirty.isEmpty();
        feeds.advance();
        if (round != Round.LAST) {
            current.inspectSuspects();
            feeds.advance();
            current.markIfDue();
        }
        if (round == Round.ROUTINE) {
            compareSome();
        }

        if (isDrained) {
            ledger.completeAt(began);
        }
        ledger.progress().setComparing(!feeds.isForward() && feeds.needsComparison);
        return new Outcome(
                "", changes, isDrained && (round == Round.LAST ? behind == 0 : !feeds.needsComparison), behind);
    }

    /// Returns how far the source's number is still behind.
    private long raiseSource(Round round) throws IOException {
        boolean isApproach = round == Round.APPROACH;
        boolean isDue = isApproach ? numbers.isReached() : round == Round.LAST && needsLastReservation;
        if (numbers.usesReservations() && (isDue || numbers.isUsedUp())) {
            copier().reserve(isApproach);
        }
        needsLastReservation = round != Round.LAST;
        numbers.raise(round == Round.LAST);
        return numbers.behind(isApproach);
    }

    /// Continues the comparison in the background, if one is needed or due.
    private void compareSome() throws IOException {
        Feeds feeds = copier().feeds;
        if (!feeds.needsComparison && !(source.missesChanges() && around.hasPassed(COMPARISON_PERIOD, comparedNanos))) {
            return;
        }
        SideComparison comparison = background == null ? new SideComparison(copier().sides(), false) : background;
        background = comparison;
        long began = around.nanos();
        do {
            for (Difference each : comparison.next()) {
                feeds.suspects.add(each.active().getName());
            }
        } while (feeds.needsComparison && !comparison.isDone() && !around.hasPassed(COMPARISON_TURN, began));
        if (comparison.isDone()) {
            copier().inspectSuspects();
            feeds.needsComparison = false;
            comparedNanos = around.nanos();
            endComparison();
        }
    }

    private void endComparison() {
        if (background != null) {
            background.close();
        }
        background = null;
    }

    @Override
    public String prepareSwitch() throws IOException {
        plan = source.planLock();
        if (plan.isEmpty()) {
            return ledger.migration().getIdleMillis() == 0
                    ? "this source cannot be made read-only: give --when-idle, and stop its writers yourself"
                    : "";
        }
        try {
            source.prepareLock();
            return "";
        } catch (IOException e) {
            return "the source cannot be closed now: " + e.getMessage();
        }
    }

    @Override
    public void closeSource() throws IOException {
        ledger.progress().setSourceLock(plan);
        ledger.report(Phase.SWITCHING);
        if (!plan.isEmpty()) {
            source.lock(plan, false);
        }
    }

    @Override
    public void openCluster() throws IOException {
        history.stamp();
        long revision = numbers.usesReservations() ? numbers.reserve(false) : cluster.raiseAbove(source.number() + 1);
        // Sessions of the cluster may have ended during the pause. The compaction would take that from the feed.
        copier().feeds.takePassive(true);
        // A watch that continues from a revision of the source would get old values again, or miss events.
        cluster.compact(revision);
        copier().forgetStrays();
        ledger.progress()
                .setClusterPosition(revision)
                .clearSourcePosition()
                .setOutcome(
                        plan.isEmpty()
                                ? "the source is still writable: keep its writers away"
                                : "the source is read-only");
        ledger.report(Phase.SWITCHED);
        reverse(revision);
        history.stamp();
    }

    @Override
    public void returnToSource() throws IOException {
        long revision = cluster.revision();
        source.prepareRollback();
        history.stamp();
        copier().forgetStrays();
        ledger.progress()
                .clearSourcePosition()
                .clearClusterPosition()
                .clearComparing()
                .setOutcome(numbers.outcome());
        ledger.report(Phase.FOLLOWING);
        reverse(revision);
        // Only a comparison finds the stray writes, and the numbers that the way back could not lower.
        copier().feeds.needsComparison = true;
    }

    private void reverse(long clusterRevision) {
        endComparison();
        copier().feeds.reverse(clusterRevision);
        comparedNanos = around.nanos();
    }

    /// A source that has failed may have lost the last copies, so the feeds begin again at the
    /// positions that its mark covers.
    @Override
    public void failed(Exception failure) {
        hasLostChanges |= failure instanceof NameFeed.Lost;
        endComparison();
        if (failure instanceof IOException) {
            close();
        }
    }

    /// Changes of permissions cannot be fenced. So this follower may have closed or opened the
    /// source after its successor has done the opposite.
    @Override
    public void replacedBy(Migration current) throws IOException {
        ByteString own = ledger.progress().getSourceLock();
        if (own.isEmpty() || !ledger.isForward() || current.getProgress().getStopped()) {
            return;
        }
        if (current.getPhase() == Phase.COPYING || current.getPhase() == Phase.FOLLOWING) {
            source.unlock(own);
        } else if (!current.getProgress().getSourceLock().isEmpty()) {
            source.lock(current.getProgress().getSourceLock(), true);
        }
    }

    /// A source that is not known to be this migration's stays as it is.
    @Override
    public void leave() throws IOException {
        if (!ledger.progress().getStopped()) {
            source.leave();
        }
    }

    @Override
    public void close() {
        endComparison();
        if (copier != null) {
            copier.feeds.close();
        }
        copier = null;
    }
}
