package io.althing.feature.transactions.service.nativeapi;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.v1.ParticipateRequest;
import io.althing.api.v1.ParticipateResponse;
import io.althing.feature.transactions.service.CallOutcomes;
import io.althing.feature.transactions.service.ParticipantCaller;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.Names;
import io.althing.node.LeaderStreams;
import io.althing.platform.ProtocolContext;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.Observed;
import io.althing.platform.read.Observer;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.Subscription;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.FeatureLevel;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Tracks the workers, which are programs connected through `Participate`, and queues the calls
/// that wait for a free worker. Thread-safe.
///
/// No outcome is completed while the lock is held, because its callback may make the next call.
public final class Workers implements ParticipantCaller, AutoCloseable {
    /// The period of the keep-alive. A stream that has been idle for one to two periods gets an
    /// empty response.
    private static final int PROGRESS_SECONDS = 2;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final ProtocolContext context;
    private final ScheduledFuture<?> ticks;
    private volatile boolean isCoordinating;

    @GuardedBy("this")
    private final Set<WorkerStream> streams = new HashSet<>();

    @GuardedBy("this")
    private final Map<String, Deque<WorkerCall>> waiting = new HashMap<>();

    /// The streams that have been assigned calls since the last [#flush].
    @GuardedBy("this")
    private final Set<WorkerStream> unflushed = new HashSet<>();

    /// A call for a worker, with the future of its outcome.
    record WorkerCall(DueCall due, long beganNanos, CompletableFuture<CallOutcome> outcome) {
        String worker() {
            return due.call().target().substring(BranchCall.WORKER.length());
        }

        int remainingMillis() {
            long waited = (System.nanoTime() - beganNanos) / NANOS_PER_MILLI;
            return (int) Math.max(1, due.call().timeoutMillis() - waited);
        }
    }

    public Workers(ProtocolContext context) {
        this.context = context;
        this.ticks = context.timers()
                .scheduleWithFixedDelay(
                        () -> all().forEach(WorkerStream::sendProgress),
                        PROGRESS_SECONDS,
                        PROGRESS_SECONDS,
                        TimeUnit.SECONDS);
        context.member().leaderStreams().ifPresent(each -> each.serve(TransactionsModule.NUMBER, this::accept));
    }

    private LeaderStreams.Sink accept(LeaderStreams.Sink follower) {
        var stream = new WorkerStream(this, follower);
        return WorkerRelay.receiver(this::execute, ParticipateRequest.parser(), stream::onNext, stream::onCompleted);
    }

    /// Connects a worker to the leader.
    ///
    /// @throws RequestException if the cluster cannot relay streams yet
    WorkerRelay relay(
            ParticipateRequest first, Consumer<ParticipateResponse> responses, Consumer<RequestException> onEnd) {
        var leader = leaderStreams().orElseThrow(this::notLeader);
        return new WorkerRelay(leader, this::execute, first, responses, () -> onEnd.accept(notLeader()));
    }

    private Optional<LeaderStreams> leaderStreams() {
        int level = context.member().store().membership().featureLevel();
        return level >= FeatureLevel.SECOND ? context.member().leaderStreams() : Optional.empty();
    }

    private void execute(Runnable task) {
        Background.scheduleUnlessStopped(context.timers(), task, 0, TimeUnit.MILLISECONDS);
    }

    boolean isCoordinating() {
        return isCoordinating;
    }

