package io.althing.node.transport;

import io.althing.node.environment.Cancellable;
import io.althing.node.environment.FatalErrorHandler;
import io.althing.node.environment.SerialScheduler;
import io.netty.channel.EventLoop;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/// A scheduler on the network's event loop: handling a message and sending the response needs no
/// change of threads. An exception in a task stops the member.
final class EventLoopScheduler implements SerialScheduler {
    private final EventLoop loop;
    private final FatalErrorHandler fatalErrorHandler;
    private volatile boolean isClosed;

    EventLoopScheduler(EventLoop loop, FatalErrorHandler fatalErrorHandler) {
        this.loop = loop;
        this.fatalErrorHandler = fatalErrorHandler;
    }

    @Override
    public void execute(Runnable task) {
        try {
            loop.execute(guarded(task));
        } catch (RejectedExecutionException e) {
            // The member has stopped.
        }
    }

    @Override
    public Cancellable schedule(long delayNanos, Runnable task) {
        try {
            var scheduled = loop.schedule(guarded(task), delayNanos, TimeUnit.NANOSECONDS);
            return () -> scheduled.cancel(false);
        } catch (RejectedExecutionException e) {
            return () -> {};
        }
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            if (isClosed) {
                return;
            }
            try {
                task.run();
            } catch (Throwable failure) {
                // The task may have left Raft between two states, so no further task may run.
                isClosed = true;
                fatalErrorHandler.halt("the core thread failed: " + failure, failure);
            }
        };
    }

    /// Stops running this scheduler's tasks. The event loop itself continues, because the
    /// connections need it until the network is closed.
    @Override
    public void close() {
        isClosed = true;
    }
}
