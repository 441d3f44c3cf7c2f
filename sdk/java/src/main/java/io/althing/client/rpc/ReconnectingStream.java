package io.althing.client.rpc;

import io.althing.client.error.AlthingException;
import io.althing.client.error.UnavailableException;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A gRPC stream that receives updates and reconnects by itself. If its member fails or falls
/// silent, the stream continues at another member. It also retries if the cluster rejects it,
/// because a missing permission can be granted later.
///
/// @param <Q> the type of the requests
/// @param <A> the type of the responses
public final class ReconnectingStream<Q, A> {
    private static final long PAUSE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long REFUSED_PAUSE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int REFUSED_DOUBLINGS_MAX = 6;

    /// Limits the pause between reconnects, so that a stream resumes within a second after the
    /// network is back. Resuming takes up to two pauses, because a channel connects during one
    /// pause and is used after it.
    private static final int DOUBLINGS_MAX = 5;

    /// The silence after which a stream counts as dead. The server sends a message at least every 4
    /// s.
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(6);

    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// Handles the events of a stream. Its methods are called on network threads and must not
    /// block.
    public interface Receiver<Q, A> {
        /// Returns the first request of each new connection, which says what to subscribe to and
        /// what the client already has.
        Q first();

        void received(A response);

        /// Called when the stream has ended or could not be opened. It is reopened after a pause.
        void interrupted(AlthingException why);

        /// Called when the cluster has rejected the stream. It is reopened after a pause.
        void refused(AlthingException why);

        /// Called before [#refused] if the cluster has named a reason, such as `GROUP_DELETED`.
        ///
        /// @return true to end the stream for good, without a call of [#refused]
        default boolean endsFor(String reason, AlthingException why) {
            return false;
        }
    }

    private final Rpc rpc;
    private final MethodDescriptor<Q, A> method;
    private final Receiver<Q, A> receiver;
    private final boolean isForLeader;
    private volatile @Nullable OpenStream<Q> stream;
    private volatile boolean isClosed;
    private int failuresInRow;

    /// The number of consecutive rejections. They are counted apart from other failures, because
    /// otherwise the first rejection after a cluster restart would cause the longest pause.
    private int refusalsInRow;

    public ReconnectingStream(Rpc rpc, MethodDescriptor<Q, A> method, Receiver<Q, A> receiver) {
        this(rpc, method, receiver, false);
    }

    private ReconnectingStream(Rpc rpc, MethodDescriptor<Q, A> method, Receiver<Q, A> receiver, boolean isForLeader) {
        this.rpc = rpc;
        this.method = method;
        this.receiver = receiver;
        this.isForLeader = isForLeader;
    }

    /// Creates a stream that seeks the leader if its member refuses or ends it.
    public static <Q, A> ReconnectingStream<Q, A> toLeader(
            Rpc rpc, MethodDescriptor<Q, A> method, Receiver<Q, A> receiver) {
        return new ReconnectingStream<>(rpc, method, receiver, true);
    }

    public void start() {
        if (isClosed || rpc.isClosed()) {
            return;
        }
        rpc.open(
                method,
                new Connection(),
                opened -> {
                    stream = opened;
                    opened.send(receiver.first());
                    opened.request(1);
                    if (isClosed) {
                        opened.end("closed");
                    }
                },
                // The first attempt goes to the member that the client has chosen, which is usually the leader.
                isForLeader && failuresInRow > 0);
    }

    /// Sends a further request if a stream is open. One thread at a time may call this.
    public void send(Q request) {
        OpenStream<Q> open = stream;
        if (open == null) {
            return;
        }
        try {
            open.send(request);
        } catch (IllegalStateException e) {
            // The stream has just ended. The next one starts with the client's current state.
        }
    }

    public void close() {
        isClosed = true;
        OpenStream<Q> open = stream;
        if (open != null) {
            // Half-close the stream, which tells the member that the subscription is over.
            open.finish();
        }
    }

    private final class Connection extends ClientCall.Listener<A> {
        private volatile long heardNanos = System.nanoTime();
        private volatile boolean isOver;

        Connection() {
            rpc.after(CHECK_NANOS, this::checkSilence);
        }

        private void checkSilence() {
            OpenStream<?> open = stream;
            if (isOver || rpc.isClosed()) {
                return;
            }
            if (open != null && System.nanoTime() - heardNanos > SILENCE_NANOS) {
                open.end("the member is silent");
            }
            rpc.after(CHECK_NANOS, this::checkSilence);
        }

        @Override
        public void onMessage(A message) {
            OpenStream<Q> open = stream;
            if (open == null) {
                return;
            }
            heardNanos = System.nanoTime();
            failuresInRow = 0;
            refusalsInRow = 0;
            rpc.answered(open);
            receiver.received(message);
            open.request(1);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            isOver = true;
            OpenStream<?> open = stream;
            stream = null;
            if (isClosed || rpc.isClosed()) {
                return;
            }
            String call = String.valueOf(method.getBareMethodName()).toLowerCase(Locale.ROOT);
            AlthingException refusal = status.isOk() ? null : Rpc.refusal(status, call);
            int doublings = Math.min(failuresInRow++, DOUBLINGS_MAX);
            if (Rpc.isNotLeader(trailers)) {
                receiver.interrupted(new UnavailableException("another member leads", status.asRuntimeException()));
                rpc.redirected(trailers, ReconnectingStream.this::start, PAUSE_MIN_NANOS << doublings);
            } else if (refusal == null) {
                receiver.interrupted(new UnavailableException(
                        "no member sends changes: " + StatusErrors.describe(status), status.getCause()));
                rpc.lost(open, status, ReconnectingStream.this::start, PAUSE_MIN_NANOS << doublings);
            } else {
                if (open != null) {
                    rpc.answered(open);
                }
                refused(refusal, trailers.get(StatusErrors.REASON));
            }
        }

        private void refused(AlthingException refusal, @Nullable String reason) {
            if (reason == null || !receiver.endsFor(reason, refusal)) {
                receiver.refused(refusal);
                int refusals = Math.min(refusalsInRow++, REFUSED_DOUBLINGS_MAX);
                rpc.after(REFUSED_PAUSE_MIN_NANOS << refusals, ReconnectingStream.this::start);
            }
        }
    }
}
