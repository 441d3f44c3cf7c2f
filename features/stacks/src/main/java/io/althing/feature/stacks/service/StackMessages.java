package io.althing.feature.stacks.service;

import static io.althing.feature.stacks.state.StackTables.DRIFTS;
import static io.althing.feature.stacks.state.StackTables.EVENTS;
import static io.althing.feature.stacks.state.StackTables.JOURNAL;
import static io.althing.feature.stacks.state.StackTables.LOCKS;
import static io.althing.feature.stacks.state.StackTables.PLANS;
import static io.althing.feature.stacks.state.StackTables.RUNS;
import static io.althing.feature.stacks.state.StackTables.STACKS;
import static io.althing.feature.stacks.state.StackTables.STEPS;
import static io.althing.feature.stacks.state.StackTables.VERSIONS;
import static io.althing.feature.stacks.state.StackTables.WAITERS;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.RunStep;
import io.althing.api.v1.StackDetails;
import io.althing.api.v1.StackDrift;
import io.althing.api.v1.StackEvent;
import io.althing.api.v1.StackPlan;
import io.althing.api.v1.StackPolicy;
import io.althing.api.v1.StackRun;
import io.althing.api.v1.StackSummary;
import io.althing.api.v1.StateLock;
import io.althing.api.v1.StateVersion;
import io.althing.feature.stacks.state.StackTables;
import io.althing.feature.stacks.state.StackTables.Client;
import io.althing.feature.stacks.state.StackTables.Drift;
import io.althing.feature.stacks.state.StackTables.Entry;
import io.althing.feature.stacks.state.StackTables.Event;
import io.althing.feature.stacks.state.StackTables.Holder;
import io.althing.feature.stacks.state.StackTables.Plan;
import io.althing.feature.stacks.state.StackTables.Policy;
import io.althing.feature.stacks.state.StackTables.Run;
import io.althing.feature.stacks.state.StackTables.Step;
import io.althing.feature.stacks.state.StackTables.Version;
import io.althing.platform.state.Refusal;
import io.althing.platform.state.Row;
import io.althing.store.module.KeyspaceView;

/// Converts the stored rows of stacks into the messages of `stacks.proto`.
final class StackMessages {
    private static final Mapping<Policy, StackPolicy> POLICY = Mapping.of(Policy.class, StackPolicy.class);
    private static final Mapping<Version, StateVersion> VERSION = Mapping.of(Version.class, StateVersion.class)
            .inline("content", "writer")
            .omit("number");
    private static final Mapping<Event, StackEvent> EVENT =
            Mapping.of(Event.class, StackEvent.class).inline("client").copy("lockId", "client.id");
    private static final Mapping<Run, StackRun> RUN =
            Mapping.of(Run.class, StackRun.class).omit("number", "steps");
    private static final Mapping<Step, RunStep> STEP =
            Mapping.of(Step.class, RunStep.class).omit("id");
    private static final Mapping<Plan, StackPlan> PLAN =
            Mapping.of(Plan.class, StackPlan.class).omit("number", "text");
    private static final Mapping<Drift, StackDrift> DRIFT =
            Mapping.of(Drift.class, StackDrift.class).omit("text");
    private static final Mapping<Client, StateLock> LOCK =
            Mapping.of(Client.class, StateLock.class).omit("sinceMillis", "expiresAtMillis", "lease", "token");

    private StackMessages() {}

    static StackSummary summary(KeyspaceView keys, String name) {
        Policy policy = STACKS.get(keys, name);
        if (policy == null) {
            throw Refusal.Kind.NOT_FOUND.because("there is no stack " + name + ": see althing ctl state list");
        }
        var summary = StackSummary.newBuilder()
                .setName(name)
                .setWaiting(WAITERS.where(name).count(keys))
                .setJournalRecords(JOURNAL.where(name).count(keys))
                .setPendingPlans(pendingPlans(keys, name))
                .setPolicy(POLICY.apply(policy));
        VERSIONS.where(name)
                .rows(keys, 1)
                .forEach(row -> summary.setState(version(row.key().number(), row.value())));
        RUNS.where(name).rows(keys, 1).forEach(row -> summary.setRun(run(keys, row.key(), row.value())));
        if (LOCKS.row(keys, name) instanceof Row<String, Holder> row) {
            Holder holder = row.value();
            summary.setLock(lock(holder.client(), holder.sinceMillis())
                    .setExpiresAtMillis(keys.time().dateOf(holder.expiresAtMillis()))
                    .setLease(row.lease())
                    .setToken(holder.token()));
        }
        if (DRIFTS.get(keys, name) instanceof Drift drift) {
            summary.setDrift(drift(drift).clearResources());
        }
        return summary.build();
    }

    static int pendingPlans(KeyspaceView keys, String name) {
        return (int) PLANS.where(name)
                .scan(keys)
                .filter(row -> row.value().status() == Plan.Status.PENDING)
                .count();
    }

    static StackDetails details(KeyspaceView keys, String name) {
        var details = StackDetails.newBuilder().setSummary(summary(keys, name));
        StackTables.queue(keys, name).forEach(each -> details.addWaiters(lock(each.client(), each.sinceMillis())));
        VERSIONS.where(name)
                .scan(keys)
                .forEach(row -> details.addVersions(version(row.key().number(), row.value())));
        EVENTS.where(name).scan(keys).forEach(row -> details.addEvents(EVENT.apply(row.value())));
        RUNS.where(name).scan(keys).forEach(row -> details.addRuns(run(keys, row.key(), row.value())));
        PLANS.where(name)
                .scan(keys)
                .forEach(row -> details.addPlans(plan(row.key().number(), row.value())));
        return details.build();
    }

    static StateVersion version(long number, Version version) {
        return VERSION.apply(version).toBuilder().setNumber(number).build();
    }

    static StateLock.Builder lock(Client client, long sinceMillis) {
        return LOCK.apply(client).toBuilder().setSinceMillis(sinceMillis);
    }

    static StackRun.Builder run(KeyspaceView keys, Entry key, Run run) {
        return RUN.apply(run).toBuilder()
                .setNumber(key.number())
                .setSteps(STEPS.where(key.name(), key.number()).count(keys));
    }

    static RunStep step(String id, Step step) {
        return STEP.apply(step).toBuilder().setId(id).build();
    }

    static StackPlan.Builder plan(long number, Plan plan) {
        return PLAN.apply(plan).toBuilder().setNumber(number);
    }

    static StackDrift.Builder drift(Drift drift) {
        return DRIFT.apply(drift).toBuilder();
    }
}
