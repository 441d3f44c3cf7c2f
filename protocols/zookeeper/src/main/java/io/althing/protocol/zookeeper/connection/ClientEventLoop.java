package io.althing.protocol.zookeeper.connection;

import io.althing.platform.concurrent.Background;
import io.netty.channel.Channel;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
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
