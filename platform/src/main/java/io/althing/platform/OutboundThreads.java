package io.althing.platform;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.node.transport.Channels;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The threads of connections to targets that clients name, such as those of health checks. None exists
/// before its first use. Any thread.
public final class OutboundThreads implements AutoCloseable {
    private static final int LOOKUPS_MAX = 64;
    private static final long CLOSE_SECONDS = 5;

    private final ExecutorService tasks = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("outbound-", 0).factory());
    private final ThreadPoolExecutor lookups = new ThreadPoolExecutor(
            LOOKUPS_MAX,
            LOOKUPS_MAX,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("outbound-dns-", 0).factory());

    @GuardedBy("this")
    private @Nullable EventLoopGroup eventLoop;

    public OutboundThreads() {
        lookups.allowCoreThreadTimeOut(true);
    }

    /// Returns what runs each task on a virtual thread of its own. The caller limits how many there are.
    public ExecutorService tasks() {
        return tasks;
    }

    /// Returns what runs look-ups of names, which would keep the carrier of a virtual thread busy for seconds.
    public ExecutorService lookups() {
        return lookups;
    }

    /// Returns the one thread of Netty's channels.
    ///
    /// @throws RejectedExecutionException if this is closed
    public synchronized EventLoopGroup eventLoop() {
        if (tasks.isShutdown()) {
            throw new RejectedExecutionException("the threads for outbound connections are closed");
        }
        if (eventLoop == null) {
            eventLoop = new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("outbound-connections", true), NioIoHandler.newFactory());
        }
        return eventLoop;
    }

    /// Interrupts all tasks, and waits up to five seconds for their end: a process that a task starts shares
    /// the sockets of this one meanwhile, so a port that is closed then would not be free.
    @Override
    public void close() {
        synchronized (this) {
            tasks.shutdownNow();
            lookups.shutdownNow();
            if (eventLoop != null) {
                Channels.logFailure(eventLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS));
            }
        }
        try {
            tasks.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
