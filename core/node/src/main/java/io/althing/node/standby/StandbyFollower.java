package io.althing.node.standby;

import io.althing.node.PrimarySource;
import io.althing.node.StandbyControl;
import io.althing.node.membership.FeatureGate;
import io.althing.node.metrics.LogThrottle;
import io.althing.node.recovery.LogReplay;
import io.althing.store.SiteApplier;
import io.althing.store.cluster.FullCopy;
import io.althing.store.cluster.LogState;
import io.althing.store.cluster.MemberRecord;
import io.althing.store.cluster.MembershipState;
import io.althing.store.cluster.SiteRole;
import io.althing.store.cluster.SiteState;
import io.althing.store.cluster.Sites;
import io.althing.store.cluster.StandbyReport;
import io.althing.store.cluster.StandbyState;
import io.althing.store.cluster.Successor;
import io.althing.store.command.Command;
import io.althing.store.command.ModuleRejection;
import io.althing.store.command.SiteChange;
import io.althing.store.module.StateMachineModules;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Lets the leader of a standby read from its source, and propose what it has read. After a
/// promotion, it tells the old primary to retire. It does one step at a time, on the scheduler.
///
/// All progress is in the replicated state, and a command that no longer fits that state has no
/// effect. So any member can take over at any moment.
final class StandbyFollower {

    private static final System.Logger LOG = System.getLogger(StandbyFollower.class.getName());

    private static final Duration LEADER_CHECK = Duration.ofMillis(100);
    private static final Duration RETRY = Duration.ofMillis(500);

    /// Lets several entries of a busy primary share one entry of the standby.
    private static final Duration BETWEEN_PAGES = Duration.ofMillis(10);

    /// How often a primary asks its source whether one of the two must retire, once it knows that
    /// the source accepts no writes.
    private static final Duration CLAIM_CHECK = Duration.ofSeconds(10);

    /// The pause before a full copy that was refused is tried again. Each attempt costs
    /// the primary a checkpoint.
    private static final Duration BETWEEN_COPIES = Duration.ofSeconds(30);

    /// A copy is begun again after this many failures in a row.
    private static final int COPY_FAILURES_MAX = 5;

    private static final int PROBLEM_CHARS_MAX = 1_000;

    private final OwnCluster own;
    private final PrimarySource source;
    private final PrimarySilence silence;
    private final StateMachineModules modules;
    private final LogThrottle throttle = new LogThrottle();
    private volatile boolean isStopped;
    private int failures;
    private long nextCopyNanos;

