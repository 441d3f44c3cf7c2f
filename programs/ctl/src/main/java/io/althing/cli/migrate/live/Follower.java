package io.althing.cli.migrate.live;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ClaimMigrationRequest;
import io.althing.api.v1.ListMigrationsRequest;
import io.althing.api.v1.Migration;
import io.althing.api.v1.Migration.Move;
import io.althing.api.v1.Migration.Phase;
import io.althing.api.v1.MigrationProgress;
import io.althing.api.v1.ReportMigrationRequest;
import io.althing.cli.command.CommandFailure;
import io.althing.client.error.AlthingException;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.RefusedException;
import io.althing.client.migration.Migrations;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The process that carries a migration out. It copies changes, reports its progress, and switches
/// or rolls back when the operator asks for it. All that a successor needs is in the cluster.
///
/// Only one side accepts writes at any time. A switch closes the source, and then opens the
/// cluster. A rollback closes the cluster, records the new direction, and then opens the source.
final class Follower {
    private static final Duration IDLE = Duration.ofMillis(25);
    private static final Duration RETRY = Duration.ofMillis(250);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration REPORT = Duration.ofSeconds(1);

    /// Covers the revisions of the follower's own reports during a rollback.
    private static final int NUMBER_MARGIN = 8;

    private final Migrations calls;
    private final MigrationSource source;
    private final ClusterSide cluster;
    private final ClaimMigrationRequest.Builder claim;
    private final Consumer<String> log;
    private final StrayWrites strays;
    private final SourceGap gap;
    private Migration migration;
    private MigrationProgress.Builder progress = MigrationProgress.newBuilder();
    private @Nullable Replication replication;
    private boolean isClaimed;
    private boolean hasLostChanges;
    private String problem = "";
    private long polledNanos = System.nanoTime();
    private long reportedNanos = System.nanoTime();

    /// All changes that were acknowledged before this time are copied.
    private long completeNanos = System.nanoTime();

    private long completeDueNanos = System.nanoTime();

    /// Creates a follower that takes over from any other.
    ///
    /// @param log receives a line for each event that the operator should see
    Follower(Migrations calls, Migration migration, MigrationSource source, String address, Consumer<String> log) {
        this.calls = calls;
        this.migration = migration;
        this.source = source;
        this.cluster = new ClusterSide(calls, migration);
        this.log = log;
        this.strays = new StrayWrites(log);
        this.gap = new SourceGap(source, cluster);
        source.onLongTake(this::reportIfDue);
        this.claim = ClaimMigrationRequest.newBuilder()
                .setName(migration.getName())
                .setFollower("pid " + ProcessHandle.current().pid() + ", " + UUID.randomUUID())
                .setTakeover(true)
                .setSource(address);
        this.completeNanos -= Duration.ofMillis(migration.getProgress().getLagMillis() + migration.getSilenceMillis())
                .toNanos();
    }

    static Optional<Migration> find(Migrations calls, String name) {
        return calls.list(ListMigrationsRequest.getDefaultInstance()).await().getMigrationsList().stream()
                .filter(each -> each.getName().equals(name))
                .findFirst();
    }

    /// Runs until the migration is finished, or the thread is interrupted.
    ///
    /// @throws CommandFailure if another follower takes over
    void run() {
        try {
            while (!Thread.currentThread().isInterrupted() && attempt()) {
                if (!isClaimed) {
                    LockSupport.parkNanos(RETRY.toNanos());
                }
            }
        } finally {
            dropReplication();
        }
    }

    /// Returns false when the migration no longer exists.
    private boolean attempt() {
        try {
            if (!isClaimed && !claim()) {
                leave();
                return false;
            }
            step();
            problem = "";
        } catch (IOException | AlthingException e) {
            if (e instanceof NameFeed.Lost) {
                hasLostChanges = true;
                dropReplication();
            }
            String text = e.getMessage() + (e instanceof NameFeed.Lost ? ": comparing all items again" : "");
            if (!text.equals(problem) && !Thread.currentThread().isInterrupted() && !(e instanceof NotFoundException)) {
                log.accept("trying again after: " + text);
            }
            problem = text.substring(0, Math.min(text.length(), 2_000));
            isClaimed = false;
        }
        return true;
    }

