package io.althing.agent.drift;

import io.althing.client.stack.RemoteStack;
import io.althing.client.stack.StackPlan;
import io.althing.client.stack.StackSummary;
import io.althing.stacks.StackException;
import io.althing.stacks.engine.ApplyResult;
import io.althing.stacks.engine.Stack;
import io.althing.stacks.plan.Plan;
import io.althing.stacks.plan.PlanOptions;
import io.althing.stacks.plan.PlannedAction;
import io.althing.stacks.plan.ResourceChange;
import io.althing.stacks.state.ApplyListener;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// One drift check of a stack. It creates a plan, reports the difference, and applies the plan if
/// the policy or an approval allows that.
record DriftCheck(Stack stack, RemoteStack remote, DriftOptions.Policy policy, String agent) {
    private static final System.Logger LOG = System.getLogger(DriftCheck.class.getName());

    /// The result of a check, which decides when the next check runs.
    ///
    /// @param pendingPlan the number of the plan that waits for approval; 0 for none
    /// @param isStuck whether the check has failed or an apply has left a difference; the agent
    ///     then backs off
    record Outcome(long pendingPlan, boolean isStuck) {
        static final Outcome QUIET = new Outcome(0, false);
    }

    /// Runs the check.
    ///
    /// @throws StackException if the plan or the apply fails
    Outcome run() {
        Plan plan = stack.plan(PlanOptions.normal());
        if (isOutdated(plan)) {
            return Outcome.QUIET;
        }
        if (!plan.hasChanges() || policy == DriftOptions.Policy.REPORT) {
            report(plan, 0);
            return Outcome.QUIET;
        }
        if (policy == DriftOptions.Policy.CONVERGE && onlyRepairs(plan)) {
            report(plan, 0);
            return apply(plan);
        }
        StackPlan submitted = remote.submitPlan(plan.digest(), plan.serial(), plan.summary(), plan.text());
        report(plan, submitted.number());
        return submitted.status() == StackPlan.Status.APPROVED
                ? apply(plan)
                : new Outcome(submitted.status() == StackPlan.Status.PENDING ? submitted.number() : 0, false);
    }

    /// Returns whether another client has locked the stack or changed its state since the plan was
    /// made. Such a plan is discarded, because the other client's changes would look like drift.
    private boolean isOutdated(Plan plan) {
        StackSummary now = remote.describe().summary();
        return now.lock().isPresent()
                || now.state().filter(state -> state.serial() == plan.serial()).isEmpty();
    }

    /// Returns whether the plan repairs a drifted object, replaces only drifted objects, and
    /// deletes nothing else. Only such a plan is applied without approval. A repair can force the
    /// replacement of intact objects, and the agent's files may be older than the files that were
    /// applied last.
    private static boolean onlyRepairs(Plan plan) {
        Set<String> drifted = Set.copyOf(plan.drifted());
        Predicate<ResourceChange> isRepair = change -> change.action() != PlannedAction.DELETE
                && drifted.contains(change.address().toString());
        return plan.pending().stream().anyMatch(isRepair)
                && plan.pending().stream()
                        .filter(change -> change.action().deletes())
                        .allMatch(isRepair);
    }

    private Outcome apply(Plan plan) {
        ApplyResult result = stack.apply(plan, ApplyListener.NONE);
        LOG.log(
                System.Logger.Level.INFO,
                "event=drift_applied stack={0} summary=\"{1}\"",
                remote.name(),
                result.summary());
        if (!result.succeeded()) {
            throw new StackException("the apply has failed: " + String.join("; ", result.problems()));
        }
        Plan next = stack.plan(PlanOptions.normal());
        if (isOutdated(next)) {
            return Outcome.QUIET;
        }
        report(next, 0);
        return new Outcome(0, next.hasChanges());
    }

    private void report(Plan plan, long submitted) {
        List<String> differing = Stream.concat(
                        plan.pending().stream().map(change -> change.address().toString()),
                        plan.pending().isEmpty()
                                ? plan.outputs().stream().map(output -> "output." + output.name())
                                : Stream.empty())
                .toList();
        remote.reportDrift(agent, differing, differing.isEmpty() ? "" : plan.text(), submitted);
    }
}
