package io.althing.protocol.nacos.connection;

import com.alibaba.nacos.api.remote.request.ClientDetectionRequest;
import com.alibaba.nacos.api.remote.request.ServerRequest;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.protocol.nacos.wire.Messages;
import io.althing.protocol.nacos.wire.Payload;
import io.althing.store.data.Limit;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A TCP connection of a client. Registrations and subscriptions belong to it: the client repeats
/// them on its next connection. Any thread.
///
/// Its lock guards the fields that change, and the stream, which takes one message at a time.
public final class Connection {
    /// A client that takes longer is stuck, or has lost the request: it connects again.
    @Limit(of = "time to acknowledge a push", unit = Limit.Unit.SECONDS, beyond = "the connection is closed")
    private static final long ACKNOWLEDGE_SECONDS_MAX = 30;

    private final String id;
    private final String certificateUser;
    private final ScheduledExecutorService timers;

    @GuardedBy("this")
    private final List<Runnable> atEnd = new ArrayList<>();

    /// Requests of the server without a response yet, by id.
    @GuardedBy("this")
    private final Map<String, Push> pushes = new HashMap<>();

    /// Whether the client has connected after the member began to stop.
    volatile boolean isTooLate;

    @GuardedBy("this")
    private Description description = Description.NONE;

    @GuardedBy("this")
    private @Nullable StreamObserver<Payload> stream;

    @GuardedBy("this")
    private long lastRequest;

    @GuardedBy("this")
    private boolean isOver;

    private volatile long heardNanos = System.nanoTime();

    /// What a client says of itself.
    ///
    /// @param ip the address that it has in its own network
    public record Description(String ip, Map<String, String> labels) {
        static final Description NONE = new Description("", Map.of());

        public Description {
            labels = Map.copyOf(labels);
        }
    }

    private record Push(Runnable acknowledged, Future<?> timeout) {}

    /// @param certificateUser the user that the client's certificate names; empty for none
    Connection(String id, String certificateUser, ScheduledExecutorService timers) {
        this.id = id;
        this.certificateUser = certificateUser;
        this.timers = timers;
    }

    String id() {
        return id;
    }

    String certificateUser() {
        return certificateUser;
    }

    public synchronized Description description() {
        return description;
    }

    /// Whether the server can send requests to the client. Before that the client may send none.
    synchronized boolean isOpen() {
        return stream != null && !isOver;
    }

    synchronized void open(Description client, StreamObserver<Payload> requests) {
        description = client;
        stream = requests;
    }

    /// Sends a request that needs no response.
    synchronized void send(ServerRequest request) {
        if (stream != null && !isOver) {
            request.setRequestId(Long.toString(++lastRequest));
            stream.onNext(Messages.payload(request));
        }
    }

    /// Sends a request. If the client does not respond for 30 s, the connection ends.
    ///
    /// @param acknowledged runs on the event loop once the client has responded
    synchronized void send(ServerRequest request, Runnable acknowledged) {
        if (stream == null || isOver) {
            return;
        }
        try {
            Future<?> timeout = timers.schedule(this::reset, ACKNOWLEDGE_SECONDS_MAX, TimeUnit.SECONDS);
            pushes.put(Long.toString(lastRequest + 1), new Push(acknowledged, timeout));
            send(request);
        } catch (RejectedExecutionException _) {
            // The member stops.
        }
    }

    /// Notes that the client has sent something.
    void heard() {
        heardNanos = System.nanoTime();
    }

    /// Asks a client that has sent nothing for a while whether it is still there. If it does not
    /// respond, the connection ends: TCP alone may notice only after hours that a machine is gone.
    public void probe(Duration silence) {
        if (System.nanoTime() - heardNanos >= silence.toNanos()) {
            send(new ClientDetectionRequest(), () -> {});
        }
    }

    void acknowledge(String request) {
        Push push;
        synchronized (this) {
            push = pushes.remove(request);
        }
        if (push != null) {
            push.timeout.cancel(false);
            push.acknowledged.run();
        }
    }

    /// Ends the stream to the client, which then connects again.
    public void reset() {
        StreamObserver<Payload> ended;
        synchronized (this) {
            ended = isOver ? null : stream;
            stream = null;
        }
        if (ended != null) {
            ended.onCompleted();
        }
        end();
    }

    /// Runs a task when the connection ends; at once if it has ended.
    public void onEnd(Runnable task) {
        synchronized (this) {
            if (!isOver) {
                atEnd.add(task);
                return;
            }
        }
        task.run();
    }

    void end() {
        List<Runnable> tasks;
        synchronized (this) {
            if (isOver) {
                return;
            }
            isOver = true;
            tasks = List.copyOf(atEnd);
            pushes.values().forEach(push -> push.timeout.cancel(false));
            pushes.clear();
        }
        tasks.forEach(Runnable::run);
    }
}
