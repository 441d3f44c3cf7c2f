package io.althing.feature.registry.service.healthcheck;

import io.althing.feature.registry.service.healthcheck.probe.CheckRunner;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.Health;
import io.althing.node.ClusterHealth;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.ProtocolContext;
import io.althing.platform.TargetNetworks;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.waiting.WatchSubscription;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.command.Command;
import io.althing.store.data.KeyRange;
import io.althing.store.watch.StoreWatcher.PollResult;
import io.althing.store.watch.WatchHub;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Runs this member's share of the registry's checks. Each check is run by one of the members that
/// renew a lease; when a member fails, the others take its checks over as soon as the lease ends.
/// See [Assignment] for the exceptions. Without checks there is a watch, and nothing else. Any thread.
public final class MemberChecks implements MetricsSource, AutoCloseable {
    private static final Duration LEASE_TTL = Duration.ofSeconds(5);
    private static final Duration RENEWAL_INTERVAL = Duration.ofMillis(1500);
    private static final int RUNS_MAX = 1000;

    /// Many checks are often registered together.
    private static final long REFRESH_DELAY_NANOS = Duration.ofMillis(50).toNanos();

    /// Reading the checks takes at most this part of the time of a thread, however often they change.
    private static final int PAUSE_FACTOR = 20;

    private final ProtocolContext context;
    private final TargetNetworks networks;
    private final Member member;
    private final MemberCheckRegistry registry;
    private final Map<KeyRange, WatchSubscription> subscriptions = new ConcurrentHashMap<>();
    private final AtomicBoolean isRefreshDue = new AtomicBoolean();
    private volatile long refreshDelayNanos = REFRESH_DELAY_NANOS;

    /// Written under the lock.
    private volatile @Nullable Share share;

    /// Written under the lock.
    private volatile Assignment assignment = Assignment.NONE;

    private volatile boolean isClosed;

    /// What exists while there are checks.
    private record Share(CheckRunner runner, CheckSchedule schedule, long lease, ScheduledFuture<?> renewal) {}

    /// @param networks where checks may connect to
    public MemberChecks(ProtocolContext context, TargetNetworks networks) {
        this.context = context;
        this.networks = networks;
        this.member = context.member();
        this.registry = new MemberCheckRegistry(member);
        watch(RegistryView.changesOfChecksToRun());
        watch(RegistryView.changesOfCheckRunners());
        refreshLater();
    }

    private void watch(KeyRange range) {
        WatchHub hub = member.store().watches(RegistryModule.NUMBER);
        WatchSubscription subscription = context.watch(hub, range, 0, result -> {
            // After a snapshot from the leader, changes can be missing.
            if (result instanceof PollResult.Compacted && !isClosed) {
                watch(range);
            }
            refreshLater();
        });
        WatchSubscription before = subscriptions.put(range, subscription);
        if (before != null) {
            before.close();
        }
    }

    private void refreshLater() {
        if (!isClosed && isRefreshDue.compareAndSet(false, true)) {
            try {
                context.timers()
                        .schedule(
                                () -> Thread.startVirtualThread(this::refresh),
                                refreshDelayNanos,
                                TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException _) {
                // The member stops.
                isClosed = true;
            }
        }
    }

    private synchronized void refresh() {
        isRefreshDue.set(false);
        if (isClosed) {
            return;
        }
        long begin = System.nanoTime();
        RegistryView view = registry.view();
        List<Check> checks = view.checksToRun();
        if (checks.isEmpty()) {
            stop();
            return;
        }
        Share current = share;
        if (current == null) {
            current = start();
            share = current;
        }
        assignment = Assignment.of(member.status().memberId(), checks, view.checkRunners(), member.members());
        current.schedule().setChecks(assignment.toRun());
        refreshDelayNanos = Math.max(REFRESH_DELAY_NANOS, PAUSE_FACTOR * (System.nanoTime() - begin));
    }

    private Share start() {
        var runner = new CheckRunner(networks, RUNS_MAX);
        long lease = member.randomId();
        var renewal = context.timers()
                .scheduleWithFixedDelay(() -> renew(lease), 0, RENEWAL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        return new Share(runner, new CheckSchedule(registry, runner, context.timers()), lease, renewal);
    }

    /// Grants the lease first, and again if it has expired, as after a pause of this process.
    private void renew(long lease) {
        long self = member.status().memberId();
        var runChecks = new RegistryOperation.RunChecks(self, lease);
        member.keepAlive(lease, outcome -> {
            if (!(outcome instanceof Outcome.Answered<Long>(var ttlSeconds))) {
                return;
            }
            if (ttlSeconds == 0) {
                var grant = new Command.GrantLease(lease, LEASE_TTL);
                member.write(grant.onBehalfOf(Caller.of(User.ROOT)), _ -> registry.write(runChecks));
            } else if (!registry.view().checkRunners().contains(self)) {
                // The write after the grant was lost, as when the leader changed.
                registry.write(runChecks);
            }
        });
        if (!assignment.members().equals(member.members())) {
            refreshLater();
        } else if (!assignment.stranded().isEmpty()) {
            member.health(health -> Thread.startVirtualThread(() -> reportStranded(health)));
        }
    }

    /// A member without a lease may be about to get its first one, so the leader must miss it, too.
    private void reportStranded(ClusterHealth health) {
        if (health.leaderId() == 0) {
            return;
        }
        assignment.stranded().stream()
                .filter(each ->
                        each.owner() == null || !health.isAlive(each.owner().id()))
                .filter(each -> registry.check(each.id()) instanceof Check check
                        && (check.health() != Health.CRITICAL || !check.output().equals(each.output())))
                .limit(RUNS_MAX)
                .forEach(each -> registry.report(each.id(), Health.CRITICAL, each.output()));
    }

    private void stop() {
        Share current = share;
        if (current != null) {
            current.renewal().cancel(false);
            current.schedule().close();
            current.runner().close();
            // The others take over at once.
            member.write(new Command.RevokeLease(current.lease()).onBehalfOf(Caller.of(User.ROOT)), _ -> {});
            share = null;
            assignment = Assignment.NONE;
        }
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        Share current = share;
        out.gauge("althing_health_checks", "Health checks that this member runs.")
                .sample(current == null ? 0 : current.schedule().size());
        out.counter("althing_health_check_runs_total", "Runs of health checks by this member.")
                .sample(current == null ? 0 : current.runner().runCount());
    }

    @Override
    public void close() {
        isClosed = true;
        subscriptions.values().forEach(WatchSubscription::close);
        synchronized (this) {
            stop();
        }
    }
}
