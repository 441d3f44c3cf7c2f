package io.althing.feature.stacks.state;

import static io.althing.feature.stacks.state.StackTables.DRIFTS;
import static io.althing.feature.stacks.state.StackTables.PLANS;
import static io.althing.feature.stacks.state.StackTables.RUNS;
import static io.althing.feature.stacks.state.StackTables.STEPS;
import static io.althing.feature.stacks.state.StackTables.TEXTS;

import io.althing.feature.stacks.state.StackTables.Drift;
import io.althing.feature.stacks.state.StackTables.Entry;
import io.althing.feature.stacks.state.StackTables.Holder;
import io.althing.feature.stacks.state.StackTables.Plan;
import io.althing.feature.stacks.state.StackTables.Run;
import io.althing.feature.stacks.state.StackTables.Step;
import io.althing.feature.stacks.state.StackTables.StepKey;
import io.althing.feature.stacks.state.StackTables.TextKey;
import io.althing.feature.stacks.state.StackTables.Version;
import io.althing.platform.state.Refusal;
import io.althing.platform.state.Row;
import io.althing.platform.state.Table;
import io.althing.store.auth.User;
import io.althing.store.data.Limit;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Changes the runs, plans and drift reports of one stack, which show people what the engine does.
final class StackRunWriter {
    @Limit(
            of = "runs in the history of a stack",
            per = Limit.Per.OWNER,
            beyond = "the oldest is deleted",
            harmless = "runs are only for display")
    private static final int RUNS_MAX = 10;

    @Limit(of = "steps that are shown of a run", per = Limit.Per.OWNER)
    private static final int STEPS_MAX = 20_000;

    @Limit(
            of = "submitted plans of a stack",
            per = Limit.Per.OWNER,
            beyond = "the oldest is deleted",
            harmless = "its review is refused, and the audit log keeps earlier reviews")
    private static final int PLANS_MAX = 20;

    private final Workspace keys;
    private final String name;
    private final String user;
    private final StateLockWriter locks;

    StackRunWriter(Workspace keys, String name, String user) {
        this.keys = keys;
        this.name = name;
        this.user = user;
        this.locks = new StateLockWriter(keys, name, user);
    }

    long start(StackChange.StartRun start) {
        Holder holder = locks.requireHeld(start.lockId());
        if (RUNS.get(keys, Entry.of(name, holder.run())) instanceof Run last
                && last.id().equals(start.runId())) {
            return holder.run();
        }
        locks.interruptRun(holder);
        long number = StackTables.next(RUNS, keys, name);
        String who = holder.client().who();
        RUNS.put(
                keys,
                Entry.of(name, number),
                new Run(start.runId(), Run.Status.RUNNING, start.operation(), user, who, keys.calendarMillis(), 0, ""));
        TEXTS.put(keys, new TextKey(name, TextKey.Owner.RUN, number), start.planText());
        locks.update(holder.with(holder.batches(), number));
        // Mark the plan as applied even if it is superseded: the engine itself may have superseded it by saving the
        // refreshed state under this lock.
        plans().stream()
                .filter(row -> row.value().digest().equals(start.planDigest()))
                .findFirst()
                .filter(row -> row.value().status() != Plan.Status.REJECTED)
                .ifPresent(row -> PLANS.put(keys, row.key(), row.value().with(Plan.Status.APPLIED)));
        if (surplus(RUNS, RUNS_MAX) instanceof Entry oldest) {
            RUNS.delete(keys, oldest);
            STEPS.where(name, oldest.number()).delete(keys, STEPS_MAX);
            TEXTS.delete(keys, new TextKey(name, TextKey.Owner.RUN, oldest.number()));
        }
        return number;
    }

    /// Returns the oldest row of a history that has more than `max` rows, or else null. The row
    /// cannot be computed from the newest number, because numbers jump after a promotion.
    private @Nullable Entry surplus(Table<Entry, ?> history, int max) {
        List<Entry> all = history.where(name).keys(keys, max + 1);
        return all.size() > max ? all.getLast() : null;
    }

    long report(StackChange.ReportRun report) {
        long number = locks.requireHeld(report.lockId()).run();
        Run run = RUNS.get(keys, Entry.of(name, number));
        if (run == null) {
            throw Refusal.Kind.NOT_FOUND.because("this lock of " + name + " has no run: start one first");
        }
        if (run.status() == Run.Status.RUNNING) {
            report.steps().forEach(step -> report(new StepKey(name, number, step.id()), step));
            if (STEPS.where(name, number).count(keys) > STEPS_MAX) {
                throw Refusal.Kind.INVALID_ARGUMENT.because("a run shows at most " + STEPS_MAX + " steps");
            }
            if (report.status() != Run.Status.RUNNING) {
                RUNS.put(
                        keys,
                        Entry.of(name, number),
                        run.ended(report.status(), keys.calendarMillis(), report.summary()));
            }
        }
        return number;
    }