    private void leave() {
        try {
            source.leave();
            log.accept("the migration is finished");
        } catch (IOException e) {
            log.accept("the migration is finished; the names " + MigrationSource.OWN_NAME + "... remain in the source: "
                    + e.getMessage());
        }
    }

    private void dropReplication() {
        if (replication != null) {
            replication.close();
        }
        replication = null;
    }

    /// Gets a new fence, and undoes a switch or a rollback that was interrupted.
    private boolean claim() throws IOException {
        try {
            migration = calls.claim(claim.build()).await();
        } catch (NotFoundException _) {
            return false;
        } catch (RefusedException e) {
            if (!"ABORTED".equals(e.reason())) {
                throw e;
            }
            undoLateLock();
            throw CommandFailure.failed(e.getMessage() + ", so this one has stopped");
        }
        claim.setTakeover(false);
        progress = migration.getProgress().toBuilder();
        source.fence(migration.getFence());
        cluster.fence(migration.getFence());
        cluster.writeLate(progress.getUnconfirmed());
        Phase phase = migration.getPhase();
        if (replication != null && replication.sides().isForward() != copiesForward()) {
            dropReplication();
        }
        if (hasLostChanges) {
            // The way back has not begun while names are unconfirmed, so it has lost nothing.
            progress.setSourcePosition(0)
                    .setClusterPosition(progress.getUnconfirmed() ? progress.getClusterPosition() : 0);
        }
        // Until the feeds are open, it is unknown whether stray writes were missed.
        progress.setComparing(!Sides.isForward(phase));
        if (phase == Phase.SWITCHING && source instanceof LateConfirmedSource) {
            cluster.confirmAll();
        }
        if (phase == Phase.SWITCHING || phase == Phase.ROLLING_BACK) {
            refuse(problem.isEmpty() ? "the follower was replaced" : problem);
        } else {
            boolean isComparing = replication != null && replication.needsComparison();
            report(phase == Phase.FOLLOWING && isComparing ? Phase.COPYING : phase);
        }
        hasLostChanges = false;
        openSource();
        isClaimed = true;
        return true;
    }

    /// Opens the source again if this follower was replaced while it closed the source. Changes of
    /// permissions cannot be fenced, so the successor may have opened the source before they
    /// arrived.
    private void undoLateLock() throws IOException {
        if (migration.getPhase() != Phase.SWITCHING || progress.getSourceLock().isEmpty()) {
            return;
        }
        boolean mustBeOpen = find(calls, migration.getName())
                .filter(current -> Sides.isForward(current.getPhase()) && current.getPhase() != Phase.SWITCHING)
                .isPresent();
        if (mustBeOpen) {
            source.unlock(progress.getSourceLock());
        }
    }

    private void openSource() throws IOException {
        if (Sides.isForward(migration.getPhase()) && !progress.getSourceLock().isEmpty()) {
            source.unlock(progress.getSourceLock());
            source.unlockWarning(progress.getSourceLock())
                    .ifPresent(warning -> progress.setOutcome(progress.getOutcome() + "; WARNING: " + warning));
            progress.clearSourceLock();
            report(migration.getPhase());
        }
    }

    private void report(Phase phase) {
        report(phase, false);
    }

