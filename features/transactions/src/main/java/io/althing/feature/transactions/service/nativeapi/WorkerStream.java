package io.althing.feature.transactions.service.nativeapi;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.v1.ParticipantAnswer;
import io.althing.api.v1.ParticipantCall;
import io.althing.api.v1.ParticipateRequest;
import io.althing.api.v1.ParticipateResponse;
import io.althing.feature.transactions.service.CallOutcomes;
import io.althing.feature.transactions.service.nativeapi.Workers.WorkerCall;
import io.althing.node.LeaderStreams;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.read.Subscription;
import io.althing.store.auth.Caller;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Serves one `Transactions.Participate` stream, on which a connected program (a worker) executes
/// calls. A call counts against the worker's concurrency until the worker responds, even after its
/// timeout, because the worker is still busy.
///
/// Lock order: [Workers] calls this class while holding its own lock, so this class must never call
/// a method of [Workers] that locks while holding this object's lock.
final class WorkerStream implements StreamObserver<ParticipateRequest> {
    private static final int CONCURRENCY = 16;

    /// The highest concurrency that a worker can request. It bounds the calls that a worker which
    /// never responds keeps in this member's memory.
    private static final int CONCURRENCY_MAX = 256;

    /// The size from which calls are sent at once. It keeps a response below what clients accept.
    private static final int UNSENT_BYTES_MAX = 64 << 10;

    private final Workers workers;
    private final @Nullable Caller caller;
    private final Consumer<ParticipateResponse> responses;
    private final Consumer<Optional<RequestException>> onEnd;

    /// The connection to the leader; null if this member makes the calls.
    private volatile @Nullable WorkerRelay relay;

    private volatile String name = "";

    @GuardedBy("this")
    private final Map<Long, WorkerCall> running = new HashMap<>();

    @GuardedBy("this")
    private final List<ParticipantCall> unsent = new ArrayList<>();

    @GuardedBy("this")
    private int unsentBytes;

    @GuardedBy("this")
    private @Nullable Subscription admission;

    @GuardedBy("this")
    private long lastCall;

    @GuardedBy("this")
    private int concurrency = CONCURRENCY;

    @GuardedBy("this")
    private boolean isIdle;

    @GuardedBy("this")
    private boolean isOver;

    /// Serves a worker that is connected to this member.
    WorkerStream(Workers workers, Caller caller, ServerCallStreamObserver<ParticipateResponse> out) {
        this.workers = workers;
        this.caller = caller;
        this.responses = out::onNext;
        this.onEnd = error -> error.ifPresentOrElse(out::onError, out::onCompleted);
        out.setOnCancelHandler(this::end);
        // Clean up on close too, because an interceptor ends the call when this member loses its leader.
        out.setOnCloseHandler(this::end);
    }

    /// Serves a worker that a follower has authorised, and whose stream it relays.
    WorkerStream(Workers workers, LeaderStreams.Sink follower) {
        this.workers = workers;
        this.caller = null;
        this.responses = response -> follower.send(response.toByteArray());
        this.onEnd = _ -> follower.close();
    }

    String name() {
        return name;
    }

    boolean isNamed(String wanted) {
        return relay == null && name.equals(wanted);
    }

    synchronized boolean hasCapacity() {
        return !isOver && running.size() < concurrency;
    }

    synchronized int running() {
        return running.size();
    }

    synchronized boolean isOver() {
        return isOver;
    }

    /// Assigns a call to the worker, which gets it with the next [#flush] at the latest. Returns
    /// false if the stream has ended.
    synchronized boolean send(WorkerCall call) {
        if (isOver) {
            return false;
        }
        lastCall++;
        running.put(lastCall, call);
        var message = TransactionMessages.message(call.due(), lastCall, call.remainingMillis());
        unsent.add(message);
        unsentBytes += message.getSerializedSize();
        if (unsentBytes > UNSENT_BYTES_MAX) {
            flush();
        }
        return true;
    }

    /// Sends the assigned calls in one response.
    synchronized void flush() {
        if (!unsent.isEmpty() && !isOver) {
            isIdle = false;
            responses.accept(
                    ParticipateResponse.newBuilder().addAllCalls(unsent).build());
        }
        unsent.clear();
        unsentBytes = 0;
    }

    /// Sends an empty response as a sign of life, if no call was sent since the previous invocation
    /// of this method.
    synchronized void sendProgress() {
        if (relay != null) {
            relay.sendHeartbeat();
        } else if (isIdle && !isOver) {
            responses.accept(ParticipateResponse.getDefaultInstance());
        }
        isIdle = true;
    }

    @Override
    public void onNext(ParticipateRequest request) {
        try {
            if (name.isEmpty()) {
                if (caller != null) {
                    keep(workers.admit(caller, request.getParticipant(), this::fail));
                }
                name = request.getParticipant();
                start(request);
            }
        } catch (IllegalArgumentException | RequestException e) {
            fail(RequestErrors.of(e));
            return;
        }
        if (relay != null) {
            relay.forward(request);
            workers.add(this);
            return;
        }
        if (request.getConcurrency() != 0) {
            synchronized (this) {
                concurrency = Math.min(request.getConcurrency(), CONCURRENCY_MAX);
            }
        }
        request.getAnswersList().forEach(this::accept);
        workers.ready(this);
    }

    private synchronized void keep(Subscription admitted) {
        admission = admitted;
        if (isOver) {
            admitted.close();
        }
    }

    /// Confirms the connection, or lets the leader confirm it.
    private synchronized void start(ParticipateRequest first) {
        if (workers.isCoordinating()) {
            respond(ParticipateResponse.getDefaultInstance());
        } else if (caller == null || isOver) {
            throw workers.notLeader();
        } else {
            relay = workers.relay(first, this::respond, this::fail);
        }
    }

    private synchronized void respond(ParticipateResponse response) {
        if (!isOver) {
            responses.accept(response);
        }
    }

    private void accept(ParticipantAnswer answer) {
        WorkerCall call;
        synchronized (this) {
            call = running.remove(answer.getCall());
        }
        if (call != null) {
            call.outcome().complete(TransactionMessages.outcome(call.due(), answer));
        }
    }

    @Override
    public void onError(Throwable cause) {
        end();
    }

    @Override
    public void onCompleted() {
        if (end()) {
            onEnd.accept(Optional.empty());
        }
    }

    void fail(RequestException error) {
        if (end()) {
            onEnd.accept(Optional.of(error));
        }
    }

    /// Ends the stream, and fails its unanswered calls. Returns false if it had already ended.
    private boolean end() {
        List<WorkerCall> lost;
        synchronized (this) {
            if (isOver) {
                return false;
            }
            isOver = true;
            lost = List.copyOf(running.values());
            running.clear();
            if (relay != null) {
                relay.close();
            }
            if (admission != null) {
                admission.close();
            }
        }
        workers.remove(this);
        lost.forEach(
                each -> each.outcome().complete(CallOutcomes.failed("the program disconnected before it responded")));
        return true;
    }
}
