package io.althing.chaos.lock;

import com.google.common.util.concurrent.Uninterruptibles;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Runs the lock client processes and injects faults into them. It repeatedly picks a process that
/// has just checked its lock and is about to write. It then kills that process, or pauses it for
/// longer than its session's TTL.
final class LockClientProcesses implements AutoCloseable {
    private static final int COUNT = 4;
    private static final int FAULT_THREADS = 2;
    private static final long MILLI = 1_000_000L;
    private static final long TTL_MILLIS = 2_000;
    private static final long READY_MILLIS = 2_000;
    private static final int KILLS_SHARE = 4;
    private static final Duration REST_LIMIT = Duration.ofSeconds(60);

    private final LockClient.LaunchArguments launchArguments;
    private final Path folder;
    private final LockClientReports lockClientReports;
    private final RevisionClock revisionClock;
    private final SplittableRandom random;

    /// The latest process with each index.
    private final Map<Integer, LockClientProcess> processes = new ConcurrentSkipListMap<>();

    /// Hands the index of a process that is about to write to a waiting fault thread.
    private final BlockingQueue<Integer> ready = new SynchronousQueue<>();

    private final List<Thread> faultThreads = new ArrayList<>();

    /// The indexes of the processes that currently have a fault.
    private final Set<Integer> harmed = ConcurrentHashMap.newKeySet();

    private List<ProcessFault> processFaults = new ArrayList<>();
    private volatile boolean isQuiet = true;
    private volatile @Nullable Throwable unexpected;
    private boolean isClosed;

    /// Creates the set of processes, without starting them.
    ///
    /// @param folder the folder for the processes' log files
    /// @param launchArguments the arguments of all processes, except that each gets its own seed
    LockClientProcesses(
            LockClient.LaunchArguments launchArguments,
            Path folder,
            LockClientReports lockClientReports,
            RevisionClock revisionClock,
            SplittableRandom random) {
        this.launchArguments = launchArguments;
        this.folder = folder;
        this.lockClientReports = lockClientReports;
        this.revisionClock = revisionClock;
        this.random = random;
    }

    void start() {
        for (int i = 0; i < COUNT; i++) {
            launch(i);
        }
        injectFaults();
    }

    private synchronized void launch(int number) {
        if (isClosed) {
            return;
        }
        LockClient.LaunchArguments its = new LockClient.LaunchArguments(
                launchArguments.endpoints(), launchArguments.register(), random.nextLong(), launchArguments.isFenced());
        try {
            Path log = folder.resolve("holder" + (number + 1) + ".log");
            processes.put(number, new LockClientProcess(its, log, report -> received(number, report)));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start a client process: " + e.getMessage(), e);
        }
    }

    private void received(int number, LockClientReport lockClientReport) {
        lockClientReports.add(number, lockClientReport);
        if (lockClientReport instanceof LockClientReport.Granted(var lockHold, var _, var knownNanos)) {
            revisionClock.observed(knownNanos, lockHold.token());
        } else if (lockClientReport instanceof LockClientReport.AboutToWrite) {
            ready.offer(number);
        }
    }

    private void injectFaults() {
        isQuiet = false;
        for (int i = 0; i < FAULT_THREADS; i++) {
            SplittableRandom its = random.split();
            faultThreads.add(Thread.ofPlatform().daemon().name("faults").start(() -> injectFaultsUntilStopped(its)));
        }
    }

    private void injectFaultsUntilStopped(SplittableRandom chance) {
        try {
            while (!isQuiet) {
                LockSupport.parkNanos(chance.nextLong(200, 1_500) * MILLI);
                Integer victim = ready.poll(READY_MILLIS, TimeUnit.MILLISECONDS);
                if (victim != null && !isQuiet && harmed.add(victim)) {
                    injectFaults(victim, chance);
                    harmed.remove(victim);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException e) {
            unexpected = e;
        }
    }

    private void injectFaults(int victim, SplittableRandom chance) throws IOException {
        LockClientProcess process = process(victim);
        if (chance.nextInt(KILLS_SHARE) == 0) {
            process.kill();
            note(new ProcessFault(lockClientReports.sessions(victim), System.nanoTime(), Long.MAX_VALUE));
            LockSupport.parkNanos(chance.nextLong(3_000) * MILLI);
            launch(victim);
            return;
        }
        process.pause();
        long fromNanos = System.nanoTime();
        List<Long> sessions = lockClientReports.sessions(victim);
        LockSupport.parkNanos((TTL_MILLIS + chance.nextLong(300, 4_500)) * MILLI);
        long untilNanos = System.nanoTime();
        process.resume();
        note(new ProcessFault(sessions, fromNanos, untilNanos));
    }

    private synchronized LockClientProcess process(int number) {
        return Objects.requireNonNull(processes.get(number));
    }

    private synchronized void note(ProcessFault processFault) {
        processFaults.add(processFault);
    }

    /// Returns the faults so far and forgets them.
    synchronized List<ProcessFault> takeFaults() {
        List<ProcessFault> taken = processFaults;
        processFaults = new ArrayList<>();
        return taken;
    }

    /// Returns an unexpected failure of a process or a fault thread, or null if there was none.
    @Nullable
    synchronized Throwable failure() {
        for (int i = 0; i < COUNT; i++) {
            LockClientProcess process = processes.get(i);
            if (process != null && process.hasFailed()) {
                return new AssertionError("holder " + (i + 1) + " has ended by itself: see holder" + (i + 1) + ".log");
            }
        }
        return unexpected;
    }

    /// Stops injecting faults, and waits until all processes have released their locks and are
    /// idle.
    ///
    /// @throws AssertionError if a process does not become idle in time
    void quiesce() {
        isQuiet = true;
        faultThreads.forEach(Uninterruptibles::joinUninterruptibly);
        faultThreads.clear();
        processes.values().forEach(LockClientProcess::pauseWork);
        Polling.await("all client processes are idle", REST_LIMIT, () -> {
            Throwable wrong = failure();
            if (wrong != null) {
                throw new AssertionError(wrong);
            }
            return processes.values().stream().allMatch(LockClientProcess::isIdle);
        });
    }

    void resume() {
        processes.values().forEach(LockClientProcess::resumeWork);
        injectFaults();
    }

    @Override
    public void close() {
        isQuiet = true;
        synchronized (this) {
            isClosed = true;
        }
        processes.values().forEach(LockClientProcess::kill);
    }
}
