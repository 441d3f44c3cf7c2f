package io.althing.client.watch;

import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.AlthingException;
import io.althing.client.error.ClientClosedException;
import io.althing.client.error.CompactedException;
import io.althing.client.error.OverloadedException;
import io.althing.client.error.RefusedException;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.OpenStream;
import io.althing.client.rpc.Rpc;
import io.althing.client.rpc.ScheduledTask;
import io.althing.client.rpc.SequentialExecutor;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchProgressRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A running watch. If its member fails, it continues at another member without losing or repeating
/// events.
///
/// The watcher tracks the first revision that it has not received, and starts each new stream
/// there. That revision advances when a message arrives, before the listener is called. A server
/// never splits a revision across messages, so no revision is received in part.
///
/// While no events arrive, the watcher requests a progress report every 4 s, and advances its
/// revision to the reported one. Otherwise a watch on a quiet key would fall behind the next
/// compaction, and could not continue after a reconnect. The server's own reports are too rare for
/// this: by default it sends one every 10 minutes.
///
/// Only one stream exists at a time, so only one thread at a time updates the fields.
public final class Watcher implements AutoCloseable {
    private static final long PAUSE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int DOUBLINGS_MAX = 6;
    private static final long CREATE_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(4);

    private final Rpc rpc;
    private final Watch watch;
    private final WatchListener listener;
    private final SequentialExecutor sequentialExecutor;
    private final CompletableFuture<Long> started = new CompletableFuture<>();

    /// Held while a request is sent, because the timer and the application can both send one.
    private final Object sending = new Object();

    private volatile long nextRevision;

    /// The listener has received all events up to this revision.
    private volatile long deliveredRevision;
    private volatile @Nullable OpenStream<WatchRequest> stream;
    private volatile boolean isClosed;
    private int failuresInRow;

    Watcher(Rpc rpc, Watch watch, WatchListener listener) {
        this.rpc = rpc;
        this.watch = watch;
        this.listener = listener;
        this.sequentialExecutor = new SequentialExecutor(rpc.callbacks());
        this.nextRevision = watch.fromRevision();
    }

    void start() {
        rpc.open(WatchGrpc.getWatchMethod(), new Connection(), this::opened);
    }

    private void opened(OpenStream<WatchRequest> opened) {
        synchronized (sending) {
            stream = opened;
            opened.request(1);
            opened.send(watch.toWire(nextRevision));
        }
        if (isClosed) {
            opened.end("closed");
        }
    }

    /// Completes when the watch has started, with the first revision whose events it delivers.
    public Answer<Long> started() {
        return new Answer<>(started, rpc.callbacks());
    }

    /// Returns the first revision that has not been received, or 0 before the start. A later watch
    /// can continue from it.
    public long nextRevision() {
        return nextRevision;
    }

    /// Returns the revision up to which the listener has received all events.
    long deliveredRevision() {
        return deliveredRevision;
    }

    /// Requests a call of [WatchListener#onProgress]. A member that has events to send first may
    /// not answer. Any thread may call this. It has no effect before the watch has started.
    public void requestProgress() {
        OpenStream<WatchRequest> open = stream;
        if (open == null || isClosed || !started.isDone()) {
            return;
        }
        try {
            synchronized (sending) {
                open.send(WatchRequest.newBuilder()
                        .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                        .build());
            }
        } catch (IllegalStateException e) {
            // The stream has ended meanwhile: the watch has failed, or continues on another one.
        }
    }

    /// Ends the watch. The listener may still be processing earlier events.
    @Override
    public void close() {
        isClosed = true;
        started.completeExceptionally(new ClientClosedException("the watch was closed before it had started", null));
        OpenStream<WatchRequest> open = stream;
        if (open != null) {
            open.end("closed");
        }
    }

    private void end(AlthingException failure) {
        isClosed = true;
        started.completeExceptionally(failure);
        sequentialExecutor.execute(() -> listener.onEnd(failure));
    }

    /// Handles the responses of one stream to one member.
    private final class Connection extends ClientCall.Listener<WatchResponse> {
        private final ScheduledTask createTimeout = rpc.after(CREATE_NANOS, this::giveUp);

        /// Set if the member refused the token, which it reports in a message.
        private @Nullable Status tokenRefusal;

        /// The revision of the next events that this stream may deliver. Unlike `nextRevision`, it
        /// ignores progress reports, because older versions of etcd can send a report before the
        /// events that it covers.
        private long nextEventRevision;

        private volatile boolean hasRecentEvents;
        private volatile boolean isOver;

