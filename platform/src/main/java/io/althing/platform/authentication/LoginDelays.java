package io.althing.platform.authentication;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/// Tracks wrong passwords for each pair of user and address, and blocks further attempts for a
/// growing time. That makes guessing slow, and blocked attempts cost no hashing. The same user at
/// another address is not affected.
///
/// Not thread-safe. Only the thread that compares passwords uses it, so parallel guesses are
/// counted one by one.
final class LoginDelays {
    /// After this many wrong passwords in a row, the delays begin. The first attempts are free, to
    /// allow for typing errors.
    static final int FREE_ATTEMPTS = 5;

    static final long DELAY_NANOS_MIN = 250_000_000L;

    /// The longest delay. It is short, because legitimate clients may share the attacker's address.
    static final long DELAY_NANOS_MAX = 8_000_000_000L;

    static final long FORGET_NANOS = 600_000_000_000L;

    /// The maximum number of tracked pairs of user and address. To evict its own entry, an attacker
    /// needs this many failed logins, each of which costs a hash.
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
