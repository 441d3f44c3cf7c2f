package io.althing.platform.usage;

import io.althing.store.account.AccountEntry;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.UserLimit;
import io.althing.store.data.Limit;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Counts what the users use at one member, and holds them to their limits. Nothing is counted while
/// authentication is off. Any thread.
///
/// The server gives each connection and request a [ClientMeter]. What lasts longer than a request has a
/// [WatchCounter].
public final class UserMeters {
    /// How often [#sample] is to be called.
    public static final Duration SAMPLE_PERIOD = Duration.ofSeconds(10);

    @Limit(of = "users in a member's report of use", beyond = "those with the fewest requests are left out")
    private static final int REPORTED_MAX = 256;

    final Supplier<AuthState> auth;
    final LongFunction<AccountEntry> accounts;

    /// The connections over which a gateway has made calls, by their ids.
    final Map<String, ClientMeter> forwarded = new ConcurrentHashMap<>();

    private final LongSupplier nanoTime;
    private final Map<String, UserMeter> users = new ConcurrentHashMap<>();

    /// @param accounts returns what the store has charged to an account
    public UserMeters(Supplier<AuthState> auth, LongFunction<AccountEntry> accounts, LongSupplier nanoTime) {
        this.auth = auth;
        this.accounts = accounts;
        this.nanoTime = nanoTime;
    }

    long nanoTime() {
        return nanoTime.getAsLong();
    }

    /// Returns the meter of a new connection, which must be closed with it.
    public ClientMeter connect() {
        return new ClientMeter(this, null, true);
    }

    /// Returns a meter for a request without a connection, such as a datagram.
    public ClientMeter request() {
        return new ClientMeter(this, ClientMeter.NONE, false);
    }

    /// Returns a counter for the watches of one stream or connection, which must be closed with it.
    public WatchCounter watchCounter() {
        return new WatchCounter(this);
    }

    /// Returns null unless the caller is a user: a certificate can have any name.
    @Nullable
    UserMeter of(Caller caller) {
        String name = caller.user();
        if (name == null) {
            return null;
        }
        UserMeter known = users.get(name);
        return known != null || auth.get().user(name) == null ? known : meter(name);
    }

    private UserMeter meter(String name) {
        return users.computeIfAbsent(name, _ -> new UserMeter(this, name));
    }

    /// Returns the meters of all users, by name.
    List<UserMeter> all() {
        return auth.get().users().keySet().stream().map(this::meter).toList();
    }

    /// Begins a new period for recent rates, and forgets deleted users. On one thread at a time.
    public void sample() {
        AuthState now = auth.get();
        users.values()
                .removeIf(user -> now.user(user.name) == null && user.connections.get() + user.watches.get() == 0);
        all().forEach(UserMeter::sample);
    }

    /// Returns the users that use anything: first those that are being slowed, then those with the most
    /// requests, then those that store most.
    public List<Map.Entry<String, List<LimitUse>>> recentUse() {
        Comparator<List<LimitUse>> order = Comparator.<List<LimitUse>, Boolean>comparing(
                        uses -> uses.stream().anyMatch(LimitUse::isSlowed))
                .thenComparingLong(uses -> used(uses, UserLimit.REQUESTS_PER_SECOND))
                .thenComparingLong(uses -> used(uses, UserLimit.STORED_BYTES));
        return all().stream()
                .map(user -> Map.entry(user.name, user.recentUse()))
                .filter(user -> user.getValue().stream().anyMatch(use -> use.used() > 0 || use.isSlowed()))
                .sorted(Map.Entry.comparingByValue(order.reversed()))
                .limit(REPORTED_MAX)
                .toList();
    }

    private static long used(List<LimitUse> uses, UserLimit limit) {
        return uses.stream()
                .filter(use -> use.limit() == limit)
                .mapToLong(LimitUse::used)
                .sum();
    }
}
