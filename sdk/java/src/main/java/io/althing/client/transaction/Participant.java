package io.althing.client.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.v1.ParticipantAnswer;
import io.althing.api.v1.ParticipantCall;
import io.althing.api.v1.ParticipateRequest;
import io.althing.api.v1.ParticipateResponse;
import io.althing.api.v1.TransactionsGrpc;
import io.althing.client.error.AlthingException;
import io.althing.client.log.UserCode;
import io.althing.client.rpc.ReconnectingStream;
import io.althing.client.rpc.Rpc;
import io.althing.client.rpc.ScheduledTask;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Receives the cluster's calls for one worker name (see [Target#worker]), and runs their handler
/// in this process. It reconnects when the leader changes. A call whose reply was lost is delivered
/// again.
public final class Participant implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Participant.class.getName());
    private static final int NO_CALLS = -1;
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// How long a reply waits for the replies to the calls that have arrived with it.
    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /// The size from which replies are sent at once. It keeps a request below what members accept.
    private static final int UNSENT_BYTES_MAX = 64 << 10;

    private final Rpc rpc;
    private final String name;
    private final int concurrency;
    private final CallHandler handler;
    private final Consumer<Participant> onClose;
    private final ReconnectingStream<ParticipateRequest, ParticipateResponse> stream;

    /// Guards the fields below, and the sending side of the stream.
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition idle = lock.newCondition();

    /// The number of the current connection, which increases when a connection ends. Call numbers
    /// are valid only on their own connection, so replies to calls from an earlier connection are
    /// dropped.
    @GuardedBy("lock")
    private long connection;

    @GuardedBy("lock")
    private int running;

    @GuardedBy("lock")
    private boolean isConnected;

    @GuardedBy("lock")
    private boolean isStopping;

    Participant(Rpc rpc, String name, int concurrency, CallHandler handler, Consumer<Participant> onClose) {
        if (concurrency < 1) {
            throw new IllegalArgumentException("a participant needs at least 1 call at a time, not " + concurrency);
        }
        this.rpc = rpc;
        this.name = name;
        this.concurrency = concurrency;
        this.handler = handler;
        this.onClose = onClose;
        this.stream = ReconnectingStream.toLeader(rpc, TransactionsGrpc.getParticipateMethod(), new Responses());
    }

    Participant start() {
        stream.start();
        return this;
    }

    /// Executes a call. Whatever the handler throws becomes a reply after which the cluster calls again.
    static Reply execute(CallHandler handler, Call call) {
        try {
            return Objects.requireNonNull(handler.handle(call), "the handler returned null");
        } catch (Throwable thrown) {
            Throwable e = UserCode.printable(thrown);
            LOG.log(
                    System.Logger.Level.WARNING,
                    "call '" + call.action() + "' of transaction '" + call.transaction() + "' failed and is repeated",
                    e);
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            String message = e.getMessage();
            return Reply.retry(message == null ? e.getClass().getSimpleName() : message);
        }
    }

    private void received(List<ParticipantCall> calls) {
        Replies replies;
        lock.lock();
        try {
            replies = new Replies(connection, calls.size());
            if (isStopping) {
                // The calls were already in transit when this participant stopped.
                calls.forEach(wire -> replies.add(Reply.retry("the program stops"), wire));
                return;
            }
            running += calls.size();
        } finally {
            lock.unlock();
        }
        for (ParticipantCall wire : calls) {
            try {
                rpc.callbacks().execute(() -> reply(wire, replies));
            } catch (RejectedExecutionException e) {
                LOG.log(System.Logger.Level.WARNING, "the executor has rejected a call of '" + name + "'", e);
                finish(wire, replies, Reply.retry("the program's executor has rejected the call"));
            }
        }
    }

    private void reply(ParticipantCall wire, Replies replies) {
        Reply reply = Reply.retry("the program failed");
        try {
            reply = execute(handler, Call.of(wire));
        } finally {
            finish(wire, replies, reply);
        }
    }

    private void finish(ParticipantCall wire, Replies replies, Reply reply) {
        lock.lock();
        try {
            running--;
            replies.add(reply, wire);
            idle.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /// The replies to calls that have arrived together. They are sent together too, unless a
    /// handler is slow.
    private final class Replies {
        private final long from;
        private final ParticipateRequest.Builder unsent = ParticipateRequest.newBuilder();
        private int unsentBytes;
        private int missing;
        private @Nullable ScheduledTask timer;

        Replies(long from, int calls) {
            this.from = from;
            this.missing = calls;
        }

        void add(Reply reply, ParticipantCall wire) {
            ParticipantAnswer answer = reply.toWire(wire.getCall());
            lock.lock();
            try {
                unsent.addAnswers(answer);
                unsentBytes += answer.getSerializedSize();
                if (--missing == 0 || unsentBytes > UNSENT_BYTES_MAX) {
                    send();
                } else if (timer == null) {
                    timer = rpc.after(LINGER_NANOS, this::send);
                }
            } finally {
                lock.unlock();
            }
        }

        private void send() {
            lock.lock();
            try {
                if (timer != null) {
                    timer.cancel();
                    timer = null;
                }
                if (from == connection && unsent.getAnswersCount() > 0) {
                    stream.send(unsent.build());
                }
                unsent.clear();
                unsentBytes = 0;
            } finally {
                lock.unlock();
            }
        }
    }

    public String name() {
        return name;
    }

    /// Returns whether this participant is connected and accepts calls.
    public boolean isConnected() {
        lock.lock();
        try {
            return isConnected;
        } finally {
            lock.unlock();
        }
    }

    /// Stops accepting calls. The cluster sends them to other participants with the same name.
    void stop() {
        lock.lock();
        try {
            if (!isStopping) {
                isStopping = true;
                stream.send(
                        ParticipateRequest.newBuilder().setConcurrency(NO_CALLS).build());
            }
        } finally {
            lock.unlock();
        }
    }

    /// Accepts no further calls, and waits up to 10 s for those that run. The cluster repeats calls
    /// that take longer.
    @Override
    public void close() {
        stop();
        boolean isInterrupted = false;
        long remainingNanos = CLOSE_NANOS;
        lock.lock();
        try {
            while (running > 0 && remainingNanos > 0 && !isInterrupted) {
                try {
                    remainingNanos = idle.awaitNanos(remainingNanos);
                } catch (InterruptedException e) {
                    isInterrupted = true;
                }
            }
            stream.close();
            isConnected = false;
            connection++;
        } finally {
            lock.unlock();
        }
        onClose.accept(this);
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private final class Responses implements ReconnectingStream.Receiver<ParticipateRequest, ParticipateResponse> {
        @Override
        public ParticipateRequest first() {
            return ParticipateRequest.newBuilder()
                    .setParticipant(name)
                    .setConcurrency(concurrency)
                    .build();
        }

        @Override
        public void received(ParticipateResponse response) {
            setConnected(true);
            Participant.this.received(response.getCallsList());
        }

        @Override
        public void interrupted(AlthingException why) {
            setConnected(false);
        }

        @Override
        public void refused(AlthingException why) {
            setConnected(false);
            LOG.log(System.Logger.Level.WARNING, "the cluster rejected participant '" + name + "'; retrying", why);
        }

        private void setConnected(boolean value) {
            lock.lock();
            try {
                isConnected = value && !isStopping;
                connection += value ? 0 : 1;
            } finally {
                lock.unlock();
            }
        }
    }
}
