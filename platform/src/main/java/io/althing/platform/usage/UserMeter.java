package io.althing.platform.usage;

import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Team;
import io.althing.store.auth.User;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.data.Limit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/// The counters and rate limiters of one user, or of one team, at this member. Thread-safe.
final class UserMeter {
    @Limit(
            of = "renewals and releases a second of a user at a member, on top of its requests-per-second",
            per = Limit.Per.OWNER,
            beyond = "delayed, then refused")
    private static final long MORE_RENEWALS = 1_000;

    /// A snapshot of the user's counters since the member started.
    ///
    /// @param delayed how often each limit has delayed the user
    /// @param refused how often each limit has refused the user
    record Totals(
            long atNanos, long requests, long bytes, Map<UserLimit, Long> delayed, Map<UserLimit, Long> refused) {}

    final String name;
    final LongAdder requests = new LongAdder();
    final LongAdder bytes = new LongAdder();
    final AtomicLong connections = new AtomicLong();
    final AtomicLong watches = new AtomicLong();

    private final UserMeters all;
    private final long account;
    private final TokenBucket requestRate = new TokenBucket();
    private final TokenBucket renewalRate = new TokenBucket();
    private final TokenBucket byteRate = new TokenBucket();
    private final Map<UserLimit, Long> delayed = new ConcurrentHashMap<>();
    private final Map<UserLimit, Long> refused = new ConcurrentHashMap<>();

    /// The last two samples, from which recent rates are computed.
    private volatile Totals older;

    private volatile Totals newer;

    UserMeter(UserMeters all, String name) {
        this.all = all;
        this.name = name;
        this.account = User.account(name);
        this.newer = totals();
        this.older = newer;
    }

    UserLimits limits() {
        AuthState auth = all.auth.get();
        return auth.isEnabled() ? auth.limitsOfPayer(name) : UserLimits.NONE;
    }

    /// Charges requests to the user's rate limit. Returns how many nanoseconds the user must wait
    /// to be within the limit again. Renewals of leases and sessions have a separate token bucket,
    /// so that other requests cannot starve them.
    long takeRequests(long count, boolean isRenewal, UserLimits limits, long nowNanos) {
        long rate = limits.get(UserLimit.REQUESTS_PER_SECOND);
        return isRenewal
                ? renewalRate.take(
                        count, Math.min(rate, UserLimits.UNLIMITED - MORE_RENEWALS) + MORE_RENEWALS, nowNanos)
                : requestRate.take(count, rate, nowNanos);
    }

    /// Charges bytes to the user's rate limit. Returns how many nanoseconds the user must wait to
    /// be within the limit again.
    long takeBytes(long count, UserLimits limits, long nowNanos) {
        return byteRate.take(count, limits.get(UserLimit.BYTES_PER_SECOND), nowNanos);
    }

    /// Counts one more connection or watch.
    ///
    /// @throws RequestException if the user has reached the limit
    void open(AtomicLong count, UserLimit limit) {
        long max = limits().get(limit);
        if (count.incrementAndGet() > max) {
            count.decrementAndGet();
            throw refuse(limit, max);
        }
    }

    void countDelay(UserLimit limit) {
        delayed.merge(limit, 1L, Long::sum);
    }

    /// Counts a refusal, and returns its error. For a rate limit the message begins with etcd's
    /// text, which makes the SDK retry the request.
    RequestException refuse(UserLimit limit, long max) {
        refused.merge(limit, 1L, Long::sum);
        boolean isRate = limit == UserLimit.REQUESTS_PER_SECOND || limit == UserLimit.BYTES_PER_SECOND;
        return ErrorKind.RESOURCE_EXHAUSTED.because(
                (isRate ? "etcdserver: too many requests" : "althing: too many " + limit.label())
                        + ": "
                        + (all.auth.get().user(name) == null
                                        && all.auth.get().teams().ofRole(name) instanceof Team team
                                ? "team " + team.name()
                                : "user " + name)
                        + " has reached its limit " + limit.label() + " of " + max
                        + " at this member; try again later, or raise the limit with `ctl limit set`");
    }

    long storedBytes() {
        // Report 0 stored bytes for root, which has no limit. The store charges root for the leases that features
        // use as timers, so its total would mislead.
        return all.auth.get().permissions(name).isRoot() ? 0 : all.accounts.apply(account).storedBytes;
    }

    Totals totals() {
        var refusals = new HashMap<>(refused);
        refusals.put(
                UserLimit.STORED_BYTES, all.accounts.apply(account).refusals + all.refusedPuts.getOrDefault(name, 0L));
        return new Totals(all.nanoTime(), requests.sum(), bytes.sum(), Map.copyOf(delayed), refusals);
    }

    /// Takes a sample of the counters for [#recentUse]. Only one thread at a time may call this.
    void sample() {
        older = newer;
        newer = totals();
    }

    /// Returns the usage of each limit. Rates and counts cover the time since the older of the last
    /// two samples.
    List<LimitUse> recentUse() {
        Totals from = older;
        Totals to = totals();
        double seconds = Math.max((to.atNanos - from.atNanos) / 1e9, 1);
        UserLimits limits = limits();
        return Stream.of(UserLimit.values())
                .map(limit -> new LimitUse(
                        limit,
                        switch (limit) {
                            case REQUESTS_PER_SECOND -> (long) Math.ceil((to.requests - from.requests) / seconds);
                            case BYTES_PER_SECOND -> (long) Math.ceil((to.bytes - from.bytes) / seconds);
                            case STORED_BYTES -> storedBytes();
                            case CONNECTIONS -> connections.get();
                            case WATCHES -> watches.get();
                        },
                        limits.get(limit),
                        growth(from.delayed, to.delayed, limit),
                        growth(from.refused, to.refused, limit)))
                .toList();
    }

    /// Returns how much a counter has grown, but never less than 0. The store resets its count of
    /// refusals when it installs a snapshot.
    private static long growth(Map<UserLimit, Long> from, Map<UserLimit, Long> to, UserLimit limit) {
        return Math.max(0, to.getOrDefault(limit, 0L) - from.getOrDefault(limit, 0L));
    }
}
