package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationTables.RATES;

import io.althing.store.module.Workspace;
import java.util.Objects;

/// Implements rate limits with the generic cell rate algorithm (ITU-T I.371). The only stored value
/// of a rate limit is the time at which all its permits will be available again.
///
/// The clock can go back, because a cluster that is restored from a snapshot starts with the clock
/// of its own leader. That must not create extra permits, so the stored time normally never
/// decreases. But a clock that was far ahead must not block clients for long either. So a stored
/// time that is further ahead than clocks can differ is treated as an error and reset once, at the
/// cost of one burst.
final class RateLimits {
    private static final long MICROS_PER_MILLI = 1_000;

    /// The largest difference between times that clock skew and waiting can explain. A stored time
    /// that is further ahead is reset.
    static final long SKEW_MICROS = 10_000_000;

    /// A safety margin against overflow. It exceeds the rounding errors of the largest possible
    /// times.
    private static final long ROUNDING_MICROS = 1 << 20;

    /// How long a row is kept after all its permits are available again. It exceeds [#SKEW_MICROS],
    /// so that a clock that goes back creates no permits.
    private static final long KEPT_MICROS = 60_000_000;

    private RateLimits() {}

    static CoordinationResponse take(CoordinationRequest.TakePermits operation, long nowMillis, Workspace keys) {
        var rate = operation.rate();
        // Floating-point results are the same on every machine (JEP 306).
        double intervalMicros = rate.periodMillis() * (double) MICROS_PER_MILLI / rate.permits();
        long nowMicros = Math.multiplyExact(nowMillis, MICROS_PER_MILLI);
        // The burst of a very slow rate may overflow in microseconds, so it is clamped. It is rounded up, so that a
        // burst of one allows one permit.
        long burstMicros = Math.clamp(
                (long) Math.ceil(intervalMicros * rate.burst()), 1, Long.MAX_VALUE - nowMicros - ROUNDING_MICROS);
        Long stored = RATES.get(keys, operation.name());
        if (stored == null) {
            Sweep.RATES.run(RATES, keys, full -> full < nowMicros - KEPT_MICROS);
        }
        long known = Objects.requireNonNullElse(stored, nowMicros);
        long backMicros = known - (nowMicros + burstMicros);
        boolean isMistaken = backMicros > SKEW_MICROS;
        long full = isMistaken ? nowMicros + burstMicros : Math.max(known, nowMicros);
        long left = (long) Math.floor((burstMicros - (full - nowMicros)) / intervalMicros);
        long granted = Math.clamp(left, 0L, operation.wanted());
        if (granted > 0) {
            full += Math.max(1, Math.round(granted * intervalMicros));
        }
        if (granted > 0 || full < known) {
            RATES.put(keys, operation.name(), full);
        }
        double waitMicros = full + intervalMicros - burstMicros - nowMicros;
        long waitMillis =
                granted == operation.wanted() ? 0 : Math.max(1, (long) Math.ceil(waitMicros / MICROS_PER_MILLI));
        return new CoordinationResponse.PermitsTaken(granted, waitMillis);
    }
}
