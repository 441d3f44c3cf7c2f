package io.althing.client.id;

import io.althing.client.error.ClockException;
import io.althing.client.error.WorkerNumberException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/// Generates Snowflake ids, which are 64-bit numbers that consist of a time, a worker number and a
/// sequence. Ids generated with one [WorkerNumber] are unique, even if the clock jumps.
///
/// The ids of one generator increase. Ids of different generators are ordered only as well as their
/// clocks agree. Thread-safe and lock-free.
public final class Snowflakes {
    private static final long PARK_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final SnowflakeLayout layout;
    private final WorkerNumber worker;
    private final Rollback rollback;
    private final LongSupplier clockMillis;
    private final AtomicLong last;

    private Snowflakes(SnowflakeLayout layout, WorkerNumber worker, Rollback rollback, LongSupplier clockMillis) {
        if (worker.number() < 0 || worker.number() > layout.workerMax()) {
            throw new IllegalArgumentException("worker " + worker.number() + " does not fit into " + layout.workerBits()
                    + " bits: at most " + layout.workerMax());
        }
        this.layout = layout;
        this.worker = worker;
        this.rollback = rollback;
        this.clockMillis = clockMillis;
        // Skip the time unit in which the previous owner of this worker number stopped, because it may have used
        // ids in that unit.
        long first = worker.firstMillis() == Long.MIN_VALUE ? 0 : layout.units(worker.firstMillis()) + 1;
        this.last = new AtomicLong((Math.max(first, 0) << layout.sequenceBits()) - 1);
    }

    /// Returns a generator with the default layout. If the clock is set back by up to 5 s, the
    /// generator waits.
    public static Snowflakes of(WorkerNumber worker) {
        return of(SnowflakeLayout.defaults(), worker, new Rollback.Wait(Duration.ofSeconds(5)));
    }

    public static Snowflakes of(SnowflakeLayout layout, WorkerNumber worker, Rollback rollback) {
        return new Snowflakes(layout, worker, rollback, System::currentTimeMillis);
    }

    /// Returns a generator that uses the given clock instead of the system clock.
    ///
    /// @param clockMillis returns the time in milliseconds since 1970
    public static Snowflakes of(
            SnowflakeLayout layout, WorkerNumber worker, Rollback rollback, LongSupplier clockMillis) {
        return new Snowflakes(layout, worker, rollback, clockMillis);
    }

    /// Generates a positive id that is greater than all earlier ids of this generator. The call
    /// waits if the current time unit has no sequence numbers left, or if the [Rollback] policy
    /// requires it.
    ///
    /// @throws ClockException if the clock is too far behind, or beyond the range of the layout
    /// @throws WorkerNumberException if the worker number is not valid for that time
    public long next() {
        int sequenceBits = layout.sequenceBits();
        while (true) {
            long previous = last.get();
            long now = layout.units(clockMillis.getAsLong());
            long ticks = Math.max(previous + 1, now << sequenceBits);
            long time = ticks >>> sequenceBits;
            if (time > now && !mayBeAhead(time, now, previous >> sequenceBits)) {
                continue;
            }
            check(time);
            if (last.compareAndSet(previous, ticks)) {
                return layout.compose(ticks, worker.number());
            }
        }
    }

    /// Generates `count` ids.
    public long[] next(int count) {
        long[] ids = new long[count];
        for (int i = 0; i < count; i++) {
            ids[i] = next();
        }
        return ids;
    }

    /// Returns the parts of an id that has this generator's layout.
    public SnowflakeId decode(long id) {
        return layout.decode(id);
    }

    private void check(long time) {
        if (time > layout.unitsMax()) {
            throw new ClockException("the time of the layout's " + layout.timeBits()
                    + " bits is used up, or the clock is wrong: " + clockMillis.getAsLong() + " ms since 1970");
        }
        long endMillis = worker.endMillis();
        if (endMillis != Long.MAX_VALUE && time >= layout.units(endMillis)) {
            throw new WorkerNumberException("worker number " + worker.number()
                    + " is no longer valid, or the clock is ahead: it could not be renewed in time");
        }
    }

    /// Applies the rollback policy to an id whose time is ahead of the clock. Returns true if the
    /// id may be used. Otherwise waits briefly and returns false, so that the caller retries, or
    /// throws if the clock is too far behind.
    private boolean mayBeAhead(long time, long now, long lastTime) {
        long aheadMillis = (time - now) * layout.unit().toMillis();
        boolean isBehind = now < lastTime;
        if (rollback instanceof Rollback.Borrow borrow) {
            if (aheadMillis <= borrow.atMost().toMillis()) {
                return true;
            }
            if (isBehind && aheadMillis > 2 * borrow.atMost().toMillis()) {
                throw behind(aheadMillis);
            }
        } else if (isBehind) {
            boolean isWaitedFor = rollback instanceof Rollback.Wait wait
                    && aheadMillis <= wait.atMost().toMillis();
            if (!isWaitedFor) {
                throw behind(aheadMillis);
            }
        }
        if (isBehind) {
            LockSupport.parkNanos(Math.min(TimeUnit.MILLISECONDS.toNanos(aheadMillis), PARK_MAX_NANOS));
        } else {
            // Spin until the next time unit, because that is usually shorter than parking the thread.
            Thread.onSpinWait();
        }
        return false;
    }

    private static ClockException behind(long millis) {
        return new ClockException("the clock is " + millis + " ms behind the last id's time: it was set back;"
                + " wait, or configure another Rollback");
    }
}
