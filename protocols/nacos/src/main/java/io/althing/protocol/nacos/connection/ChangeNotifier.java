package io.althing.protocol.nacos.connection;

import com.alibaba.nacos.api.remote.request.ServerRequest;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/// Tells a client that something has changed, with one request at a time: however many changes
/// follow until the client responds, they need only one more request.
///
/// Its lock guards the two flags.
public final class ChangeNotifier {
    private final Connection connection;
    private final Executor executor;
    private final Supplier<ServerRequest> request;

    @GuardedBy("this")
    private boolean isDue;

    @GuardedBy("this")
    private boolean isUnderWay;

    /// @param executor runs `request`
    /// @param request makes the request, with the latest state
    public ChangeNotifier(Connection connection, Executor executor, Supplier<ServerRequest> request) {
        this.connection = connection;
        this.executor = executor;
        this.request = request;
    }

    /// Any thread; does not block.
    public void changed() {
        synchronized (this) {
            isDue = true;
            if (isUnderWay) {
                return;
            }
            isUnderWay = true;
        }
        execute();
    }

    private void execute() {
        try {
            executor.execute(this::send);
        } catch (RejectedExecutionException _) {
            // The member stops.
        }
    }

    private void send() {
        synchronized (this) {
            isDue = false;
        }
        try {
            connection.send(request.get(), this::acknowledged);
        } catch (RuntimeException e) {
            // The client must not miss a change.
            connection.reset();
            throw e;
        }
    }

    private void acknowledged() {
        synchronized (this) {
            isUnderWay = isDue;
            if (!isDue) {
                return;
            }
        }
        execute();
    }
}
