package io.althing.protocol.nacos.connection;

import com.alibaba.nacos.api.remote.request.ServerRequest;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.platform.concurrent.Background;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// Notifies a client of changes, with at most one notification in flight. All changes that happen
/// before the client acknowledges a notification are merged into one further notification.
///
/// Thread-safe: the object's lock guards the two flags.
public final class ChangeNotifier {
    private final Connection connection;
    private final Executor executor;
    private final Supplier<ServerRequest> request;

    @GuardedBy("this")
    private boolean isDue;

    @GuardedBy("this")
    private boolean isInFlight;

    /// @param executor the executor on which notifications are built and sent
    /// @param request builds a notification from the latest state
    public ChangeNotifier(Connection connection, Executor executor, Supplier<ServerRequest> request) {
        this.connection = connection;
        this.executor = executor;
        this.request = request;
    }

    /// Schedules a notification. Any thread may call this method, and it does not block.
    public void changed() {
        synchronized (this) {
            isDue = true;
            if (isInFlight) {
                return;
            }
            isInFlight = true;
        }
        execute();
    }

    private void execute() {
        Background.executeUnlessStopped(executor, this::send);
    }

    private void send() {
        synchronized (this) {
            isDue = false;
        }
        try {
            connection.send(request.get(), this::acknowledged);
        } catch (RuntimeException e) {
            // The client must not miss a change, so force it to reconnect.
            connection.reset();
            throw e;
        }
    }

    private void acknowledged() {
        synchronized (this) {
            isInFlight = isDue;
            if (!isDue) {
                return;
            }
        }
        execute();
    }
}