        /// Requests a progress report if the last period had no events, and schedules the next
        /// period.
        private void keepCurrent() {
            if (isOver || isClosed || rpc.isClosed()) {
                return;
            }
            if (!hasRecentEvents) {
                requestProgress();
            }
            hasRecentEvents = false;
            rpc.after(PROGRESS_NANOS, this::keepCurrent);
        }

        private void giveUp() {
            OpenStream<WatchRequest> open = stream;
            if (open != null) {
                open.end("no response to the creation of the watch");
            }
        }

        @Override
        public void onMessage(WatchResponse message) {
            OpenStream<WatchRequest> open = stream;
            if (isClosed || open == null) {
                return;
            }
            if (message.getCanceled()) {
                cancelled(message, open);
                return;
            }
            if (message.getCreated()) {
                created(message, open);
            }
            List<WatchEvent> events = fresh(message);
            if (events.isEmpty()) {
                // The message that confirms a new watch does not count as a progress report, because older events
                // may still follow it.
                boolean isProgress = !message.getCreated() && message.getEventsCount() == 0;
                if (isProgress) {
                    progressed(message.getHeader().getRevision(), open);
                } else {
                    open.request(1);
                }
                return;
            }
            long next = events.get(events.size() - 1).revision() + 1;
            nextRevision = next;
            nextEventRevision = next;
            hasRecentEvents = true;
            sequentialExecutor.execute(() -> {
                try {
                    if (!isClosed) {
                        listener.onEvents(events);
                        deliveredRevision = next - 1;
                    }
                } finally {
                    open.request(1);
                }
            });
        }

        private void progressed(long revision, OpenStream<WatchRequest> open) {
            long next = Math.max(nextRevision, revision + 1);
            nextRevision = next;
            sequentialExecutor.execute(() -> {
                try {
                    deliveredRevision = next - 1;
                    listener.onProgress(next - 1);
                } finally {
                    open.request(1);
                }
            });
        }

        private void created(WatchResponse message, OpenStream<WatchRequest> open) {
            createTimeout.cancel();
            failuresInRow = 0;
            rpc.answered(open);
            if (nextRevision == 0) {
                nextRevision = message.getHeader().getRevision() + 1;
            }
            long first = nextRevision;
            nextEventRevision = first;
            rpc.after(PROGRESS_NANOS, this::keepCurrent);
            if (started.complete(first)) {
                sequentialExecutor.execute(() -> {
                    deliveredRevision = first - 1;
                    listener.onStarted(first);
                });
            }
        }

        private List<WatchEvent> fresh(WatchResponse message) {
            List<WatchEvent> events = new ArrayList<>(message.getEventsCount());
            for (Event each : message.getEventsList()) {
                if (each.getKv().getModRevision() >= nextEventRevision) {
                    events.add(WatchEvent.of(each));
                }
            }
            return List.copyOf(events);
        }

        private void cancelled(WatchResponse message, OpenStream<WatchRequest> open) {
            createTimeout.cancel();
            String reason = message.getCancelReason();
            tokenRefusal = Rpc.tokenRefusal(reason);
            if (tokenRefusal != null) {
                // The next stream is opened with a new token.
                open.end("token refused");
                return;
            }
            if (message.getCompactRevision() > 0) {
                end(new CompactedException(
                        "the events of " + watch.keys() + " from revision " + nextRevision
                                + " on have been compacted; the oldest one left is "
                                + message.getCompactRevision() + ": read the keys again and watch from there",
                        message.getCompactRevision(),
                        null));
            } else if (reason.contains("permission denied")) {
                end(new AccessDeniedException("watch: " + reason, null));
            } else if (reason.contains("too many")) {
                end(new OverloadedException("watch: " + reason, null));
            } else {
                end(new RefusedException("watch: " + reason, null));
            }
            open.end("cancelled by the server");
        }

        @Override
        public void onClose(Status closed, Metadata trailers) {
            isOver = true;
            createTimeout.cancel();
            if (isClosed) {
                return;
            }
            Status status = tokenRefusal == null ? closed : tokenRefusal;
            AlthingException refusal = Rpc.refusal(status, "watch");
            OpenStream<WatchRequest> open = stream;
            stream = null;
            if (rpc.isClosed()) {
                end(new ClientClosedException("the client was closed", null));
            } else if (refusal != null) {
                end(refusal);
            } else {
                long pause = PAUSE_MIN_NANOS << Math.min(failuresInRow++, DOUBLINGS_MAX);
                rpc.lost(open, status, Watcher.this::start, pause);
            }
        }
    }
}
