package io.althing.platform.authentication;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/// Delays logins after wrong passwords, by user and address: guessing becomes slow and costs no
/// hashing. Clients at other addresses are not delayed.
///
/// Used only by the thread that compares passwords, so that guesses in parallel count one by one.
final class LoginDelays {
    /// Wrong passwords in a row without a delay, for typing errors.
    static final int FREE_ATTEMPTS = 5;

    static final long DELAY_NANOS_MIN = 250_000_000L;

    /// Limited, because other users may log in from the same address.
    static final long DELAY_NANOS_MAX = 8_000_000_000L;

    static final long FORGET_NANOS = 600_000_000_000L;

    /// To remove an entry a guesser needs as many hashes, which takes hours.
    private static final int KNOWN_MAX = 10_000;

    private record LoginSource(String user, String address) {}

    private record FailedLogins(int count, long atNanos) {
        long nextNanos() {
            int doublings = Math.min(count - FREE_ATTEMPTS, 16);
            return doublings < 0 ? atNanos : atNanos + Math.min(DELAY_NANOS_MIN << doublings, DELAY_NANOS_MAX);
        }
    }

    private final LongSupplier nanos;
    private final LinkedHashMap<LoginSource, FailedLogins> known = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<LoginSource, FailedLogins> eldest) {
            return size() > KNOWN_MAX;
        }
    };

    LoginDelays(LongSupplier nanos) {
        this.nanos = nanos;
    }

    boolean isAllowed(String user, String address) {
        FailedLogins failedLogins = known.get(new LoginSource(user, address));
        return failedLogins == null || nanos.getAsLong() - failedLogins.nextNanos() >= 0;
    }

    void recordFailure(String user, String address) {
        LoginSource loginSource = new LoginSource(user, address);
        long now = nanos.getAsLong();
        FailedLogins before = known.get(loginSource);
        int count = before == null || now - before.atNanos > FORGET_NANOS ? 1 : before.count + 1;
        known.put(loginSource, new FailedLogins(count, now));
    }

    void recordSuccess(String user, String address) {
        known.remove(new LoginSource(user, address));
    }
}
