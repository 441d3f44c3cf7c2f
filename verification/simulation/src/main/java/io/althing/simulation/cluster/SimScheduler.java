package io.althing.simulation.cluster;

import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.Randomness;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/// The event queue of a run in virtual time. Events run one after another, and the same seed gives
/// the same run.
public final class SimScheduler {
    /// The virtual time between two checks of the end condition.
    private static final long LOOK_EVERY_NANOS = 10_000_000L;

    /// The true wall-clock time at the start of a run. Like a real timestamp, it is far from 0.
    private static final long FIRST_MILLIS = 1_000_000_000;

    private static final long NANOS_PER_MILLI = 1_000_000;

    /// The possible bounds for the error of wall clocks. Each run chooses one of them at random.
    private static final long[] WALL_ERRORS_MILLIS = {1, 50, 5_000, 3_600_000};

    private record Event(long atNanos, long sequence, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime == 0 ? Long.compare(sequence, other.sequence) : byTime;
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Randomness randomness;
    private final TraceListener traceListener;
    private long nowNanos;
    private long sequence;
    private long eventCount;
    private long traceHash;

    public SimScheduler(Randomness randomness, TraceListener traceListener) {
        this.randomness = randomness;
        this.traceListener = traceListener;
    }

    public long nowNanos() {
        return nowNanos;
    }

    /// Returns the true wall-clock time, in milliseconds since 1970.
    public long nowMillis() {
        return FIRST_MILLIS + nowNanos / NANOS_PER_MILLI;
    }

    /// Returns how far a member's wall clock is ahead of the true time. The error is chosen anew
    /// for each start (`run`) of the member's process.
    long wallErrorMillis(long member, int run) {
        return randomness.of("wall clocks of " + member, run).nextLong(wallErrorMillisMax());
    }

    /// Returns the bound on how far a wall clock can be ahead of the true time, unless a fault has
    /// changed that clock.
    public long wallErrorMillisMax() {
        return WALL_ERRORS_MILLIS[randomness.of("wall clocks", 0).nextInt(WALL_ERRORS_MILLIS.length)];
    }

    /// Returns by how much a deadline may end early although no fault has changed a clock. Even
    /// correct wall clocks differ from each other, and a monotonic clock drifts away from them.
    ///
    /// @param clockDrift the largest fraction by which a monotonic clock runs fast or slow
    /// @param runMillis the true time for which the monotonic clocks have drifted
    public double clockErrorMillis(double clockDrift, long runMillis) {
        return wallErrorMillisMax() + 2 * clockDrift * runMillis;
    }

    public Randomness randomness() {
        return randomness;
    }

    public void after(long delayNanos, Runnable action) {
        events.add(new Event(nowNanos + Math.max(0, delayNanos), ++sequence, action));
    }

    /// Advances the time without running events, as if all machines were suspended while their
    /// clocks go on. The events of the skipped time run late, in their order.
    public void skip(long nanos) {
        nowNanos += nanos;
    }

    /// Runs events until the condition `until` holds or `limitNanos` have passed. Returns whether
    /// the condition holds.
    ///
    /// @param afterEach an action that runs after every event
    public boolean run(long limitNanos, Runnable afterEach, BooleanSupplier until) {
        long endNanos = nowNanos + limitNanos;
        long lookedNanos = Long.MIN_VALUE;
        while (true) {
            if (nowNanos - LOOK_EVERY_NANOS >= lookedNanos) {
                lookedNanos = nowNanos;
                if (until.getAsBoolean()) {
                    return true;
                }
            }
            Event event = events.peek();
            if (event == null || event.atNanos > endNanos) {
                nowNanos = endNanos;
                return until.getAsBoolean();
            }
            events.remove();
            nowNanos = Math.max(nowNanos, event.atNanos);
            eventCount++;
            event.action.run();
            afterEach.run();
        }
    }

    /// Adds a line to the trace and to the hash that identifies the run.
    public void trace(TraceListener.TraceKind traceKind, String who, String what) {
        traceFact(who.hashCode() * 31L + what.hashCode());
        traceListener.onEvent(nowNanos, traceKind, who, what);
    }

    /// Adds a value to the hash that identifies the run, without adding a line to the trace.
    public void traceFact(long fact) {
        traceHash = (traceHash ^ fact ^ nowNanos) * 0x9E3779B97F4A7C15L;
        traceHash ^= traceHash >>> 31;
    }

    /// Adds a line to the trace without changing the hash. Use this for text that is expensive to
    /// build and is built only when tracing is on, because the hash must not depend on tracing.
    public void traceDetail(TraceListener.TraceKind traceKind, String who, String what) {
        traceListener.onEvent(nowNanos, traceKind, who, what);
    }

    public boolean isTraced() {
        return traceListener.isEnabled();
    }

    public long eventCount() {
        return eventCount;
    }

    /// Returns the hash of the trace so far. Two runs of the same script have the same hash.
    public long traceHash() {
        return traceHash;
    }
}
