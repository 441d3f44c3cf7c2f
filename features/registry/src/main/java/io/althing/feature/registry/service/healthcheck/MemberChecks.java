package io.althing.feature.registry.service.healthcheck;

import io.althing.feature.registry.service.healthcheck.probe.CheckResult;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.Health;
import io.althing.node.ClusterHealth;
import io.althing.node.Member;
import io.althing.platform.concurrent.Background;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.controller.ControllerSpec;
import io.althing.store.data.Limit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs this member's share of the registry's health checks. Each check is run by one of the
/// members that hold a [CheckRunnerLease]. When a member fails, the others take over its checks as
/// soon as its lease ends. See [Assignment] for the exceptions.
public final class MemberChecks implements Controller, CheckSchedule.Timers {
    public static final ControllerSpec SPEC = ControllerSpec.atEveryMember("health-checks", MemberChecks::new);

    /// The maximum number of checks that a member runs, or reports as not run, at the same time.
    @Limit(
            of = "health checks that a member runs at the same time",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "the others wait")
    public static final int RUNS_MAX = 1_000;

    /// The polling interval. Polling is needed because no watch reports changes of the members or
    /// of their health.
    private static final long ROUND_MILLIS = 1_500;

    /// The minimum pause after a new assignment, because many checks are often registered together.
    private static final long PAUSE_MILLIS_MIN = 50;

    /// After a new assignment, the controller pauses this many times as long as the assignment
    /// took. So assignments use only a small part of the scheduler's time, however often the checks
    /// change.
    private static final int PAUSE_FACTOR = 20;

    /// The inputs of an assignment. It is recomputed when they change.
    private record Basis(long revisionOfChecks, List<Long> runners, List<Member.MemberView> members) {}

    private final ControllerContext context;
    private final MemberCheckRegistry registry;
    private final CheckProbes probes;
    private final CheckMetrics metrics;
    private final CheckSchedule schedule;
    private @Nullable Basis basis;
    private Assignment assignment = Assignment.NONE;

    private MemberChecks(ControllerContext context) {
        this.context = context;
        this.registry = new MemberCheckRegistry(context);
        this.probes = context.provided(CheckProbes.class);
        this.metrics = context.provided(CheckMetrics.class);
        this.schedule = new CheckSchedule(registry, this::probe, this, context.random());
        context.watch(RegistryModule.MACHINE, RegistryView.changesOfChecksToRun());
        context.watch(RegistryModule.MACHINE, RegistryView.changesOfCheckRunners());
    }

    @Override
    public CompletionStage<Long> reconcile(long nowMillis) {
        long beginNanos = context.nanoTime();
        Basis current = registry.read(view -> new Basis(
                view.revisionOfChecksToRun(),
                view.checkRunners(),
                context.member().members()));
        if (current.equals(basis)) {
            if (!assignment.stranded().isEmpty()) {
                Background.logFailure(context.health().thenAccept(this::reportStranded));
            }
            return Controller.next(current.runners().isEmpty() ? IDLE : ROUND_MILLIS);
        }
        List<Check> checks = registry.read(RegistryView::checksToRun);
        assignment = Assignment.of(context.member().status().memberId(), checks, current.runners(), current.members());
        schedule.setChecks(assignment.toRun());
        metrics.checks = assignment.toRun().size();
        basis = current;
        long pauseMillis = TimeUnit.NANOSECONDS.toMillis(PAUSE_FACTOR * (context.nanoTime() - beginNanos));
        var paused = new CompletableFuture<Long>();
        context.schedule(Math.max(PAUSE_MILLIS_MIN, pauseMillis), () -> paused.complete(ROUND_MILLIS));
        return paused;
    }

    /// Reports the checks that no member can run as critical. A member without a lease may be about
    /// to get its first one, so its checks are reported only if the leader also considers it down.
    private void reportStranded(ClusterHealth health) {
        assignment.stranded().stream()
                .filter(each ->
                        each.owner() == null || !health.isAlive(each.owner().id()))
                .filter(each -> registry.check(each.id()) instanceof Check check
                        && (check.health() != Health.CRITICAL || !check.output().equals(each.output())))
                .limit(RUNS_MAX)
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