    private void report(Phase phase, boolean isRefusal) {
        if (replication != null && Sides.isForward(phase) == replication.sides().isForward()) {
            replication.writePositions(progress);
        }
        boolean isWaiting = problem.isEmpty() && phase == Phase.SWITCHED && migration.getMove() == Move.ROLLBACK;
        progress.setLagMillis(Waits.since(completeNanos).toMillis()).setProblem(isWaiting ? gap.obstacle() : problem);
        Phase before = migration.getPhase();
        migration = calls.report(ReportMigrationRequest.newBuilder()
                        .setName(migration.getName())
                        .setFence(migration.getFence())
                        .setPhase(phase)
                        .setProgress(progress)
                        .setRefusal(isRefusal)
                        .build())
                .await();
        reportedNanos = System.nanoTime();
        if (phase != before) {
            log.accept("phase: " + MigrationStatus.phase(migration));
        }
    }

    private void reportIfDue() {
        if (Waits.hasPassed(REPORT, reportedNanos)) {
            report(migration.getPhase());
        }
    }

    /// Ends the operator's request, and returns to the phase before it.
    private void refuse(String reason) {
        progress.setOutcome(reason);
        report(Sides.isForward(migration.getPhase()) ? Phase.FOLLOWING : Phase.SWITCHED, true);
    }

    private boolean copiesForward() {
        return Sides.isForward(migration.getPhase()) || progress.getUnconfirmed();
    }

    private Replication copier() throws IOException {
        if (replication == null) {
            var sides = new Sides(source, cluster, copiesForward());
            replication = new Replication(sides, migration, text -> strays.record(text, progress), this::reportIfDue);
        }
        return replication;
    }

    /// Copies the last changes after the cluster has opened, and then begins the way back.
    private void confirmLate(LateConfirmedSource late) throws IOException {
        long began = System.nanoTime();
        boolean hasMissedChanges = replication == null || replication.needsCatchUp();
        try (var _ = new RequestedNames(late, cluster, log)) {
            if (hasMissedChanges) {
                catchUp(copier(), Phase.SWITCHED);
            }
            copier().copyLastChanges();
            cluster.confirmAll();
        }
        log.accept("confirmed all names in " + Waits.since(began).toMillis() + " ms");
        NameFeed feed = cluster.changes(progress.getClusterPosition());
        cluster.writeLate(false);
        progress.setUnconfirmed(false).setComparing(true);
        report(Phase.SWITCHED);
        copier().reverse(feed);
        if (hasMissedChanges) {
            copier().requireComparison();
        }
    }

    private void step() throws IOException {
        if (progress.getUnconfirmed() && source instanceof LateConfirmedSource late) {
            confirmLate(late);
        }
        Replication copier = copier();
        if (copier.needsCatchUp()) {
            catchUp(copier, copiesForward() ? Phase.COPYING : Phase.SWITCHED);
        }
        long began = System.nanoTime();
        boolean isComplete = began - completeDueNanos >= 0;
        int changes = copy(copier, isComplete, false);
        if (isComplete) {
            completeDueNanos = System.nanoTime()
                    + Math.clamp(5 * Waits.since(began).toNanos(), POLL.toNanos(), 10 * REPORT.toNanos());
        }
        copier.inspectPassive(migration.getMove() == Move.ROLLBACK);
        reportIfDue();
        if (copier.raisesSource()) {
            gap.narrow();
        }
        if (migration.getPhase() == Phase.COPYING && isComplete && !copier.needsComparison()) {
            report(Phase.FOLLOWING);
        }
        poll();
        if (migration.getMove() == Move.STAY || migration.getPhase() == Phase.COPYING) {
            copier.compareSome();
        }
        reportIfDue();
        if (migration.getMove() == Move.SWITCH && migration.getPhase() == Phase.FOLLOWING) {
            switchOver(copier);
        } else if (migration.getMove() == Move.ROLLBACK && gap.allowsRollback() && approach(copier)) {
            rollBack(copier);
        } else if (changes < 100 && !gap.canShrink()) {
            Waits.pause(IDLE);
        }
    }

    private void poll() throws IOException {
        if (Waits.hasPassed(POLL, polledNanos)) {
            polledNanos = System.nanoTime();
            Optional<Migration> current =
                    find(calls, migration.getName()).filter(each -> each.getFence() == migration.getFence());
            isClaimed = current.isPresent();
            migration = current.orElse(migration.toBuilder().clearMove().build());
        }
    }

