package io.althing.feature.registry.service.healthcheck;

import io.althing.feature.registry.service.healthcheck.probe.CheckResult;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.node.ClusterHealth;
import io.althing.node.Member;
import io.althing.platform.concurrent.Background;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.read.ChangeFeed;
import io.althing.store.data.Limit;
import io.althing.store.watch.KeyEvent;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs this member's share of the registry's health checks. Each check is run by one of the
/// members that hold a [CheckRunnerLease]. When a member fails, the others take over its checks as
/// soon as its lease ends. See [Assignment] for the exceptions.
public final class MemberChecks implements Controller, CheckSchedule.Timers, ChangeFeed.Listener {
    public static final ControllerSpec SPEC = ControllerSpec.atEveryMember("health-checks", MemberChecks::new);

    /// The maximum number of checks that a member runs at once, or reports as not run for a team.
    @Limit(
            of = "health checks that a member runs at the same time",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "the others wait")
    public static final int RUNS_MAX = 1_000;

    /// The polling interval. Polling is needed because no watch reports changes of the members or
    /// of their health.
    private static final long ROUND_MILLIS = 1_500;

    private static final long REPORT_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// All checks are assigned again when this changes. Otherwise only the changed checks are.
    private record Basis(List<Long> runners, List<Member.MemberView> members) {}

    private final ControllerContext context;
    private final MemberCheckRegistry registry;
    private final CheckProbes probes;
    private final CheckMetrics metrics;
    private final CheckSchedule schedule;
    private final Set<CheckId> changed = new LinkedHashSet<>();
    private final Map<String, Map<CheckId, Assignment.Stranded>> strandedByOwner = new TreeMap<>();
    private @Nullable Basis basis;
    private long reportedNanos;

    private MemberChecks(ControllerContext context) {
        this.context = context;
        this.registry = new MemberCheckRegistry(context);
        this.probes = context.provided(CheckProbes.class);
        this.metrics = context.provided(CheckMetrics.class);
        this.schedule = new CheckSchedule(registry, this::probe, this, context.random());
        this.reportedNanos = context.nanoTime();
        context.follow(RegistryModule.MACHINE, RegistryView.keysOfChecks(), restart() + 1, this);
        context.watch(RegistryModule.MACHINE, RegistryView.changesOfCheckRunners());
    }

    @Override
    public long restart() {
        basis = null;
        context.wake();
        return context.member().store().revision();
    }

    @Override
    public void changed(List<KeyEvent> events) {
        if (basis != null && !basis.runners().isEmpty()) {
            events.forEach(
                    each -> changed.add(RegistryView.idOfCheck(each.pair().key())));
            context.wake();
        }
    }

    @Override
    public CompletionStage<Long> reconcile(long nowMillis) {
        var current = new Basis(
                registry.read(RegistryView::checkRunners), context.member().members());
        boolean isNew = !current.equals(basis);
        // If this pass fails, the next one assigns all checks.
        basis = null;
        List<Check> checks = registry.read(view -> isNew ? view.checksToRun() : view.checksToRun(changed));
        var assignment =
                Assignment.of(context.member().status().memberId(), checks, current.runners(), current.members());
        if (isNew) {
            schedule.setChecks(assignment.toRun());
            metrics.checks = assignment.toRun().size();
            strandedByOwner.clear();
        } else {
            metrics.checks = schedule.replaceChecks(changed, assignment.toRun());
            strandedByOwner.values().forEach(own -> changed.forEach(own::remove));
            strandedByOwner.values().removeIf(Map::isEmpty);
        }
        for (Assignment.Stranded each : assignment.stranded()) {
            strandedByOwner
                    .computeIfAbsent(registry.ownerOf(each.id()), _ -> new LinkedHashMap<>())
                    .put(each.id(), each);
        }
        changed.clear();
        basis = current;
        if (!strandedByOwner.isEmpty() && context.nanoTime() - reportedNanos >= REPORT_PAUSE_NANOS) {
            reportedNanos = context.nanoTime();
            Background.logFailure(context.health().thenAccept(this::reportStranded));
        }
        return Controller.next(current.runners().isEmpty() ? IDLE : ROUND_MILLIS);
    }

    /// Reports the checks that no member can run as critical. A member without a lease may be about
    /// to get its first one, so its checks are reported only if the leader also considers it down.
    private void reportStranded(ClusterHealth health) {
        strandedByOwner.values().stream()
                .flatMap(own -> own.values().stream()
                        .filter(each -> each.owner() == null
                                || !health.isAlive(each.owner().id()))
                        .limit(RUNS_MAX))
                .forEach(each -> registry.report(each.id(), Health.CRITICAL, each.output()));
    }

    private void probe(String owner, CheckDefinition definition, Consumer<CheckResult> reply) {
        metrics.runs.increment();
        probes.run(owner, definition, result -> context.execute(() -> reply.accept(result)));
    }

    @Override
    public long nanoTime() {
        return context.nanoTime();
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        context.schedule(TimeUnit.NANOSECONDS.toMillis(delayNanos), task);
    }
}
