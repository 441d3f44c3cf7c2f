package io.althing.protocol.zookeeper.connection;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// Runs tasks on the event loop that all ZooKeeper connections share. The event loop is unknown
/// until the first client connects. Earlier tasks are dropped, because they would have no
/// connection to work on.
public final class ClientEventLoop implements Executor {
    private volatile @Nullable EventExecutor eventLoop;

    /// Remembers the event loop of a new connection, and returns whether this is the first
    /// connection.
    boolean begin(EventExecutor ofConnection) {
        boolean isFirst = eventLoop == null;
        eventLoop = ofConnection;
        return isFirst;
    }

    @Override
    public void execute(Runnable task) {
        var known = eventLoop;
        if (known == null) {
            return;
        }
        try {
            known.execute(task);
        } catch (RejectedExecutionException _) {
            // The server has stopped, and all connections are closed.
        }
    }
}
