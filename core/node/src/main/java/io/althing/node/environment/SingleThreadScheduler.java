package io.althing.node.environment;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/// A scheduler with its own platform thread. An exception in a task stops the member: after a lost
/// task the member's state cannot be trusted.
public final class SingleThreadScheduler implements SerialScheduler {
    private record Timer(long atNanos, long sequence, Runnable task) {}

    private static final class Scheduled implements Runnable, Cancellable {
        private final Runnable task;
        private volatile boolean isCancelled;

        Scheduled(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            if (!isCancelled) {
                task.run();
            }
        }

        @Override
        public void cancel() {
            isCancelled = true;
        }
    }

    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /// Used by the scheduler's own thread only.
    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::atNanos).thenComparingLong(Timer::sequence));

    private final FatalErrorHandler fatalErrorHandler;
    private final Thread thread;
    private long timerSequence;
    private volatile boolean isParked;
    private volatile boolean isClosed;

    public SingleThreadScheduler(String name, FatalErrorHandler fatalErrorHandler) {
        this.fatalErrorHandler = fatalErrorHandler;
        this.thread = Thread.ofPlatform().name(name).daemon(true).start(this::run);
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        // A running thread sees the task before it parks; only a parked one must be woken.
        if (isParked) {
            LockSupport.unpark(thread);
        }
    }

    @Override
    public Cancellable schedule(long delayNanos, Runnable task) {
        Scheduled scheduled = new Scheduled(task);
        long atNanos = System.nanoTime() + delayNanos;
        if (Thread.currentThread().equals(thread)) {
            timers.add(new Timer(atNanos, ++timerSequence, scheduled));
        } else {
            execute(() -> timers.add(new Timer(atNanos, ++timerSequence, scheduled)));
        }
        return scheduled;
    }

    /// The number of waiting tasks. Takes linear time.
    public int waiting() {
        return tasks.size();
    }

    private void run() {
        try {
            while (!isClosed) {
                runDueTimers();
                Runnable task = tasks.poll();
                if (task != null) {
                    task.run();
                } else {
                    park();
                }
            }
        } catch (Throwable failure) {
            fatalErrorHandler.halt("thread " + thread.getName() + " failed: " + failure, failure);
        }
    }

    private void runDueTimers() {
        while (!timers.isEmpty() && timers.peek().atNanos - System.nanoTime() <= 0) {
            timers.remove().task.run();
        }
    }

    private void park() {
        isParked = true;
        // Parking cannot miss a task: a thread that adds one after this check sees that `isParked` is set, and
        // wakes this thread.
        if (tasks.isEmpty() && !isClosed) {
            if (timers.isEmpty()) {
                LockSupport.park(this);
            } else {
                LockSupport.parkNanos(this, Math.max(1, timers.peek().atNanos - System.nanoTime()));
            }
        }
        isParked = false;
    }

    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
    }

    /// Waits until the thread has finished its last task after [#close]. There is no time limit.
    public void awaitTermination() throws InterruptedException {
        thread.join();
    }
}
