package io.althing.feature.transactions.service.nativeapi;

import io.althing.api.v1.ParticipateRequest;
import io.althing.api.v1.ParticipateResponse;
import io.althing.feature.transactions.service.CallOutcomes;
import io.althing.feature.transactions.service.ParticipantCaller;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.Names;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.store.auth.Caller;
import io.althing.store.data.KeyRange;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/// The programs that are connected by `Participate`, and the calls that wait for one. Any thread.
///
/// No outcome is completed while the lock is held: its receiver may make the next call.
public final class Workers implements ParticipantCaller, AutoCloseable {
    static final String SCHEME = "worker:";

    /// A program reconnects to the new leader this long after a change, at the latest.
    private static final int TICK_MILLIS = 250;

    private static final int TICKS_PER_PROGRESS = 8;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final ProtocolContext context;
    private final Member member;
    private final ScheduledFuture<?> ticks;

    // Guarded by this, as all fields below.
    private final Set<WorkerStream> streams = new HashSet<>();
    private final Map<String, Deque<WorkerCall>> waiting = new HashMap<>();
    private int tick;

    /// A call for a program.
    record WorkerCall(DueCall due, long beganNanos, CompletableFuture<CallOutcome> outcome) {
        String worker() {
            return due.call().target().substring(SCHEME.length());
        }

        int remainingMillis() {
            long waited = (System.nanoTime() - beganNanos) / NANOS_PER_MILLI;
            return (int) Math.max(1, due.call().timeoutMillis() - waited);
        }
    }

    public Workers(ProtocolContext context) {
        this.context = context;
        this.member = context.member();
        this.ticks =
                context.timers().scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public String scheme() {
        return SCHEME;
    }

    @Override
    public CompletableFuture<CallOutcome> call(DueCall dueCall) {
        var call = new WorkerCall(dueCall, System.nanoTime(), new CompletableFuture<>());
        synchronized (this) {
            waiting.computeIfAbsent(call.worker(), _ -> new ArrayDeque<>()).add(call);
            deliver(call.worker());
        }
        try {
            // A program that connects later has the other half for its work.
            context.timers().schedule(() -> giveUp(call), dueCall.call().timeoutMillis() / 2, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException _) {
            // The member stops.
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
                                ? "no program with the name " + name + " is connected to the leader"
                                : "the programs with the name " + name + " are busy: " + connected + " are connected"));
    }

    /// Gives waiting calls to the programs that have the fewest.
    private synchronized void deliver(String name) {
        var queue = waiting.get(name);
        while (queue != null) {
            var stream = streams.stream()
                    .filter(each -> each.isNamed(name) && each.hasCapacity())
                    .min(Comparator.comparingInt(WorkerStream::running));
            if (stream.isEmpty()) {
                return;
            }
            if (stream.get().send(queue.element())) {
                queue.remove();
            }
            if (queue.isEmpty()) {
                waiting.remove(name);
                return;
            }
        }
    }

    StreamObserver<ParticipateRequest> connect(Caller caller, ServerCallStreamObserver<ParticipateResponse> out) {
        return new WorkerStream(this, caller, out);
    }

    /// Checks that a program may connect here.
    ///
    /// @throws StatusRuntimeException if not
    void check(Caller caller, String name) {
        Names.check("participant", name);
        var key = TransactionReader.workerKey(name);
        GrpcErrors.throwIfFailed(member.store().authorizer().checkWrite(caller, KeyRange.single(key)));
        if (!isLeader()) {
            throw notLeader();
        }
    }

    private boolean isLeader() {
        var status = member.status();
        return status.leaderId() == status.memberId();
    }

    private static StatusRuntimeException notLeader() {
        return GrpcErrors.withReason(
                Status.FAILED_PRECONDITION.withDescription(
                        "only the leader makes calls: connect to the member that the trailer althing-leader names"),
                "NOT_LEADER");
    }

    /// A program has connected, or can take another call.
    synchronized void ready(WorkerStream stream) {
        if (!stream.isOver()) {
            streams.add(stream);
            deliver(stream.name());
        }
    }

    synchronized void remove(WorkerStream stream) {
        streams.remove(stream);
    }

    private synchronized List<WorkerStream> all() {
        return List.copyOf(streams);
    }

    private void tick() {
        var connected = all();
        if (connected.isEmpty()) {
            return;
        }
        if (!isLeader()) {
            connected.forEach(each -> each.fail(notLeader()));
            return;
        }
        tick++;
        if (tick % TICKS_PER_PROGRESS == 0) {
            connected.forEach(WorkerStream::sendProgress);
        }
    }

    /// How many programs are connected to this member.
    public synchronized int count() {
        return streams.size();
    }

    /// Ends the streams before a stop: programs connect to the next leader.
    public void drain() {
        all().forEach(each -> each.fail(GrpcErrors.serverStopped()));
    }

    @Override
    public void close() {
        ticks.cancel(false);
        drain();
    }
}