    private void catchUp(Replication copier, Phase phase) throws IOException {
        long began = System.nanoTime();
        progress.setComparedItems(0);
        report(phase);
        copier.catchUp(items -> {
            progress.setComparedItems(items);
            problem = "";
            reportIfDue();
        });
        long millis = Math.max(1, Waits.since(began).toMillis());
        log.accept("copied or compared " + progress.getComparedItems() + " items in " + millis + " ms");
        completeNanos = began;
    }

    private int copy(Replication copier, boolean isComplete, boolean counts) throws IOException {
        long began = System.nanoTime();
        int changes = copier.copyChanges(isComplete, counts);
        completeNanos = isComplete && copier.isDrained() ? began : completeNanos;
        return changes;
    }

    /// Returns whether the active side may be closed now.
    private boolean approach(Replication copier) throws IOException {
        // A complete take of such a source walks all items, and the walk after the switch makes that needless.
        boolean isLate = copier.sides().isForward() && source instanceof LateConfirmedSource;
        return LastWrite.approach(isComplete -> copy(copier, isComplete && !isLate, false), this::reportIfDue)
                || !source.isSlow();
    }

    private void switchOver(Replication copier) throws IOException {
        ByteString plan = source.planLock();
        Duration idle = Duration.ofMillis(migration.getIdleMillis());
        if (LastWrite.prepare(source, plan, idle) instanceof String obstacle) {
            refuse(obstacle);
            return;
        }
        if (!approach(copier)) {
            return;
        }
        progress.setSourceLock(plan);
        report(Phase.SWITCHING);
        var steps = new Waits.Steps();
        if (!plan.isEmpty()) {
            source.lock(plan);
        }
        steps.end("closing the source");
        new LastWrite(isComplete -> copy(copier, isComplete, true), copier::isDrained, idle, this::reportIfDue)
                .await(source, !plan.isEmpty());
        steps.end("waiting for its last write");
        cluster.advancePast(source.number());
        long revision = cluster.writeLast();
        NameFeed feed = source instanceof LateConfirmedSource ? null : cluster.changes(revision);
        strays.clear();
        progress.setClusterPosition(revision).setSourcePosition(0).clearStrayWrites();
        progress.setOutcome(
                plan.isEmpty() ? "the source is still writable: keep its writers away" : "the source is read-only");
        progress.setUnconfirmed(source instanceof LateConfirmedSource);
        report(Phase.SWITCHED);
        log.accept("steps of the switch: " + steps.endLast("opening the cluster"));
        cluster.writeLate(progress.getUnconfirmed());
        if (feed != null) {
            copier.reverse(feed);
        }
    }

    private void rollBack(Replication copier) throws IOException {
        gap.narrow();
        var steps = new Waits.Steps();
        report(Phase.ROLLING_BACK);
        long began = System.nanoTime();
        copy(copier, true, false);
        steps.end("closing the cluster and copying its last changes");
        long number = cluster.number() + NUMBER_MARGIN;
        do {
            if (Waits.hasPassed(LastWrite.PAUSE_MAX, began)) {
                throw new IOException("the source has not accepted the last changes: see `ctl migrate verify`");
            }
            gap.narrowOnce(number);
            copy(copier, true, false);
        } while (!copier.isDrained() || gap.canShrink());
        steps.end("raising the source's number");
        source.prepareRollback();
        progress.setSourcePosition(0).setClusterPosition(0).clearComparing().clearStrayWrites();
        progress.setOutcome(gap.outcome());
        report(Phase.FOLLOWING);
        copier.reverse(null);
        if (source.overtakesCopies()) {
            copier.requireComparison();
            report(Phase.COPYING);
        }
        openSource();
        log.accept("steps of the rollback: " + steps.endLast("opening the source"));
    }
}
