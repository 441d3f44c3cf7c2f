package io.althing.protocol.nacos.connection;

import com.alibaba.nacos.api.remote.request.ClientDetectionRequest;
import com.alibaba.nacos.api.remote.request.ServerRequest;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.platform.activity.ClientActivity;
import io.althing.platform.endpoint.CertificateUser;
import io.althing.platform.endpoint.ClientRoute;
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

/// The TCP connection of a gRPC client. Registrations and subscriptions belong to the connection,
/// and the client repeats them after it reconnects.
///
/// Thread-safe: the object's lock guards the mutable fields and the stream, which accepts only one
/// message at a time.
public final class Connection {
    /// The time that a client has to acknowledge a push. A client that takes longer is stuck or has
    /// lost the push, so it is made to reconnect.
    @Limit(
            of = "time to acknowledge a push",
            per = Limit.Per.CONNECTION,
            unit = Limit.Unit.SECONDS,
            beyond = "the connection is closed")
    private static final long ACKNOWLEDGE_SECONDS_MAX = 30;

    private final String id;
    private final CertificateUser certificateUser;
    private final ScheduledExecutorService timers;

    @GuardedBy("this")
    private final List<Runnable> atEnd = new ArrayList<>();

    /// The requests that the server has pushed and the client has not acknowledged yet, by request
    /// id.
    @GuardedBy("this")
    private final Map<String, Push> pushes = new HashMap<>();

    /// Whether the client connected after the member had begun to stop.
    volatile boolean isOpenedWhileDraining;

    /// The client's IP address as this member sees it; empty if there is none.
    volatile String host = "";

    /// How the client has reached this member. The first call sets it.
    volatile ClientRoute route = ClientRoute.ANY;

    @GuardedBy("this")
    private Description description = Description.NONE;

    @GuardedBy("this")
    private @Nullable StreamObserver<Payload> stream;

    @GuardedBy("this")
    private long lastRequest;

    @GuardedBy("this")
    private long openedNanos;

    @GuardedBy("this")
    private boolean isOver;

    @GuardedBy("this")
    private boolean hasApplication;

    private volatile long heardNanos = System.nanoTime();

    /// What a client reports about itself when it sets up the connection.
    ///
    /// @param ip the client's address in its own network
    public record Description(String ip, Map<String, String> labels) {
        static final Description NONE = new Description("", Map.of());

        public Description {
            labels = Map.copyOf(labels);
        }
    }

    private record Push(Runnable acknowledged, Future<?> timeout) {}

    /// @param certificateUser the user named in the client's certificate; empty if there is none
    Connection(String id, CertificateUser certificateUser, ScheduledExecutorService timers) {
        this.id = id;
        this.certificateUser = certificateUser;
        this.timers = timers;
    }

    public ClientRoute route() {
        return route;
    }

    /// Returns the time since the client set up the connection.
    public synchronized Duration age() {
        return Duration.ofNanos(System.nanoTime() - openedNanos);
    }

    String id() {
        return id;
    }

    CertificateUser certificateUser() {
        return certificateUser;
    }

    /// Sets the client's application for the views of who uses what, unless it already has one.
    ///
    /// @param name may be empty, which changes nothing
    public synchronized void nameApplication(ClientActivity client, String name) {
        if (!hasApplication && !name.isEmpty()) {
            hasApplication = true;
            client.application(name);
        }
    }

    public synchronized Description description() {
        return description;
    }

    /// Returns whether the connection is set up and has not ended, so that the server can push
    /// requests. The client's own requests are refused until then.
    synchronized boolean isOpen() {
        return stream != null && !isOver;
    }

    synchronized void open(Description client, StreamObserver<Payload> requests) {
        description = client;
        stream = requests;
        openedNanos = System.nanoTime();
    }

    /// Sends a request that needs no response.
    synchronized void send(ServerRequest request) {
        if (stream != null && !isOver) {
            request.setRequestId(Long.toString(++lastRequest));
            stream.onNext(Messages.payload(request));
        }
    }

    /// Pushes a request to the client. If the client does not respond within 30 s, the connection
    /// is reset.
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
            // The member is stopping.
        }
    }

    /// Records that the client has just sent something.
    void heard() {
        heardNanos = System.nanoTime();
    }

    /// Probes a client that has been silent for the given time, and resets the connection if the
    /// client does not respond. TCP alone may take hours to notice that a machine is gone.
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

    /// Closes the stream to the client, which makes the client reconnect.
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

    /// Runs a task when the connection ends, or immediately if it has already ended.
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
