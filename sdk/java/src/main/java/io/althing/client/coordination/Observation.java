package io.althing.client.coordination;

import io.althing.api.v1.LocksGrpc;
import io.althing.api.v1.LookRequest;
import io.althing.api.v1.ResourceState;
import io.althing.client.error.AlthingException;
import io.althing.client.rpc.OpenStream;
import io.althing.client.rpc.Rpc;
import io.althing.client.rpc.SequentialExecutor;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A subscription to the state of a lock or an election, which lasts until it is closed or the
/// cluster rejects it. If its member fails, the subscription continues at another member. Each
/// message contains the whole state, so a compaction does not affect the subscription.
public final class Observation implements AutoCloseable {
    private static final long PAUSE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int DOUBLINGS_MAX = 6;

    private final Rpc rpc;
    private final LookRequest request;
    private final Consumer<LockState> listener;
    private final Consumer<AlthingException> onEnd;
    private final SequentialExecutor sequentialExecutor;
    private volatile @Nullable OpenStream<LookRequest> stream;
    private volatile boolean isClosed;
    private volatile long revision;
    private int failuresInRow;

    Observation(Rpc rpc, LookRequest request, Consumer<LockState> listener, Consumer<AlthingException> onEnd) {
        this.rpc = rpc;
        this.request = request;
        this.listener = listener;
        this.onEnd = onEnd;
        this.sequentialExecutor = new SequentialExecutor(rpc.callbacks());
    }

    void start() {
        rpc.open(LocksGrpc.getObserveMethod(), new Connection(), opened -> {
            stream = opened;
            opened.send(request);
            opened.finish();
            opened.request(1);
            if (isClosed) {
                opened.end("closed");
            }
        });
    }

    @Override
    public void close() {
        isClosed = true;
        OpenStream<?> open = stream;
        if (open != null) {
            open.end("closed");
        }
    }

    private final class Connection extends ClientCall.Listener<ResourceState> {
        @Override
        public void onMessage(ResourceState message) {
            OpenStream<?> open = stream;
            if (open == null) {
                return;
            }
            failuresInRow = 0;
            rpc.answered(open);
            LockState lockState = LockState.of(message);
            // After a reconnect, the new member may lag behind the previous one, so skip older states.
            boolean isNews = lockState.revision() >= revision;
            revision = Math.max(revision, lockState.revision());
            sequentialExecutor.execute(() -> {
                try {
                    if (isNews && !isClosed) {
                        listener.accept(lockState);
                    }
                } finally {
                    open.request(1);
                }
            });
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            OpenStream<?> open = stream;
            stream = null;
            AlthingException refusal = Rpc.refusal(status, "observe");
            if (isClosed || rpc.isClosed()) {
                return;
            }
            if (refusal != null) {
                sequentialExecutor.execute(() -> onEnd.accept(refusal));
                return;
            }
            long pause = PAUSE_MIN_NANOS << Math.min(failuresInRow++, DOUBLINGS_MAX);
            rpc.lost(open, status, Observation.this::start, pause);
        }
    }
}