    StandbyFollower(OwnCluster own, PrimarySource source, PrimarySilence silence, StateMachineModules modules) {
        this.own = own;
        this.source = source;
        this.silence = silence;
        this.modules = modules;
        this.nextCopyNanos = own.clock().nanoTime();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The last stage handles all failures.
    void step() {
        if (isStopped) {
            return;
        }
        silence.observe(own.sites().standby(), own.clock().nanoTime());
        if (!own.leads()) {
            later(LEADER_CHECK);
            return;
        }
        CompletableFuture.completedFuture(own.sites())
                .thenCompose(this::step)
                .whenCompleteAsync(
                        (pause, failure) -> {
                            failures = failure == null ? 0 : failures + 1;
                            if (failure == null) {
                                later(pause);
                            } else if (!isStopped) {
                                failed(OwnCluster.messageOf(failure));
                            }
                        },
                        own.scheduler());
    }

    /// Thread-safe.
    void stop() {
        isStopped = true;
    }

    private void later(Duration pause) {
        own.scheduler().schedule(pause.toNanos(), this::step);
    }

    private void failed(String why) {
        Sites sites = own.sites();
        String whole = SourceHistory.problemOf(sites.standby(), why);
        // A stop stays until it is resolved, also while the source fails in other ways.
        String problem = sites.standby().isStopped()
                ? sites.standby().problem()
                : whole.substring(0, Math.min(whole.length(), PROBLEM_CHARS_MAX));
        // A primary whose predecessor has retired does not need its source any more.
        boolean isNeeded = sites.isStandby() || !sites.own().isPredecessorRetired();
        if (isNeeded && throttle.admit("source", own.clock().nanoTime()) >= 0) {
            if (problem.startsWith(StandbyState.STOPPED)) {
                LOG.log(System.Logger.Level.ERROR, "event=standby_stopped why=\"{0}\"", problem);
            } else {
                LOG.log(System.Logger.Level.WARNING, "event=standby_source_failed why=\"{0}\"", problem);
            }
        }
        if (sites.isStandby() && !problem.equals(sites.standby().problem())) {
            own.member().write(new SiteChange.Problem(problem), _ -> later(RETRY));
        } else {
            later(RETRY);
        }
    }

    /// Does one step, and returns the pause before the next.
    private CompletableFuture<Duration> step(Sites sites) {
        if (SiteApplier.isUnused(own.member().store())) {
            return own.write(new SiteChange.Begin()).thenApply(_ -> Duration.ZERO);
        }
        if (!sites.isStandby()) {
            return compareClaims(sites.own());
        }
        StandbyState standby = sites.standby();
        if (standby.need() == StandbyState.Need.REPAIR) {
            throw SourceHistory.stop("its state hash differs from the source's at entry " + standby.index());
        }
        if (standby.need() == StandbyState.Need.ENTRIES && standby.primary() instanceof LogState known) {
            long askedMillis = own.millis();
            return source.read(standby.primaryId(), own.report(standby))
                    .thenComposeAsync(page -> follow(standby, known, page, askedMillis), own.scheduler());
        }
        if (standby.copy() instanceof FullCopy copy && failures < COPY_FAILURES_MAX) {
            return standby.hasCompleteCopy()
                    ? CompletableFuture.completedFuture(LEADER_CHECK)
                    : source.readCopy(copy, standby.receivedBytes())
                            .thenCompose(bytes ->
                                    own.write(new SiteChange.CopyPart(copy.id(), standby.receivedBytes(), bytes)))
                            .thenApply(_ -> Duration.ZERO);
        }
        return beginCopy(standby);
    }

    private CompletableFuture<Duration> follow(
            StandbyState standby, LogState primary, PrimarySource.Page page, long askedMillis) {
        SiteChange.Follow read = SourceHistory.checkEntries(standby, primary, page);
        if (read.entries().isEmpty()) {
            checkNotSuperseded(primary, page.source());
        }
        read.entries().forEach(this::checkSupported);
        StandbyState.Progress known = read.progress();
        long caughtUpMillis = page.isAtEnd() ? askedMillis + page.waitedMillis() : 0;
        var progress = new StandbyState.Progress(known.endRevision(), known.completeMillis(), caughtUpMillis, 0);
        Duration pause = !page.isAtEnd()
                ? Duration.ZERO
                : BETWEEN_PAGES.plus(read.entries().isEmpty() ? source.idlePause() : Duration.ZERO);
        return own.write(new SiteChange.Follow(read.afterIndex(), read.entries(), read.stateHash(), progress))
                .thenApply(_ -> pause);
    }

    /// Refuses a source from which another standby has taken over. The source gets no more writes,
    /// so this standby would seem to be current forever.
    private void checkNotSuperseded(LogState primary, PrimarySource.Identity found) {
        if (found.rivalOf(own.id(), primary.site().generation()) instanceof Successor rival) {
            throw new StandbyControl.Refused("cluster " + OwnCluster.hex(rival.clusterId()) + " at "
                    + String.join(",", rival.clientUrls())
                    + " has taken over from the source, so this standby gets no new writes: restart all members with"
                    + " that cluster, or its backup, in --standby-of, and run `ctl standby rejoin`");
        }
    }

    /// Refuses an entry that would stop every member of the standby when it is applied.
    private void checkSupported(SiteChange.Entry entry) {
        List<Command> commands;
        try {
            commands = LogReplay.decode(entry).commands();
        } catch (IllegalArgumentException e) {
            throw unsupported("an entry that this version cannot read (" + e.getMessage() + ")");
        }
        MembershipState membership = own.member().store().membership();
        for (Command command : commands) {
            if (command.unwrap() instanceof Command.RaiseFeatureLevel(var level) && level > membership.featureLevel()) {
                throw unsupported("feature level " + level);
            }
            if (FeatureGate.refusal(command, membership, modules) instanceof ModuleRejection(var text)) {
                throw unsupported("a request that the standby cannot apply (" + text + ")");
            }
        }
    }

    private static StandbyControl.Refused unsupported(String what) {
        return new StandbyControl.Refused("the primary uses " + what
                + ": run the primary's version and plug-ins on all members of the standby,"
                + " and raise or remove their --feature-level-max");
    }

    private CompletableFuture<Duration> beginCopy(StandbyState standby) {
        boolean isRepeated = standby.problem().startsWith(StandbyState.STOPPED)
                || standby.problem().startsWith(OwnCluster.NO_SPACE)
                || standby.problem().startsWith(CopyInstaller.UNUSABLE);
        if (standby.primary() != null && standby.problem().startsWith(CopyInstaller.UNUSABLE)) {
            throw SourceHistory.stop(standby.problem());
        }
        if (isRepeated && nextCopyNanos - own.clock().nanoTime() > 0) {
            return CompletableFuture.completedFuture(RETRY);
        }
        if (FeatureGate.isPending(own.member().store().membership())
                && own.member().store().membership().members().values().stream().allMatch(MemberRecord::hasStarted)) {
            // A new cluster is about to raise its feature level, which the copy may need.
            return CompletableFuture.completedFuture(LEADER_CHECK);
        }
        return source.openCopy(standby.primaryId(), own.report(standby))
                .thenComposeAsync(
                        opened -> {
                            nextCopyNanos = own.clock().nanoTime() + BETWEEN_COPIES.toNanos();
                            SourceHistory.checkCopy(
                                    standby, own.member().store().revision(), opened);
                            return checkContinues(standby)
                                    .thenComposeAsync(_ -> own.beginCopy(opened.copy()), own.scheduler())
                                    .thenApply(_ -> Duration.ZERO);
                        },
                        own.scheduler());
    }

    /// The operator has given up the standby's data only for the history of the copy that was begun.
    private CompletableFuture<?> checkContinues(StandbyState standby) {
        if (standby.primary() == null || !(standby.copy() instanceof FullCopy begun)) {
            return CompletableFuture.completedFuture(true);
        }
        var atCopy = new StandbyReport(own.id(), own.clientUrls(), begun.index(), standby.lagMillis(own.millis()), 0);
        return source.read(begun.clusterId(), atCopy).thenAccept(page -> SourceHistory.checkContinues(begun, page));
    }

    /// Makes sure that only one of this cluster and its source accepts writes: the one that was
    /// promoted later. The same holds for two standbys of one source that were both promoted.
    private CompletableFuture<Duration> compareClaims(SiteState site) {
        if (site.role() != SiteRole.PRIMARY) {
            return CompletableFuture.completedFuture(RETRY);
        }
        // The revision must be the same in every attempt, because a backup keeps the first one.
        var self = new Successor(
                own.id(), site.generation(), Math.max(1, site.lostWrites().revision()), own.clientUrls());
        return source.retire(site.predecessor(), self).thenCompose(other -> {
            if (other.predecessor() == own.id() && other.generation() > site.generation()) {
                var successor =
                        new Successor(other.clusterId(), other.generation(), other.revision(), other.clientUrls());
                return own.write(new SiteChange.Retire(successor)).thenApply(_ -> RETRY);
            }
            if (other.clusterId() == site.predecessor()
                    && other.rivalOf(own.id(), site.generation()) instanceof Successor rival) {
                return own.write(new SiteChange.Retire(rival)).thenApply(_ -> RETRY);
            }
            if (!site.isPredecessorRetired() && other.clusterId() == site.predecessor() && !other.isPrimary()) {
                return own.write(new SiteChange.PredecessorRetired()).thenApply(_ -> RETRY);
            }
            // Wake early if the role changes meanwhile.
            return own.await(() -> !own.sites().isPrimary(), RETRY, site.isPredecessorRetired() ? CLAIM_CHECK : RETRY)
                    .thenApply(_ -> Duration.ZERO);
        });
    }
}
