package io.althing.protocol.zookeeper.connection;

import io.althing.platform.concurrent.Background;
import io.netty.channel.Channel;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs tasks on the event loop that all ZooKeeper connections share. The event loop is unknown
/// until the first client connects. Earlier tasks are dropped, because they would have no
/// connection to work on.
public final class ClientEventLoop implements Executor {
    private volatile @Nullable EventExecutor eventLoop;

    /// Remembers the event loop of a new connection, and returns whether this is the first
    /// connection.
    synchronized boolean begin(EventExecutor ofConnection) {
        boolean isFirst = eventLoop == null;
        requireCurrent();
        eventLoop = ofConnection;
        return isFirst;
    }

    /// Checks that the calling thread may use the state that the connections share.
    void requireCurrent() {
        if (eventLoop instanceof EventExecutor known && !known.inEventLoop()) {
            throw new IllegalStateException("ZooKeeper's state is used outside of its event loop");
        }
    }

    /// Reads the state of the connections for another thread, such as one of the client port. Before
    /// the first connection, the read runs at once, and that connection waits for it.
    public synchronized <T> CompletableFuture<T> read(Supplier<CompletableFuture<T>> read) {
        return eventLoop == null
                ? read.get()
                : CompletableFuture.completedFuture(true).thenComposeAsync(_ -> read.get(), this);
    }

    /// Runs a task on a connection's event loop after a delay, unless the connection closes first.
    /// The timer is then cancelled, because it would keep all objects of the connection in memory.
    static void scheduleWhileOpen(Channel channel, Runnable task, long seconds) {
        var timer = Background.schedule(channel.eventLoop(), task, seconds, TimeUnit.SECONDS);
        channel.closeFuture().addListener(_ -> timer.cancel(false));
    }

    @Override
    public void execute(Runnable task) {
        var known = eventLoop;
        if (known == null) {
            return;
        }
        Background.executeUnlessStopped(known, task);
    }
}
