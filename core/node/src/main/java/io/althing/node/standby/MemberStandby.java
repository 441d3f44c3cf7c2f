package io.althing.node.standby;

import io.althing.node.CommittedLog;
import io.althing.node.Member;
import io.althing.node.PrimarySource;
import io.althing.node.StandbyControl;
import io.althing.node.environment.Environment;
import io.althing.store.SiteApplier;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.FullCopy;
import io.althing.store.cluster.SiteRole;
import io.althing.store.cluster.SiteState;
import io.althing.store.cluster.Sites;
import io.althing.store.cluster.StandbyState;
import io.althing.store.cluster.Successor;
import io.althing.store.command.GrantedLease;
import io.althing.store.command.SiteChange;
import io.althing.store.module.StateMachineModules;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Implements [StandbyControl], and connects the other classes of this package to one member. In a
/// standby cluster, it starts following the primary, and runs promotions. In a primary, it serves
/// the requests of the standbys. Thread-safe.
public final class MemberStandby implements StandbyControl {

    /// How long a member keeps the store that a full copy has replaced.
    static final Duration REPLACED_KEPT = Duration.ofDays(7);

    private static final System.Logger LOG = System.getLogger(MemberStandby.class.getName());
    private static final Duration REPLACED_CHECK = Duration.ofMinutes(10);
    private static final Duration LOCK_WAIT_MAX = Duration.ofMinutes(1);

    private final OwnCluster own;
    private final StateMachineModules modules;
    private final PrimaryLog primaryLog;
    private final PrimarySilence silence = new PrimarySilence();
    private volatile @Nullable PrimarySource source;
    private volatile @Nullable StandbyFollower follower;
    private volatile String sourceName = "";

    /// Creates the object. It runs on the scheduler of leases, which a standby does not need
    /// otherwise, and which never waits for the disk.
    public MemberStandby(Member member, CommittedLog log, Environment environment) {
        this.own = new OwnCluster(member, environment.leases(), environment.monotonicClock());
        this.modules = environment.modules();
        this.primaryLog = new PrimaryLog(own, log, environment.readers());
        deleteReplacedLater(environment);
    }

    private void deleteReplacedLater(Environment environment) {
        environment.background().schedule(REPLACED_CHECK.toNanos(), () -> {
            try {
                environment.engines().deleteReplacedBefore(own.member().time().timestampAgo(REPLACED_KEPT.toMillis()));
            } catch (UncheckedIOException e) {
                LOG.log(System.Logger.Level.WARNING, "event=replaced_store_not_deleted why=\"{0}\"", e.getMessage());
            }
            deleteReplacedLater(environment);
        });
    }

    /// Announces that [#follow] will be called. Call it before the member serves clients.
    ///
    /// A cluster that has never held data becomes a standby. Any other cluster keeps its role,
    /// because the flag that names the source may be left over or mistaken.
    public void expect(String name) {
        sourceName = name;
    }

    /// Starts to follow a source. Call it at most once.
    public void follow(PrimarySource from) {
        source = from;
        var started = new StandbyFollower(own, from, silence, modules);
        follower = started;
        own.scheduler().execute(started::step);
    }

    /// Stops following, so that the closing of the source is not reported as a problem.
    public void stop() {
        if (follower instanceof StandbyFollower running) {
            running.stop();
        }
    }

    /// Returns whether the cluster accepts writes. A new standby refuses them even before its log
    /// says that it is one.
    public boolean isPrimary() {
        StoreView store = own.member().store();
        return (sourceName.isEmpty() || !SiteApplier.isUnused(store))
                && store.sites().isPrimary();
    }

    /// Returns false for a standby that waits for its first copy. It must not answer that no key
    /// exists and that no password is needed.
    public boolean hasData() {
        Sites sites = own.sites();
        return sites.isStandby()
                ? sites.standby().primary() != null
                : sourceName.isEmpty() || !SiteApplier.isUnused(own.member().store());
    }

    @Override
    public String source() {
        return sourceName;
    }

    @Override
    public CompletableFuture<byte[]> answer(byte[] request) {
        return CompletableFuture.completedFuture(request).thenCompose(_ -> RemotePrimary.answer(request, primaryLog));
    }

    /// Retires this cluster for a successor that it has learned of in another way than by a
    /// request.
    public CompletableFuture<?> retireFor(Successor successor) {
        return primaryLog.retire(own.id(), successor);
    }

    @Override
    public CompletableFuture<Promoted> promote(Caller caller, Promotion promotion) {
        Duration lockWait = Objects.requireNonNullElseGet(promotion.lockWait(), this::defaultLockWait);
        CompletableFuture<?> ready = hasData() ? own.current() : CompletableFuture.completedFuture(true);
        return ready.thenComposeAsync(
                _ -> new PromotionSteps(own, source, silence, caller, promotion, lockWait).run(), own.scheduler());
    }

    @Override
    public CompletableFuture<Void> rejoin(Caller caller) {
        if (!(source instanceof PrimarySource from)) {
            return CompletableFuture.failedFuture(new Refused(
                    "this member does not know what to follow: restart all members with --standby-of first"));
        }
        CompletableFuture<?> ready = hasData() ? own.current() : CompletableFuture.completedFuture(true);
        return ready.thenCompose(_ -> {
            StandbyState standby = own.sites().standby();
            SiteState site = own.sites().own();
            if (site.role() == SiteRole.RETIRED && site.successor() instanceof Successor successor) {
                // A successor that is not promoted yet still needs this cluster as its source. The follower
                // opens the copy again, and checks that it comes from the successor.
                return openCopy(from, successor.clusterId(), standby).thenCompose(_ -> writeRejoin(caller));
            }
            if (standby.primary() == null) {
                return writeRejoin(caller);
            }
            // The operator gives up the data for the source as it is now, and not for whatever is there later.
            return openCopy(from, standby.primaryId(), standby)
                    .thenCompose(copy -> writeRejoin(caller).thenCompose(_ -> own.beginCopy(copy)))
                    .thenAccept(_ -> {});
        });
    }

    /// Checks that the source has a copy, and that it fits on the disk. This comes first, because a
    /// rejoin makes a standby stop following, and a retired primary stop serving its standbys.
    private CompletableFuture<FullCopy> openCopy(PrimarySource from, long primaryId, StandbyState standby) {
        return from.openCopy(primaryId, own.report(standby))
                .exceptionally(failure -> {
                    throw new Refused("this cluster keeps its role and its data, because its source has no copy"
                            + " for it: " + OwnCluster.messageOf(failure));
                })
                .thenApply(opened -> {
                    own.checkSpaceFor(opened.copy());
                    return opened.copy();
                });
    }

    private CompletableFuture<Void> writeRejoin(Caller caller) {
        return own.write(new SiteChange.Rejoin().onBehalfOf(caller)).thenAccept(isDone -> {
            if (!isDone) {
                throw new Refused(
                        "this cluster is a primary, and knows of no cluster that has taken over from it, so it"
                                + " keeps its data. Check --endpoints and --standby-of, or delete its data"
                                + " directories");
            }
        });
    }

    @Override
    public Duration defaultLockWait() {
        Duration longest = own.member().store().leases().stream()
                .map(GrantedLease::ttl)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
        return longest.compareTo(LOCK_WAIT_MAX) < 0 ? longest : LOCK_WAIT_MAX;
    }
}
