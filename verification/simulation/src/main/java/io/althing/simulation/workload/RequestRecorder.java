package io.althing.simulation.workload;

import io.althing.node.Outcome;
import io.althing.simulation.cluster.SimCluster;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.run.TraceListener.TraceKind;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.RangeQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Sends all requests of clients and records their outcome. A request without a response ends with
/// an unknown outcome after a timeout.
public final class RequestRecorder {
    private static final long GIVE_UP_NANOS = 9_000_000_000L;

    private final SimScheduler scheduler;
    private final SimCluster cluster;
    private final List<RecordedCall> recordedCalls = new ArrayList<>();
    private final Map<Integer, Long> pausedUntilNanos = new TreeMap<>();
    private long observedRevision;

    /// The greatest revision that each member has returned to clients, over all runs of its
    /// process.
    private final Map<Long, Long> observedByMember = new TreeMap<>();

    private final RandomGenerator random;
    private double replyLoss;
    private boolean isClosed;

    /// Creates a recorder.
    ///
    /// @param replyLoss the fraction of writes whose response is lost
    public RequestRecorder(SimScheduler simScheduler, SimCluster cluster, double replyLoss) {
        this.scheduler = simScheduler;
        this.cluster = cluster;
        this.random = simScheduler.randomness().of("desk", 0);
        this.replyLoss = replyLoss;
    }

    /// Stops dropping responses.
    public void deliverAllReplies() {
        replyLoss = 0;
    }

    /// Signals to the clients that they must not start new requests.
    public void close() {
        isClosed = true;
    }

    public boolean isClosed() {
        return isClosed;
    }

    public List<RecordedCall> calls() {
        return recordedCalls;
    }

    /// Returns the greatest revision that any client has received.
    public long observedRevision() {
        return observedRevision;
    }

    public long nowNanos() {
        return scheduler.nowNanos();
    }

    /// Pauses a client: it neither sends nor receives for a while.
    public void pause(int client, long nanos) {
        pausedUntilNanos.merge(client, scheduler.nowNanos() + nanos, Math::max);
    }

    /// Runs a task of this client after `nanos`. If the client is paused then, the task runs when
    /// it resumes.
    public void after(int client, long nanos, Runnable task) {
        scheduler.after(nanos, () -> whenAwake(client, task));
    }

    private void whenAwake(int client, Runnable task) {
        long leftNanos = pausedUntilNanos.getOrDefault(client, 0L) - scheduler.nowNanos();
        if (leftNanos > 0) {
            scheduler.after(leftNanos, () -> whenAwake(client, task));
        } else {
            task.run();
        }
    }

    public Optional<SimMember> anyMember(RandomGenerator random) {
        List<SimMember> up = cluster.up();
        return up.isEmpty() ? Optional.empty() : Optional.of(up.get(random.nextInt(up.size())));
    }

    /// Runs a client's task on a random member after a pause, unless the run is ending by then. While
    /// all members are down, the client pauses again.
    public void afterPause(int client, RandomGenerator random, LongSupplier pauseNanos, Consumer<SimMember> task) {
        after(client, pauseNanos.getAsLong(), () -> {
            if (!isClosed) {
                anyMember(random).ifPresentOrElse(task, () -> afterPause(client, random, pauseNanos, task));
            }
        });
    }

    public void write(int client, SimMember member, Command command, List<String> values, Consumer<RecordedCall> then) {
        write(client, member, command, false, values, then);
    }

    /// Sends a write to a member, and calls `then` with the recorded call when it has ended.
    ///
    /// @param goesAlong whether the member may defer the write, so that it shares a log entry with
    ///     other commands
    public void write(
            int client,
            SimMember member,
            Command command,
            boolean goesAlong,
            List<String> values,
            Consumer<RecordedCall> then) {
        RecordedCall recordedCall = new RecordedCall(
                client, RecordedCall.Kind.WRITE, command, null, values, observedRevision, scheduler.nowNanos());
        Consumer<Outcome<CommandResult>> reply = begin(recordedCall, member, then);
        member.attempt(() -> {
            if (goesAlong) {
                member.member().writeDeferred(command, reply);
            } else {
                member.member().write(command, reply);
            }
        });
    }

    public void read(int client, SimMember member, RangeQuery query, boolean isLocal, Consumer<RecordedCall> then) {
        RecordedCall.Kind kind = isLocal ? RecordedCall.Kind.LOCAL_READ : RecordedCall.Kind.LINEARIZABLE_READ;
        long floorRevision = isLocal ? observedByMember.getOrDefault(member.id.value(), 0L) : observedRevision;
        RecordedCall recordedCall =
                new RecordedCall(client, kind, null, query, List.of(), floorRevision, scheduler.nowNanos());
        Consumer<Outcome<CommandResult>> reply = begin(recordedCall, member, then);
        member.attempt(() -> {
            if (isLocal) {
                member.member().readLocal(query, reply);
            } else {
                member.member().read(query, reply);
            }
        });
    }

    private Consumer<Outcome<CommandResult>> begin(
            RecordedCall recordedCall, SimMember member, Consumer<RecordedCall> then) {
        recordedCalls.add(recordedCall);
        if (scheduler.isTraced()) {
            say(recordedCall.client, "asks m" + member.id.value() + " to " + recordedCall.words());
        }
        scheduler.after(GIVE_UP_NANOS, () -> finish(recordedCall, RecordedCall.Ending.UNKNOWN, null, then));
        if (recordedCall.kind == RecordedCall.Kind.WRITE && random.nextDouble() < replyLoss) {
            return outcome -> finish(recordedCall, RecordedCall.Ending.UNKNOWN, null, then);
        }
        return outcome -> {
            switch (outcome) {
                case Outcome.Answered<CommandResult>(var commandResult) -> {
                    if (!recordedCall.isOver()) {
                        observedByMember.merge(member.id.value(), commandResult.revision(), Math::max);
                    }
                    finish(recordedCall, RecordedCall.Ending.ANSWERED, commandResult, then);
                }
                case Outcome.Unavailable<CommandResult>(var reason, var isDefinite, var _) ->
                    finish(
                            recordedCall,
                            isDefinite ? RecordedCall.Ending.REFUSED : RecordedCall.Ending.UNKNOWN,
                            null,
                            then);
            }
        };
    }

    private void finish(
            RecordedCall recordedCall,
            RecordedCall.Ending how,
            @Nullable CommandResult commandResult,
            Consumer<RecordedCall> then) {
        if (recordedCall.isOver()) {
            return;
        }
        recordedCall.end(how, commandResult, scheduler.nowNanos());
        scheduler.traceFact(how.ordinal());
        if (commandResult != null) {
            observedRevision = Math.max(observedRevision, commandResult.revision());
            scheduler.traceFact(commandResult.revision());
        }
        if (scheduler.isTraced()) {
            say(
                    recordedCall.client,
                    commandResult == null
                            ? "does not know the outcome: " + how
                            : "hears: " + RequestText.of(commandResult));
        }
        whenAwake(recordedCall.client, () -> then.accept(recordedCall));
    }

    public void say(int client, String what) {
        scheduler.traceDetail(TraceKind.CLIENT, "client " + client, what);
    }
}
