package io.althing.platform;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.node.transport.Channels;
import io.althing.platform.concurrent.Background;
import io.althing.store.data.Limit;
import io.althing.store.share.FairExecutor;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The threads for outbound connections to targets that clients specify, such as the targets of
/// health checks. Threads are created on first use. Thread-safe.
public final class OutboundThreads implements AutoCloseable {
    @Limit(
            of = "host names that a member looks up at the same time",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "the others wait")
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

    private final FairExecutor lookupSlots = new FairExecutor(LOOKUPS_MAX);

    @GuardedBy("this")
    private @Nullable EventLoopGroup eventLoop;

    public OutboundThreads() {
        lookups.allowCoreThreadTimeOut(true);
    }

    /// Returns an executor that runs each task on a new virtual thread. It has no limit, so the
    /// caller must bound the number of tasks.
    public ExecutorService tasks() {
        return tasks;
    }

    /// Returns the executor for the DNS lookups of one owner. It uses platform threads, because a
    /// lookup would block the carrier of a virtual thread for seconds.
    public Executor lookups(String owner) {
        return task -> run(lookupSlots, owner, task, lookups);
    }

    /// Runs a task on a virtual thread, as soon as its owner gets one of the slots.
    public void run(FairExecutor slots, String owner, Runnable task) {
        run(slots, owner, task, tasks);
    }

    private static void run(FairExecutor slots, String owner, Runnable task, ExecutorService threads) {
        Background.logFailure(slots.submit(
                owner,
                () -> threads.isShutdown()
                        ? CompletableFuture.<Void>completedFuture(null)
                        : CompletableFuture.runAsync(task, threads)));
    }

    /// Returns the single-threaded Netty event loop for outbound channels.
    ///
    /// @throws RejectedExecutionException if this object is closed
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

    /// Interrupts all tasks, and waits up to five seconds for them to end. The wait matters because
    /// a child process that a task is just starting briefly shares this process's sockets. A port
    /// that is closed at that moment would stay in use.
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
