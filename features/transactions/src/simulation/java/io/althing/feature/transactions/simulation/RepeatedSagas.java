package io.althing.feature.transactions.simulation;

import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionRefusal;
import io.althing.feature.transactions.state.TransactionRequest.Done;
import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.RetryPolicy;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.platform.state.Refusal;
import io.althing.simulation.check.Checks;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/// Applications that begin the same sagas again and again: while they run, after their details are
/// deleted, and after their retention. Sometimes the repetition has other content.
///
/// - Within the retention, a repetition gets the first response, and other content is refused.
/// - The work of a saga that has committed is never undone, also not after the retention.
public final class RepeatedSagas {
    private static final long MILLI = 1_000_000;
    private static final long KEEP_MILLIS = 4_000;
    private static final int DETAILED_MAX = 2;
    private static final int FIRST_CLIENT = 401;
    private static final List<String> STEPS = List.of("withdraw", "deposit");

    /// One step in the database of its participant, which has the barrier of the SDK.
    private static final class Step {
        boolean isDone;
        boolean isUndone;
        long beganMillis;

        boolean hasEffect() {
            return isDone && !isUndone;
        }
    }

    private record Run(Done response, String input) {}

    private static final class Saga {
        final String id;
        final long firstSentNanos;
        final List<Step> steps = List.of(new Step(), new Step());

        /// The runs that responses have shown, by the time at which they began.
        final Map<Long, Run> runs = new TreeMap<>();

        boolean hasCommitted;

        Saga(int number, long firstSentNanos) {
            this.id = Integer.toString(number);
            this.firstSentNanos = firstSentNanos;
        }
    }

    private final SimScheduler scheduler;
    private final TransactionMembers members;
    private final double clockDrift;
    private final SimulatedCalls calls;
    private final RandomGenerator random;
    private final List<Saga> sagas = new ArrayList<>();
    private boolean isClosed;
    private int repetitions;
    private int preventedUndos;

    /// @param clockDrift the fraction by which a monotonic clock can run fast
    public RepeatedSagas(SimScheduler scheduler, TransactionMembers members, double clockDrift) {
        this.clockDrift = clockDrift;
        this.scheduler = scheduler;
        this.members = members;
        this.calls = new SimulatedCalls(scheduler, this::execute);
        this.random = scheduler.randomness().of("repeated sagas", 0);
    }

    public void start(int clients) {
        calls.faults = 0.06;
        for (int client = 0; client < clients; client++) {
            begin(FIRST_CLIENT + client);
        }
        deleteOld();
    }

    /// Carries a call of a member's coordinator to its participant.
    public CompletableFuture<CallOutcome> call(long member, DueCall call) {
        return calls.call(member, call);
    }

    /// Stops beginning sagas, and lets all calls succeed from now on.
    public void calm() {
        isClosed = true;
        calls.faults = 0;
    }

    /// Does what the controller does, but with limits that a short run reaches.
    private void deleteOld() {
        if (!isClosed) {
            members.write(FIRST_CLIENT - 1, new TransactionOperation.RunDue(KEEP_MILLIS, DETAILED_MAX), _ -> {});
            scheduler.after(300 * MILLI, this::deleteOld);
        }
    }

    private void begin(int client) {
        if (isClosed) {
            return;
        }
        boolean isNew = sagas.isEmpty() || random.nextInt(3) == 0;
        if (isNew) {
            sagas.add(new Saga(sagas.size(), scheduler.nowNanos()));
        }
        Saga saga = sagas.get(sagas.size() - 1 - (isNew ? 0 : random.nextInt(Math.min(sagas.size(), 40))));
        String input = random.nextInt(6) == 0 ? "other" : "usual";
        members.write(client, request(saga, input), response -> {
            if (response instanceof Done done) {
                checkResponse(saga, new Run(done, input));
            }
            long delayMillis = random.nextBoolean() ? 0 : random.nextLong(1_000);
            scheduler.after(delayMillis * MILLI, () -> rollBack(client, saga));
        });
    }

    private static TransactionOperation request(Saga saga, String input) {
        var call = new BranchCall("worker:bank", "", 1_000);
        var steps = STEPS.stream()
                .map(name -> new BranchSpec(
                        name, STEPS.subList(0, STEPS.indexOf(name)), call, call, Bytes.utf8(input), List.of()))
                .toList();
        var retry = new RetryPolicy(100, 1_000, 3, 0);
        return new TransactionOperation.Begin(saga.id, TransactionKind.SAGA, "app", 2_000, retry, null, steps, true);
    }

    private void checkResponse(Saga saga, Run run) {
        long beganMillis = run.response.beganMillis();
        Run first = saga.runs.putIfAbsent(beganMillis, run);
        if (first != null) {
            repetitions++;
            Checks.require(first.equals(run), () -> "saga " + saga.id + " was " + first + ", and is now " + run);
            return;
        }
        double passedNanos = (scheduler.nowNanos() - saga.firstSentNanos) * (1 + clockDrift);
        Checks.require(
                saga.runs.size() == 1 || passedNanos >= KEEP_MILLIS * MILLI,
                () -> "saga " + saga.id + " has begun twice within its retention: " + saga.runs.values());
    }

    /// Rolls back a saga that is still running. A refusal shows that the saga has committed.
    private void rollBack(int client, Saga saga) {
        members.write(client, new TransactionOperation.Decide(saga.id, false, ""), response -> {
            if (response instanceof Refusal refusal && refusal.reason() == TransactionRefusal.DECIDED) {
                saga.hasCommitted = true;
                checkCommitted(saga);
            }
            scheduler.after(random.nextLong(200) * MILLI, () -> begin(client));
        });
    }

    private CallOutcome.Kind execute(DueCall call) {
        Saga saga = sagas.get(Integer.parseInt(call.transaction()));
        Step step = saga.steps.get(STEPS.indexOf(call.branch()));
        if (call.direction() == DueCall.Direction.BACKWARD) {
            if (step.isDone && step.beganMillis != call.beganMillis()) {
                preventedUndos++;
            } else {
                step.isUndone = true;
            }
            checkCommitted(saga);
        } else if (step.isUndone) {
            return CallOutcome.Kind.REFUSED;
        } else if (!step.isDone) {
            step.isDone = true;
            step.beganMillis = call.beganMillis();
        }
        return CallOutcome.Kind.SUCCEEDED;
    }

    private static void checkCommitted(Saga saga) {
        Checks.require(
                !saga.hasCommitted || saga.steps.stream().allMatch(Step::hasEffect),
                () -> "saga " + saga.id + " has committed, but a step has no effect: " + saga.runs.values());
    }

    /// Checks, after all sagas are over, that none is done by half.
    ///
    /// @return how many repetitions were recognised
    public long check() {
        for (Saga saga : sagas) {
            Checks.require(
                    saga.steps.getFirst().hasEffect() == saga.steps.getLast().hasEffect(),
                    () -> "saga " + saga.id + " is done by half: " + saga.runs.values());
        }
        return repetitions;
    }

    /// Returns how often a later run has tried to undo the work of an earlier run.
    public int preventedUndos() {
        return preventedUndos;
    }
}
