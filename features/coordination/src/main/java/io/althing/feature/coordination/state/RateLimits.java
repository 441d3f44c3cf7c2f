package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationTables.RATES;

import io.althing.store.module.Workspace;
import java.util.Objects;

/// Rate limits by the generic cell rate algorithm (ITU-T I.371). The only stored value is the time
/// at which all permits would be available again.
///
/// The time of a request may be earlier than the stored one, as a cluster that is restored from a snapshot
/// starts with the clock of its own leader. Such a request must not get more permits than at the
/// later time, so the stored time never goes back. If a clock was far ahead, though, other clients must not
/// be blocked for long: a stored time further ahead than clocks can differ is treated as an error and
/// reset once, at the cost of one burst.
final class RateLimits {
    private static final long MICROS_PER_MILLI = 1_000;

    /// The largest sum of clock differences and waiting times.
    static final long SKEW_MICROS = 10_000_000;

    /// More than the rounding errors of the largest numbers.
    private static final long ROUNDING_MICROS = 1 << 20;

    private RateLimits() {}

    static CoordinationResponse take(CoordinationRequest.TakePermits ask, long nowMillis, Workspace keys) {
        var rate = ask.rate();
        // Floating-point results are the same on every machine (JEP 306).
        double intervalMicros = rate.periodMillis() * (double) MICROS_PER_MILLI / rate.permits();
        long nowMicros = Math.multiplyExact(nowMillis, MICROS_PER_MILLI);
        // The burst of a very slow rate may exceed the range of microseconds. Rounded up, so that a
        // burst of one allows one permit.
        long burstMicros = Math.clamp(
                (long) Math.ceil(intervalMicros * rate.burst()), 1, Long.MAX_VALUE - nowMicros - ROUNDING_MICROS);
        long known = Objects.requireNonNullElse(RATES.get(keys, ask.name()), nowMicros);
        long backMicros = known - (nowMicros + burstMicros);
        boolean isMistaken = backMicros > SKEW_MICROS;
        long full = isMistaken ? nowMicros + burstMicros : Math.max(known, nowMicros);
        long left = (long) Math.floor((burstMicros - (full - nowMicros)) / intervalMicros);
        long granted = Math.clamp(left, 0L, ask.wanted());
        if (granted > 0) {
            full += Math.max(1, Math.round(granted * intervalMicros));
        }
        if (granted > 0 || full < known) {
            RATES.put(keys, ask.name(), full);
        }
        double waitMicros = full + intervalMicros - burstMicros - nowMicros;
        long waitMillis = granted == ask.wanted() ? 0 : Math.max(1, (long) Math.ceil(waitMicros / MICROS_PER_MILLI));
        return new CoordinationResponse.PermitsTaken(granted, waitMillis);
    }
}
