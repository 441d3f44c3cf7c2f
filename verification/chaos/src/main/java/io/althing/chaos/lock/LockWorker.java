package io.althing.chaos.lock;

import io.althing.client.coordination.DistributedLock;
import io.althing.client.coordination.DistributedReadWriteLock;
import io.althing.client.coordination.Grant;
import io.althing.client.coordination.Leadership;
import io.althing.client.coordination.Locks;
import io.althing.client.error.AlthingException;
import io.althing.client.error.NotHeldException;
import io.althing.client.error.SessionLostException;
import io.althing.client.error.StaleTokenException;
import io.althing.client.kv.Bytes;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// A worker that repeatedly acquires a resource, works and releases it. It deliberately writes even
/// when it knows that the grant is lost, because fencing must reject such a write once there is a
/// later holder.
record LockWorker(
        ContendedResource what,
        Locks locks,
        List<ProtectedResource> resources,
        SplittableRandom random,
        WorkerPause breaks,
        Consumer<LockClientReport> says)
        implements Runnable {
    private static final long MILLI = 1_000_000L;
    private static final long READY_NANOS = 200 * MILLI;
    private static final int USES_MAX = 3;

    @Override
    public void run() {
        try {
            while (breaks.enter()) {
                try {
                    once();
                } catch (AlthingException | UncheckedIOException e) {
                    says.accept(new LockClientReport.Failed(
                            what, e.getClass().getSimpleName(), String.valueOf(e.getMessage())));
                } finally {
                    breaks.leave();
                }
                rest(80);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void rest(int millisMax) {
        LockSupport.parkNanos(random.nextLong(millisMax * MILLI));
    }

    private void once() {
        boolean isAlone =
                what != ContendedResource.SEMAPHORE && (what != ContendedResource.READ_WRITE || random.nextInt(4) == 0);
        Optional<Grant> granted = claim(isAlone);
        if (granted.isEmpty()) {
            return;
        }
        Grant grant = granted.get();
        LockHold lockHold = new LockHold(what, grant.session().id(), grant.token());
        long knownNanos = System.nanoTime();
        says.accept(new LockClientReport.SessionOpened(
                lockHold.session(), grant.session().ttl().toSeconds()));
        says.accept(new LockClientReport.Granted(lockHold, isAlone, knownNanos));
        try {
            int uses = random.nextInt(1, USES_MAX + 1);
            for (int i = 0; i < uses && !breaks.isWanted(); i++) {
                if (isAlone) {
                    use(grant, lockHold);
                } else {
                    rest(60);
                    checkGrant(grant, lockHold);
                }
            }
        } finally {
            release(grant, lockHold);
        }
    }

    private Optional<Grant> claim(boolean isAlone) {
        return switch (what) {
            case FAIR -> acquireWaiting(locks.lock(what.label()));
            case UNFAIR -> acquireWaiting(locks.lock(what.label()).unfair());
            case LIMITED ->
                acquireWaiting(locks.lock(what.label()).holdAtMost(Duration.ofSeconds(ContendedResource.HOLD_SECONDS)));
            case READ_WRITE -> {
                DistributedReadWriteLock book = locks.readWriteLock(what.label());
                yield acquireWaiting(isAlone ? book.write() : book.read());
            }
            case SEMAPHORE ->
                acquireWaiting(
                        locks.semaphore(what.label(), ContendedResource.PERMITS).permits(random.nextInt(1, 3)));
            case ELECTION ->
                Optional.of(locks.election(what.label())
                        .campaign(Bytes.of("me"))
                        .map(Leadership::grant)
                        .await());
        };
    }

    /// Acquires the lock. Most requests wait without a limit, and one in six has a timeout.
    private Optional<Grant> acquireWaiting(DistributedLock lock) {
        return random.nextInt(6) == 0
                ? lock.tryAcquire(Duration.ofMillis(random.nextLong(1_500))).await()
                : Optional.of(lock.acquire().await());
    }

    /// Increments each protected number: it reads the number, waits, checks the grant, and writes
    /// the number plus one.
    private void use(Grant grant, LockHold lockHold) {
        for (ProtectedResource resource : resources) {
            try {
                long number = resource.read(grant);
                rest(20);
                boolean isSafe = checkGrant(grant, lockHold);
                if (random.nextInt(10) == 0) {
                    says.accept(new LockClientReport.AboutToWrite(lockHold));
                    // Give the fault thread time to pause or kill this process, even on a busy machine.
                    LockSupport.parkNanos(READY_NANOS);
                }
                resource.write(grant, number + 1, isSafe);
            } catch (StaleTokenException _) {
                says.accept(new LockClientReport.Refused(lockHold));
            }
        }
    }

    private boolean checkGrant(Grant grant, LockHold lockHold) {
        long atNanos = System.nanoTime();
        boolean isSafe = grant.isSafe();
        says.accept(new LockClientReport.SafetyChecked(lockHold, isSafe, atNanos));
        return isSafe;
    }

    private void release(Grant grant, LockHold lockHold) {
        checkGrant(grant, lockHold);
        boolean isLost = false;
        try {
            grant.release().await();
        } catch (NotHeldException | SessionLostException _) {
            isLost = true;
        }
        says.accept(new LockClientReport.Released(lockHold, isLost));
    }
}
