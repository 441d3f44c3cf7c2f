package io.althing.client.id;

import io.althing.api.mapping.StageFailures;
import io.althing.client.error.AlthingException;
import io.althing.client.error.CallInterruptedException;
import io.althing.client.error.UnavailableException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Generates unique ids from ranges of numbers, called segments. Ids increase within a process, and
/// a process that exits leaves a gap. The next segment is fetched in advance, so callers wait only
/// if the source is too slow, and a short outage of the source goes unnoticed.
///
/// The segment size adapts so that a segment lasts about [#LASTS]. It stays between the initial
/// size and one million. Thread-safe, and lock-free while numbers are available.
public final class SegmentIds {
    /// How long a segment should last.
    public static final Duration LASTS = Duration.ofMinutes(1);

    private static final long STEP_MAX = 1_000_000;

    /// The next segment is fetched when 1/`FETCH_PARTS` of the current segment has been used.
    private static final int FETCH_PARTS = 4;

    private final SegmentSource source;
    private final long stepMin;
    private final long waitNanos;
    private final LongSupplier nanos;
    private final AtomicReference<Buffer> current;

    /// Creates a generator.
    ///
    /// @param step the initial and minimum size of a segment, 1 to 1,000,000
    /// @param atMost how long [#next()] waits for the source when no numbers are left
    public SegmentIds(SegmentSource source, long step, Duration atMost) {
        this(source, step, atMost, System::nanoTime);
    }

    SegmentIds(SegmentSource source, long step, Duration atMost, LongSupplier nanos) {
        if (step < 1 || step > STEP_MAX) {
            throw new IllegalArgumentException("the size of a segment must be 1 to " + STEP_MAX + ", not " + step);
        }
        this.source = source;
        this.stepMin = step;
        this.waitNanos = atMost.toNanos();
        this.nanos = nanos;
        this.current = new AtomicReference<>(new Buffer(0, 0, step));
    }

    /// One segment, and the next one once it is requested.
    private final class Buffer {
        private final AtomicLong cursor;
        private final long end;
        private final long fetchAt;
        private final long step;
        private final long beganNanos;
        private final AtomicReference<@Nullable CompletableFuture<SegmentSource.Segment>> next =
                new AtomicReference<>();

        Buffer(long first, long end, long step) {
            this.cursor = new AtomicLong(first);
            this.end = end;
            this.fetchAt = first + (end - first) / FETCH_PARTS;
            this.step = step;
            this.beganNanos = nanos.getAsLong();
        }

        /// Doubles the size if this segment lasts less than half of the target, and halves it if it
        /// lasts more than twice the target.
        private long nextStep() {
            if (end == 0) {
                return step;
            }
            double used = Math.max(cursor.get() - (fetchAt - (end - fetchAt) / (FETCH_PARTS - 1)), 1);
            double lasts = (nanos.getAsLong() - beganNanos) / used * step;
            if (lasts < LASTS.toNanos() / 2.0) {
                return Math.min(step * 2, STEP_MAX);
            }
            return lasts > LASTS.toNanos() * 2.0 ? Math.max(step / 2, stepMin) : step;
        }

        private CompletableFuture<SegmentSource.Segment> fetch() {
            CompletableFuture<SegmentSource.Segment> under = next.get();
            if (under != null && !under.isCompletedExceptionally()) {
                return under;
            }
            CompletableFuture<SegmentSource.Segment> own = new CompletableFuture<>();
            if (next.compareAndSet(under, own)) {
                StageFailures.logFailure(source.take(nextStep())
                        .whenComplete((segment, failure) -> StageFailures.forward(own, segment, failure)));
                return own;
            }
            return fetch();
        }
    }

    /// Returns the next number. Waits only if none are left.
    ///
    /// @throws AlthingException if none are left and the source provides none in time
    public long next() {
        while (true) {
            Buffer buffer = current.get();
            long id = buffer.cursor.getAndIncrement();
            if (id < buffer.end) {
                if (id == buffer.fetchAt) {
                    StageFailures.logFailure(buffer.fetch());
                }
                return id;
            }
            advance(buffer);
        }
    }

    private void advance(Buffer buffer) {
        SegmentSource.Segment segment = await(buffer.fetch());
        long step = segment.end() - segment.first();
        // Another thread may have replaced the buffer already.
        current.compareAndSet(buffer, new Buffer(segment.first(), segment.end(), step));
    }

    private SegmentSource.Segment await(CompletableFuture<SegmentSource.Segment> future) {
        try {
            return future.get(waitNanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CallInterruptedException("interrupted while waiting for numbers", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof AlthingException) {
                throw (AlthingException) e.getCause();
            }
            throw new UnavailableException("no ids are left, and the next segment could not be fetched", e.getCause());
        } catch (TimeoutException e) {
            throw new UnavailableException(
                    "no ids are left, and the next segment did not arrive within " + waitNanos / 1_000_000 + " ms", e);
        }
    }
}
