package io.althing.node.standby;

import io.althing.node.PrimarySource;
import io.althing.node.StandbyControl;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.LogState;
import io.althing.store.cluster.LostWrites;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.cluster.SiteRole;
import io.althing.store.cluster.Sites;
import io.althing.store.cluster.StandbyState;
import io.althing.store.cluster.Successor;
import io.althing.store.command.SiteChange;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// One promotion, which turns a standby into the primary. It runs at the member that received the
/// request, which need not be the leader.
///
/// 1. For a planned switch, wait until the standby has caught up once more, because the next step
///    stops all writes.
/// 2. Ask the primary to *retire*, which means to stop accepting writes. A planned switch needs
///    that; other promotions go on without it.
/// 3. Wait until the standby has everything that it can still get.
/// 4. If writes may be lost, wait until the primary's clients have given up their locks.
/// 5. Write the entry that promotes the cluster.
///
/// Each attempt has a new number, its *generation*. The standby concludes that nothing is lost only
/// if the primary has retired for this very generation. A retirement for an earlier attempt proves
/// nothing, because an operator may have undone it, and the primary may have accepted writes since.
final class PromotionSteps {

    private static final Duration POLL = Duration.ofMillis(20);

    /// How long an unplanned promotion waits for a source that gives it nothing.
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /// How long a planned switch waits without progress. A primary with a backup as the only link
    /// needs up to an upload interval.
    private static final Duration SWITCH_PATIENCE = Duration.ofSeconds(60);
    /// How long a planned switch waits for the end of a problem that the standby reports.
    private static final Duration PROBLEM_PATIENCE = Duration.ofSeconds(3);

    private final OwnCluster own;
    private final @Nullable PrimarySource source;
    private final PrimarySilence silence;
    private final Caller caller;
    private final StandbyControl.Promotion promotion;
    private final Duration lockWait;
    private final long generation;

    PromotionSteps(
            OwnCluster own,
            @Nullable PrimarySource source,
            PrimarySilence silence,
            Caller caller,
            StandbyControl.Promotion promotion,
            Duration lockWait) {
        this.own = own;
        this.source = source;
        this.silence = silence;
        this.caller = caller;
        this.promotion = promotion;
        this.lockWait = lockWait;
        Sites sites = own.sites();
        long ofPrimary = sites.standby().primary() instanceof LogState primary
                ? primary.site().nextGeneration()
                : 0;
        this.generation = Math.max(own.millis(), Math.max(ofPrimary, sites.own().nextGeneration()));
    }

    CompletableFuture<StandbyControl.Promoted> run() {
        check();
        CompletableFuture<?> drained = CompletableFuture.completedFuture(true);
        if (own.sites().isStandby() && source instanceof PrimarySource from) {
            drained = promotion.mayLoseWrites() ? drain(from) : awaitReadiness().thenCompose(_ -> drain(from));
        }
        return drained.thenCompose(_ -> awaitLocks()).thenCompose(_ -> write());
    }

    /// Checks that the standby could finish a planned switch, and would accept writes afterwards.
    private CompletableFuture<?> awaitReadiness() {
        for (MemberAlarm alarm : own.member().store().alarms()) {
            if (alarm.kind().refusesPuts() || alarm.kind() == MemberAlarm.Kind.CORRUPT) {
                throw notBegun("this cluster has the alarm " + alarm.kind() + ", so it would refuse writes");
            }
        }
        long caughtUpMillis = own.sites().standby().progress().caughtUpMillis();
        return awaitCatchUp(caughtUpMillis, SWITCH_PATIENCE.dividedBy(PROBLEM_PATIENCE));
    }

    /// Waits until the standby has reached the end of its source's log once more. The absence of a
    /// problem would prove less: a standby that is behind may not have met the entry that it cannot
    /// apply.
    private CompletableFuture<Boolean> awaitCatchUp(long earlierMillis, long rounds) {
        BooleanSupplier hasCaughtUp = () -> {
            StandbyState standby = own.sites().standby();
            return standby.need() == StandbyState.Need.ENTRIES
                    && standby.problem().isEmpty()
                    && standby.progress().caughtUpMillis() > earlierMillis;
        };
        return own.await(hasCaughtUp, POLL, PROBLEM_PATIENCE).thenCompose(isReady -> {
            if (isReady) {
                return CompletableFuture.completedFuture(true);
            }
            String problem = own.sites().standby().problem();
            if (!problem.isEmpty()) {
                throw notBegun("this standby does not follow: " + problem);
            }
            if (rounds == 1) {
                throw notBegun("this standby has not caught up within " + SWITCH_PATIENCE.toSeconds() + " s");
            }
            return awaitCatchUp(earlierMillis, rounds - 1);
        });
    }

    private static StandbyControl.Refused notBegun(String why) {
        return new StandbyControl.Refused("the switch has not asked the primary to retire, because " + why
                + ". Remove the cause, and repeat the switch. If the primary is lost, run `ctl standby promote`");
    }

