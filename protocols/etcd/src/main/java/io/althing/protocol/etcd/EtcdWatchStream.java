package io.althing.protocol.etcd;

import io.althing.platform.error.RequestException;
import io.althing.protocol.etcd.message.EtcdErrors;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/// Serves one `Watch` call, which can carry many watchers.
///
/// Requests, new events and timers are queued as actions. A *run* is one task on the executor,
/// which executes the queued actions and lets the watchers send their events. The runs of a stream
/// are short and never overlap, so that many streams can share a few threads.
///
/// The next request is read only when the call is ready for more responses. So responses do not
/// pile up for a client that does not read them.
final class EtcdWatchStream implements StreamObserver<WatchRequest>, StreamWatchers.WatchOutput {
    private static final System.Logger LOG = System.getLogger(EtcdWatchStream.class.getName());

    private final ServerCallStreamObserver<List<WatchResponse>> out;
    private final int joinedBytes;
    private final Executor executor;
    private final StreamWatchers watchers;
    private final ConcurrentLinkedQueue<Runnable> queue = new ConcurrentLinkedQueue<>();

    /// The number of queued actions that no finished run has handled yet. While it is above 0, a
    /// run is scheduled or in progress.
    private final AtomicInteger pending = new AtomicInteger();

    // The following fields are used only within a run.
    private List<WatchResponse> unsent = new ArrayList<>();
    private int unsentBytes;
    private boolean isNextRequestDue;
    private boolean isOver;

    /// @param joinedBytes responses are batched until they reach this size; with 0, each is sent
    ///     separately
    EtcdWatchStream(
            ServerCallStreamObserver<List<WatchResponse>> out,
            int joinedBytes,
            Executor executor,
            StreamWatchers.Factory watchers) {
        this.out = out;
        this.joinedBytes = joinedBytes;
        this.executor = executor;
        this.watchers = watchers.create(this);
        out.disableAutoRequest();
        out.setOnReadyHandler(() -> enqueue(() -> {}));
        out.setOnCancelHandler(() -> enqueue(this::end));
        out.setOnCloseHandler(() -> enqueue(this::end));
        out.request(1);
    }

    @Override
    public void onNext(WatchRequest request) {
        enqueue(() -> handle(request));
    }

    /// Does nothing. A client that has stopped sending requests still receives events until it
    /// cancels the call.
    @Override
    public void onCompleted() {}

    @Override
    public void onError(Throwable cause) {
        enqueue(this::end);
    }

    @Override
    public void enqueue(Runnable action) {
        queue.add(action);
        if (pending.getAndIncrement() == 0) {
            schedule();
        }
    }

    /// Schedules a run. It does not throw if the executor has stopped, because the thread that
    /// applies log entries also calls it.
    private void schedule() {
        try {
            executor.execute(this::run);
        } catch (RejectedExecutionException _) {
            LOG.log(System.Logger.Level.DEBUG, "a watch stream is not served any more: the server is stopping");
        }
    }

    private void run() {
        int covered = pending.get();
        boolean hasMore = false;
        try {
            runQueued();
            if (!isOver) {
                hasMore = watchers.deliver();
                sendUnsent();
            }
        } catch (RuntimeException | Error e) {
            LOG.log(System.Logger.Level.ERROR, "a watch stream failed and was closed", e);
            fail(EtcdErrors.watchFailed());
        }
        if (pending.addAndGet(hasMore ? 1 - covered : -covered) > 0) {
            schedule();
        }
    }

    private void runQueued() {
        for (Runnable action = queue.poll(); action != null; action = queue.poll()) {
            action.run();
        }
        if (isNextRequestDue && !isOver && out.isReady()) {
            isNextRequestDue = false;
            out.request(1);
        }
    }

    private void handle(WatchRequest request) {
        if (!isOver) {
            isNextRequestDue = true;
            watchers.handle(request);
        }
    }

    @Override
    public boolean isReady() {
        return out.isReady();
    }

    @Override
    public void send(WatchResponse response) {
        unsent.add(response);
        unsentBytes += response.getSerializedSize();
        if (unsentBytes >= joinedBytes) {
            sendUnsent();
        }
    }

    private void sendUnsent() {
        if (!unsent.isEmpty() && !isOver) {
            out.onNext(unsent);
            unsent = new ArrayList<>();
            unsentBytes = 0;
        }
    }

    private void end() {
        if (!isOver) {
            isOver = true;
            watchers.close();
        }
    }

    @Override
    public void fail(RequestException error) {
        if (!isOver) {
            end();
            out.onError(error);
        }
    }
}
