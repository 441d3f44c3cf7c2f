package io.althing.feature.stacks.service;

import static io.althing.feature.stacks.state.StackTables.DRIFTS;
import static io.althing.feature.stacks.state.StackTables.JOURNAL;
import static io.althing.feature.stacks.state.StackTables.LOCKS;
import static io.althing.feature.stacks.state.StackTables.STACKS;
import static io.althing.feature.stacks.state.StackTables.WAITERS;

import io.althing.platform.metrics.PrometheusText;
import io.althing.store.data.Limit;
import io.althing.store.module.KeyspaceView;
import java.util.List;

/// The metrics of all stacks, computed from one state of the store.
///
/// @param checks the latest drift check of each stack that an agent has checked
public record StackMetrics(
        int stacks,
        int locks,
        int waiting,
        double oldestLockSeconds,
        long interrupted,
        long plans,
        List<Check> checks) {
    @Limit(
            of = "stacks that the metrics look at",
            per = Limit.Per.CLUSTER,
            beyond = "the later names are only counted",
            unshared = "it only shortens a report for operators")
    private static final int STACKS_MAX = 1_000;

    /// The result of the latest drift check of one stack.
    public record Check(String stack, int resources, boolean hasFailed, double ageSeconds) {}

    public static StackMetrics of(KeyspaceView keys, long nowMillis) {
        List<String> names = STACKS.all().keys(keys, STACKS_MAX);
        long oldestMillis = LOCKS.all().values(keys, STACKS_MAX).stream()
                .mapToLong(holder -> holder.sinceMillis())
                .reduce(nowMillis, Math::min);
        return new StackMetrics(
                STACKS.all().count(keys),
                LOCKS.all().count(keys),
                WAITERS.all().count(keys),
                (nowMillis - oldestMillis) / 1e3,
                names.stream()
                        .filter(name -> !JOURNAL.where(name).isEmpty(keys) && !LOCKS.contains(keys, name))
                        .count(),
                names.stream()
                        .mapToLong(name -> StackMessages.pendingPlans(keys, name))
                        .sum(),
                DRIFTS.all().rows(keys, STACKS_MAX).stream()
                        .map(row -> new Check(
                                row.key(),
                                row.value().count(),
                                !row.value().error().isEmpty(),
                                Math.max(0, nowMillis - row.value().checkedMillis()) / 1e3))
                        .toList());
    }

    public void write(PrometheusText out) {
        out.gauge("althing_stacks", "Stacks, each with a state of Terraform.").sample(stacks);
        out.gauge("althing_stack_locks", "States that are locked.").sample(locks);
        out.gauge("althing_stack_lock_waiters", "Clients that wait for the lock of a state.")
                .sample(waiting);
        out.gauge("althing_stack_oldest_lock_seconds", "For how long the oldest lock of a state has been held.")
                .sample(oldestLockSeconds);
        out.gauge("althing_stacks_interrupted", "Stacks with an interrupted apply that needs `ctl stack recover`.")
                .sample(interrupted);
        out.gauge("althing_stack_pending_plans", "Plans that wait for approval.")
                .sample(plans);
        out.gauge("althing_stack_drifted_resources", "Resources that differed at the last check of a stack.");
        checks.forEach(check -> out.sample(check.resources, "stack", check.stack));
        out.gauge("althing_stack_drift_check_failed", "1 if the last check of a stack has failed, else 0.");
        checks.forEach(check -> out.sample(check.hasFailed ? 1 : 0, "stack", check.stack));
        out.gauge("althing_stack_drift_check_age_seconds", "Time since an agent has last checked a stack.");
        checks.forEach(check -> out.sample(check.ageSeconds, "stack", check.stack));
    }
}