    private void check() {
        Sites sites = own.sites();
        if (own.member().isPrimary()) {
            throw new StandbyControl.Refused("this cluster is the primary already");
        }
        if (sites.own().role() != SiteRole.RETIRED && sites.standby().primary() == null) {
            throw new StandbyControl.Refused("this standby has no data yet: see `ctl standby status`");
        }
        if (sites.standby().need() == StandbyState.Need.REPAIR && !promotion.isDivergenceAccepted()) {
            throw new StandbyControl.Refused(
                    "the data of this standby differs from the primary's. Replace it with `ctl standby rejoin`,"
                            + " restore a backup, or promote it as it is with --accept-divergence");
        }
        boolean isFollowing = sites.standby().need() == StandbyState.Need.ENTRIES
                && !sites.standby().isStopped();
        if (!promotion.mayLoseWrites() && (source == null || !isFollowing)) {
            throw new StandbyControl.Refused(
                    "a planned switch needs a standby that follows its primary, and a member with --standby-of:"
                            + " see `ctl standby status`");
        }
    }

    private boolean hasEverything() {
        StandbyState standby = own.sites().standby();
        return standby.need() == StandbyState.Need.ENTRIES
                && standby.primary() instanceof LogState primary
                && primary.site().hasRetiredFor(own.id(), generation);
    }

    private CompletableFuture<?> drain(PrimarySource from) {
        StandbyState standby = own.sites().standby();
        if (standby.need() != StandbyState.Need.ENTRIES) {
            // The source may be a cluster that this standby has never followed.
            return CompletableFuture.completedFuture(true);
        }
        var request = from.retire(standby.primaryId(), new Successor(own.id(), generation, 0, own.clientUrls()));
        if (promotion.mayLoseWrites()) {
            return awaitEntries(PATIENCE);
        }
        return request.exceptionally(failure -> {
                    throw notSwitched("the primary was not reached: " + OwnCluster.messageOf(failure));
                })
                .thenCompose(primary -> {
                    if (primary.isPrimary()) {
                        throw notSwitched("the source has refused to retire, because it is not the cluster that this"
                                + " standby has followed");
                    }
                    if (primary.successor() instanceof Successor other && other.clusterId() != own.id()) {
                        throw notSwitched("the primary has retired for another standby, which is at "
                                + String.join(",", other.clientUrls()));
                    }
                    return awaitEntries(SWITCH_PATIENCE);
                });
    }

    private static StandbyControl.Refused notSwitched(String why) {
        return new StandbyControl.Refused("this cluster is still a standby: " + why
                + ". Repeat the switch. If the primary has retired and must go on, run `ctl standby promote` there");
    }

    /// Waits until the standby has the primary's last entry, or has made no progress for
    /// `patience`. A primary that goes on writing, and has not seen the request to retire, is not
    /// waited for.
    private CompletableFuture<Boolean> awaitEntries(Duration patience) {
        long index = own.sites().standby().index();
        long beganMillis = own.millis();
        return own.await(this::hasEverything, POLL, patience).thenCompose(hasAll -> {
            StandbyState standby = own.sites().standby();
            boolean isCatchingUp = standby.index() > index && standby.progress().caughtUpMillis() < beganMillis;
            return !hasAll && isCatchingUp ? awaitEntries(patience) : CompletableFuture.completedFuture(hasAll);
        });
    }

    private CompletableFuture<Boolean> awaitLocks() {
        if (hasEverything()) {
            return CompletableFuture.completedFuture(true);
        }
        if (!promotion.mayLoseWrites()) {
            throw notSwitched(
                    "the primary's last entries have not arrived within " + SWITCH_PATIENCE.toSeconds() + " s");
        }
        // Behind a backup, the primary may have granted a lock long after its last upload.
        Duration silent = source != null && source.showsLife()
                ? silence.observe(own.sites().standby(), own.clock().nanoTime())
                : Duration.ZERO;
        return own.await(this::hasEverything, POLL, lockWait.minus(silent));
    }

    private CompletableFuture<StandbyControl.Promoted> write() {
        check();
        long lastRevision = own.member().store().revision();
        long completeMillis = own.sites().standby().progress().completeMillis();
        var promote = new SiteChange.Promote(own.id(), generation, !hasEverything() && promotion.mayLoseWrites());
        return own.write(promote.onBehalfOf(caller)).thenApply(isDone -> {
            if (!isDone) {
                throw new StandbyControl.Refused(
                        "the role of this cluster has changed meanwhile: see `ctl standby status`");
            }
            LostWrites lost = own.sites().own().lostWrites();
            boolean hasLostNothing = !promote.mayLoseWrites();
            return new StandbyControl.Promoted(
                    hasLostNothing,
                    lastRevision,
                    completeMillis,
                    hasLostNothing ? lastRevision : Math.max(lastRevision, lost.revision()));
        });
    }
}