    @Override
    public CompletableFuture<CallOutcome> call(DueCall dueCall) {
        var call = new WorkerCall(dueCall, System.nanoTime(), new CompletableFuture<>());
        synchronized (this) {
            waiting.computeIfAbsent(call.worker(), _ -> new ArrayDeque<>()).add(call);
            deliver(call.worker());
            if (!waiting.containsKey(call.worker())) {
                return call.outcome();
            }
        }
        try {
            // Wait for a worker for only half of the timeout, so that a worker that connects late still has time
            // for its work.
            Background.schedule(
                    context.timers(), () -> giveUp(call), dueCall.call().timeoutMillis() / 2, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException _) {
            // The member is stopping.
        }
        return call.outcome();
    }

    private void giveUp(WorkerCall call) {
        String name = call.worker();
        long connected;
        synchronized (this) {
            var queue = waiting.get(name);
            if (queue == null || !queue.remove(call)) {
                return;
            }
            if (queue.isEmpty()) {
                waiting.remove(name);
            }
            connected = streams.stream().filter(each -> each.isNamed(name)).count();
        }
        call.outcome()
                .complete(CallOutcomes.failed(
                        connected == 0
                                ? "no program with the name " + name + " is connected"
                                : "the programs with the name " + name + " are busy: " + connected + " are connected"));
    }

    /// Assigns the waiting calls for one worker name, each to the connected worker with the fewest
    /// running calls.
    private synchronized void deliver(String name) {
        var queue = waiting.get(name);
        while (queue != null) {
            WorkerStream idlest = null;
            for (WorkerStream each : streams) {
                if (each.isNamed(name) && each.hasCapacity() && (idlest == null || each.running() < idlest.running())) {
                    idlest = each;
                }
            }
            if (idlest == null) {
                return;
            }
            if (idlest.send(queue.element())) {
                queue.remove();
                unflushed.add(idlest);
            }
            if (queue.isEmpty()) {
                waiting.remove(name);
                return;
            }
        }
    }

    @Override
    public synchronized void flush() {
        // Copy the set, because a stream that fails while it sends can call back into this class.
        var assigned = List.copyOf(unflushed);
        unflushed.clear();
        assigned.forEach(WorkerStream::flush);
    }

    StreamObserver<ParticipateRequest> connect(Caller caller, ServerCallStreamObserver<ParticipateResponse> out) {
        return new WorkerStream(this, caller, out);
    }

    /// Checks that a worker may connect to this member, and keeps watching its permission.
    ///
    /// @param onEnd called when the worker loses the permission, and before this member stops
    /// @throws RequestException if the caller lacks the permission
    Subscription admit(Caller caller, String name, Consumer<RequestException> onEnd) {
        var permission = ReadPermission.toWrite(TransactionReader.workerKey(Names.check("participant", name)));
        var access = context.access(TransactionsModule.MACHINE);
        access.require(caller, permission);
        return access.observe(
                caller, permission, Consistency.SERIALIZABLE, _ -> Observed.of(name), Observer.of(_ -> {}, onEnd));
    }

    /// Drops the waiting calls, and disconnects all workers if this member stops leading. The
    /// workers then connect to the next leader, which makes the calls again.
    @Override
    public void setCoordinating(boolean isCoordinating) {
        synchronized (this) {
            this.isCoordinating = isCoordinating;
            waiting.clear();
        }
        if (!isCoordinating) {
            all().forEach(each -> each.fail(notLeader()));
        }
    }

    RequestException notLeader() {
        if (leaderStreams().isPresent()) {
            return RequestErrors.withReason(
                    ErrorKind.UNAVAILABLE,
                    "this member has no contact with a leader that makes calls: connect again",
                    "NOT_LEADER");
        }
        return RequestErrors.withReason(
                ErrorKind.FAILED_PRECONDITION,
                "only the leader makes calls: connect to the member that the trailer althing-leader names",
                "NOT_LEADER");
    }

    /// Gives waiting calls to a worker that has just connected or has free capacity again.
    void ready(WorkerStream stream) {
        synchronized (this) {
            if (isCoordinating && !stream.isOver()) {
                streams.add(stream);
                if (waiting.containsKey(stream.name())) {
                    deliver(stream.name());
                    flush();
                }
                return;
            }
        }
        stream.fail(notLeader());
    }

    /// Registers a relayed stream, so that it sends heartbeats.
    synchronized void add(WorkerStream stream) {
        if (!stream.isOver()) {
            streams.add(stream);
        }
    }

    synchronized void remove(WorkerStream stream) {
        streams.remove(stream);
    }

    private synchronized List<WorkerStream> all() {
        return List.copyOf(streams);
    }

    /// Returns how many programs are connected to this member, directly or through a follower.
    public synchronized int count() {
        return streams.size();
    }

    @Override
    public void close() {
        ticks.cancel(false);
    }
}
