package io.althing.simulation.cluster;

import io.althing.node.environment.Cancellable;
import io.althing.node.environment.MonotonicClock;
import io.althing.node.environment.SerialScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Simulates a member's process from its start to its crash. It provides the process's clock, and
/// executors that run its tasks one after another. After a crash, none of its tasks run.
public final class SimProcess {
    /// Receives the events that end the process from within one of its tasks.
    public interface ExitHandler {
        /// Called when the machine has lost power in the middle of a task.
        void lostPower();

        /// Called when a task has thrown an exception.
        void failed(Throwable failure);
    }

    private static final long SLOW_NANOS = 200_000_000L;

    private final SimScheduler scheduler;
    private final RandomGenerator random;
    private final ExitHandler exitHandler;
    private final double clockRate;
    private final long clockOffsetNanos;
    private boolean isOver;
    private boolean hasRun;
    private long pausedUntilNanos;
    private final SlowPhase slowDisk = new SlowPhase();
    private final SlowPhase slowLeases = new SlowPhase();
    private final List<Runnable> held = new ArrayList<>();
    private final List<Runnable> heldTimers = new ArrayList<>();
    private final List<Runnable> unread = new ArrayList<>();

    /// A period during which the tasks of some executors are slow.
    private static final class SlowPhase {
        long untilNanos;
    }

    /// Creates a process.
    ///
    /// @param clockRate the speed of the process's clock, where 1 is the speed of the simulator's
    ///     time
    public SimProcess(SimScheduler simScheduler, RandomGenerator random, double clockRate, ExitHandler exitHandler) {
        this.scheduler = simScheduler;
        this.random = random;
        this.clockRate = clockRate;
        this.clockOffsetNanos = random.nextLong(1L << 50) - (1L << 49);
        this.exitHandler = exitHandler;
    }

    public boolean isOver() {
        return isOver;
    }

    /// Returns whether any task has run since the last call of this method.
    public boolean takeHasRun() {
        boolean has = hasRun;
        hasRun = false;
        return has;
    }

    public void end() {
        isOver = true;
        unread.clear();
        held.clear();
        heldTimers.clear();
    }

    public MonotonicClock clock() {
        return () -> (long) (scheduler.nowNanos() * clockRate) + clockOffsetNanos;
    }

    /// Pauses the whole process for `nanos`. Its clock keeps running. When the process resumes, it
    /// runs all waiting tasks, with the expired timers at random positions among them.
    public void pause(long nanos) {
        boolean isPausedAlready = pausedUntilNanos > scheduler.nowNanos();
        pausedUntilNanos = Math.max(pausedUntilNanos, scheduler.nowNanos() + nanos);
        if (!isPausedAlready) {
            scheduler.after(nanos, this::resume);
        }
    }

    /// Returns whether the process still runs, and has not been paused since a true time.
    boolean hasRunSince(long sinceNanos) {
        return !isOver && pausedUntilNanos < sinceNanos;
    }

    /// Makes each disk operation take up to 200 ms, during the next `nanos`.
    public void slowDisk(long nanos) {
        slow(slowDisk, nanos);
    }

    /// Makes each task of the lease timers take up to 200 ms, during the next `nanos`.
    public void slowLeases(long nanos) {
        slow(slowLeases, nanos);
    }

    private void slow(SlowPhase phase, long nanos) {
        phase.untilNanos = Math.max(phase.untilNanos, scheduler.nowNanos() + nanos);
    }

    private void resume() {
        long leftNanos = pausedUntilNanos - scheduler.nowNanos();
        if (leftNanos > 0) {
            scheduler.after(leftNanos, this::resume);
            return;
        }
        List<Runnable> messages = List.copyOf(unread);
        unread.clear();
        messages.forEach(this::read);
        List<Runnable> tasks = new ArrayList<>(held);
        for (Runnable timer : heldTimers) {
            tasks.add(random.nextInt(tasks.size() + 1), timer);
        }
        held.clear();
        heldTimers.clear();
        tasks.forEach(Runnable::run);
    }

    /// Returns an executor whose tasks take up to `latencyNanos` each.
    public SerialScheduler executor(long latencyNanos) {
        return new SimExecutor(latencyNanos, new SlowPhase(), random);
    }

    /// Returns an executor with its own random numbers, whose tasks do not shift other events.
    SerialScheduler executor(long latencyNanos, RandomGenerator own) {
        return new SimExecutor(latencyNanos, new SlowPhase(), own);
    }

    /// Returns an executor for disk operations.
    public SerialScheduler diskExecutor(long latencyNanos) {
        return new SimExecutor(latencyNanos, slowDisk, random);
    }

    /// Returns an executor for the lease timers.
    public SerialScheduler leaseExecutor(long latencyNanos) {
        return new SimExecutor(latencyNanos, slowLeases, random);
    }

    private final class SimExecutor implements SerialScheduler {
        private final long latencyNanos;
        private final SlowPhase slowPhase;
        private final RandomGenerator durations;
        private long busyUntilNanos;

        SimExecutor(long latencyNanos, SlowPhase slowPhase, RandomGenerator durations) {
            this.durations = durations;
            this.latencyNanos = latencyNanos;
            this.slowPhase = slowPhase;
        }

        @Override
        public void execute(Runnable task) {
            enter(task, held);
        }

        @Override
        public Cancellable schedule(long delayNanos, Runnable task) {
            boolean[] isCancelled = {false};
            long virtualNanos = (long) (Math.max(0, delayNanos) / clockRate) + 1;
            scheduler.after(
                    virtualNanos,
                    () -> enter(
                            () -> {
                                if (!isCancelled[0]) {
                                    task.run();
                                }
                            },
                            heldTimers));
            return () -> isCancelled[0] = true;
        }

        private void enter(Runnable task, List<Runnable> meanwhile) {
            if (isOver) {
                return;
            }
            if (pausedUntilNanos > scheduler.nowNanos()) {
                meanwhile.add(() -> enter(task, meanwhile));
                return;
            }
            boolean isSlow = slowPhase.untilNanos > Math.max(busyUntilNanos, scheduler.nowNanos());
            long takesNanos = durations.nextLong(isSlow ? SLOW_NANOS : latencyNanos) + 1;
            busyUntilNanos = Math.max(busyUntilNanos, scheduler.nowNanos()) + takesNanos;
            scheduler.after(busyUntilNanos - scheduler.nowNanos(), () -> run(task));
        }

        @Override
        public void close() {
            throw new UnsupportedOperationException("simulated processes only crash");
        }

        private void run(Runnable task) {
            if (isOver) {
                return;
            }
            if (pausedUntilNanos > scheduler.nowNanos()) {
                held.add(() -> run(task));
                return;
            }
            attempt(task);
        }
    }

    /// Runs the handler of a received message at once, as the network thread would. If the process
    /// is paused, the handler runs when it resumes.
    void read(Runnable handler) {
        if (pausedUntilNanos > scheduler.nowNanos()) {
            unread.add(handler);
        } else if (!isOver) {
            attempt(handler);
        }
    }

    /// Runs a task of this member; an exception ends the process.
    public void attempt(Runnable task) {
        hasRun = true;
        try {
            task.run();
        } catch (PowerLossError loss) {
            exitHandler.lostPower();
        } catch (Throwable failure) {
            exitHandler.failed(failure);
        }
    }
}