    /// Updates one step. A step never returns to an earlier status, so a duplicate report does no
    /// harm.
    private void report(StepKey key, StackChange.StepReport report) {
        Step step = STEPS.get(keys, key);
        if (step == null ? report.address().isEmpty() : step.finishedMillis() != 0 || isWaiting(report)) {
            return;
        }
        if (step == null) {
            step = new Step(report.address(), report.action(), report.dependencies(), report.status(), "", 0, 0);
        }
        long now = keys.calendarMillis();
        boolean isRunning = report.status() == Step.Status.RUNNING;
        STEPS.put(
                keys,
                key,
                new Step(
                        step.address(),
                        step.action(),
                        step.dependencies(),
                        report.status(),
                        report.detail(),
                        isRunning && step.startedMillis() == 0 ? now : step.startedMillis(),
                        isRunning || isWaiting(report) ? 0 : now));
    }

    private static boolean isWaiting(StackChange.StepReport report) {
        return report.status() == Step.Status.WAITING;
    }

    private List<Row<Entry, Plan>> plans() {
        return PLANS.where(name).rows(keys, PLANS_MAX);
    }

    private long serial() {
        return StackTables.current(keys, name) instanceof Version current
                ? current.content().serial()
                : 0;
    }

    long submit(StackChange.SubmitPlan submit) {
        long serial = serial();
        if (submit.serial() != serial) {
            throw StackRefusal.OLD_SERIAL.because("the plan starts from the serial " + submit.serial()
                    + ", but the state of " + name + " has " + serial + ": plan again");
        }
        for (var row : plans()) {
            Plan plan = row.value();
            boolean isSame = plan.digest().equals(submit.digest()) && plan.serial() == serial;
            if (isSame && (plan.isOpen() || plan.status() == Plan.Status.REJECTED)) {
                return row.key().number();
            }
        }
        locks.createStack();
        long number = StackTables.next(PLANS, keys, name);
        PLANS.put(
                keys,
                Entry.of(name, number),
                new Plan(
                        Plan.Status.PENDING,
                        submit.digest(),
                        serial,
                        submit.summary(),
                        user,
                        keys.calendarMillis(),
                        "",
                        0));
        TEXTS.put(keys, new TextKey(name, TextKey.Owner.PLAN, number), submit.text());
        if (surplus(PLANS, PLANS_MAX) instanceof Entry oldest) {
            PLANS.delete(keys, oldest);
            TEXTS.delete(keys, new TextKey(name, TextKey.Owner.PLAN, oldest.number()));
        }
        return number;
    }

    /// Approves or rejects a plan, and returns its number. A review can be changed until the plan
    /// is applied or the state changes.
    long review(StackChange.ReviewPlan review) {
        var key = Entry.of(name, review.number());
        Plan plan = PLANS.get(keys, key);
        if (plan == null) {
            throw Refusal.Kind.NOT_FOUND.because("the stack " + name + " has no plan " + review.number());
        }
        long serial = serial();
        if (!plan.isOpen() && (plan.status() != Plan.Status.REJECTED || plan.serial() != serial)) {
            throw Refusal.Kind.FAILED_PRECONDITION.because("the plan " + review.number() + " of " + name + " is "
                    + plan.status().name().toLowerCase(Locale.ROOT) + ": review a newer one");
        }
        boolean isPerson = !user.isEmpty() && !user.equals(User.ROOT);
        if (review.approves() && isPerson && user.equals(plan.user())) {
            throw Refusal.Kind.PERMISSION_DENIED.because("the user who has submitted a plan cannot approve it");
        }
        var status = review.approves() ? Plan.Status.APPROVED : Plan.Status.REJECTED;
        PLANS.put(
                keys,
                key,
                new Plan(
                        status,
                        plan.digest(),
                        plan.serial(),
                        plan.summary(),
                        plan.user(),
                        plan.timeMillis(),
                        user,
                        keys.calendarMillis()));
        return review.number();
    }

    void supersedePlans() {
        plans().forEach(row -> supersede(row.key()));
    }

    private void supersede(Entry key) {
        if (PLANS.get(keys, key) instanceof Plan plan && plan.isOpen()) {
            PLANS.put(keys, key, plan.with(Plan.Status.SUPERSEDED));
        }
    }

    void reportDrift(StackChange.ReportDrift report) {
        locks.createStack();
        long now = keys.calendarMillis();
        Drift old = Objects.requireNonNullElse(DRIFTS.get(keys, name), new Drift("", 0, 0, 0, List.of(), "", 0));
        if (!report.error().isEmpty()) {
            DRIFTS.put(
                    keys,
                    name,
                    new Drift(
                            report.agent(),
                            now,
                            old.sinceMillis(),
                            old.count(),
                            old.resources(),
                            report.error(),
                            old.plan()));
            return;
        }
        if (old.plan() != report.plan()) {
            supersede(Entry.of(name, old.plan()));
        }
        long since = report.count() == 0 ? 0 : old.sinceMillis() == 0 ? now : old.sinceMillis();
        DRIFTS.put(
                keys,
                name,
                new Drift(report.agent(), now, since, report.count(), report.resources(), "", report.plan()));
        TEXTS.put(keys, new TextKey(name, TextKey.Owner.DRIFT, 0), report.text());
    }
}
