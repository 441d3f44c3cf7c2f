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

/// Receives the changes of something. If its member fails or is silent, it continues at another. If
/// the cluster refuses to send it, the stream tries again: permissions can be granted later.
///
/// @param <Q> type of the requests
/// @param <A> type of the responses
public final class ReconnectingStream<Q, A> {
    private static final long PAUSE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long REFUSED_PAUSE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int REFUSED_DOUBLINGS_MAX = 6;

    /// A channel connects during one pause and is used after it, so a stream continues at most two
    /// pauses after the network is back. That must be less than a second.
    private static final int DOUBLINGS_MAX = 5;

    /// The server sends something at least every 4 s.
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(6);

    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// Called on network threads: its methods must not block.
    public interface Receiver<Q, A> {
        /// The first request to a member: what is wanted, and what is known of it.
        Q first();

        void received(A response);

        /// The stream has ended, or could not be opened. The next one begins after a pause.
        void interrupted(AlthingException why);

        /// As before: the cluster refuses to send it.
        void refused(AlthingException why);
    }

    private final Rpc rpc;
    private final MethodDescriptor<Q, A> method;
    private final Receiver<Q, A> receiver;
    private final boolean isForLeader;
    private volatile @Nullable OpenStream<Q> stream;
    private volatile boolean isClosed;
    private int failuresInRow;

    /// Not counted with the other failures: otherwise the first refusal after a restart of the
    /// cluster would cause the longest pause.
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

    /// A stream that only the leader serves. It moves when another member leads.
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
                isForLeader);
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
            // The stream has ended meanwhile. The next one begins with what is known.
        }
    }

    public void close() {
        isClosed = true;
        OpenStream<Q> open = stream;
        if (open != null) {
            // Tells the member that nothing of it is used any more.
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
                rpc.turnedAway(trailers, ReconnectingStream.this::start, PAUSE_MIN_NANOS << doublings);
            } else if (refusal == null) {
                receiver.interrupted(new UnavailableException(
                        "no member sends changes: " + StatusErrors.describe(status), status.getCause()));
                rpc.lost(open, status, ReconnectingStream.this::start, PAUSE_MIN_NANOS << doublings);
            } else {
                receiver.refused(refusal);
                int refusals = Math.min(refusalsInRow++, REFUSED_DOUBLINGS_MAX);
                rpc.after(REFUSED_PAUSE_MIN_NANOS << refusals, ReconnectingStream.this::start);
            }
        }
    }
}
