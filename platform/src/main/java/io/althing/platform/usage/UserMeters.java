package io.althing.platform.usage;

import io.althing.platform.activity.ActivityRecord;
import io.althing.platform.activity.ClientActivity;
import io.althing.store.account.AccountEntry;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.Team;
import io.althing.store.auth.UserLimit;
import io.althing.store.data.Limit;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tracks what all users use at one member, and enforces their limits. Nothing is counted while
/// authentication is off. Thread-safe.
///
/// The server gives each connection and each request a [ClientMeter]. Watches and subscriptions are
/// counted with a [WatchCounter].
public final class UserMeters {
    /// The interval at which [#sample] must be called.
    public static final Duration SAMPLE_PERIOD = Duration.ofSeconds(10);

    @Limit(
            of = "users in a member's report of use",
            per = Limit.Per.CLUSTER,
            beyond = "those with the fewest requests are left out",
            unshared = "it only shortens a report for operators")
    private static final int REPORTED_MAX = 256;

    final Supplier<AuthState> auth;
    final LongFunction<AccountEntry> accounts;
    final Map<String, Long> refusedPuts;

    /// The meters of the connections whose requests a gateway has forwarded, by their ids.
    final Map<String, ClientMeter> forwarded = new ConcurrentHashMap<>();

    volatile @Nullable RefusalAudit refusals;

    private volatile @Nullable ActivityRecord activity;

    private final LongSupplier nanoTime;
    private final Map<String, UserMeter> users = new ConcurrentHashMap<>();

    /// @param accounts returns the store's totals for an account, such as its stored bytes
    /// @param refusedPuts see [io.althing.node.metrics.NodeMetrics#refusedPutsByUser]
    public UserMeters(
            Supplier<AuthState> auth,
            LongFunction<AccountEntry> accounts,
            Map<String, Long> refusedPuts,
            LongSupplier nanoTime) {
        this.refusedPuts = refusedPuts;
        this.auth = auth;
        this.accounts = accounts;
        this.nanoTime = nanoTime;
    }

    /// Sets the receiver of the refusals that [ClientMeter#refused] reports.
    public void auditWith(RefusalAudit audit) {
        refusals = audit;
    }

    /// Sets the record to which the meters of later connections report.
    public void reportTo(ActivityRecord record) {
        activity = record;
    }

    ClientActivity newActivity() {
        return activity instanceof ActivityRecord record ? record.connect("", "") : ClientActivity.NONE;
    }

    long nanoTime() {
        return nanoTime.getAsLong();
    }

    /// Creates the meter for a new connection. Close the meter when the connection closes.
    public ClientMeter connect() {
        return new ClientMeter(this, null, true);
    }

    /// Returns a meter for a request without a connection, such as a datagram.
    public ClientMeter request() {
        return new ClientMeter(this, ClientMeter.NONE, false);
    }

    /// Creates a counter for the watches of one stream or connection. Close the counter when that
    /// stream or connection ends.
    public WatchCounter watchCounter() {
        return new WatchCounter(this);
    }

    /// Returns the meter of a caller, or null if the caller is not an existing user. A client
    /// certificate can contain any name, and such names must not create meters.
    @Nullable
    UserMeter of(Caller caller) {
        String name = caller.user();
        if (name == null) {
            return null;
        }
        AuthState now = auth.get();
        if (now.user(name) == null) {
            return null;
        }
        String payer = now.payerOf(name);
        return users.get(payer) instanceof UserMeter known ? known : meter(payer);
    }

    private UserMeter meter(String name) {
        return users.computeIfAbsent(name, _ -> new UserMeter(this, name));
    }

    /// Returns the meters of all teams and of all other users, by name.
    List<UserMeter> all() {
        return auth.get().payers().stream().map(this::meter).toList();
    }

    /// Starts a new period for the recent rates, and drops the meters of deleted users. Only one
    /// thread at a time may call this.
    public void sample() {
        Set<String> payers = auth.get().payers();
        users.values()
                .removeIf(user -> !payers.contains(user.name) && user.connections.get() + user.watches.get() == 0);
        refusedPuts.keySet().removeIf(name -> !payers.contains(name));
        all().forEach(UserMeter::sample);
    }

    /// Returns the recent usage of an existing team.
    public List<LimitUse> recentUse(Team team) {
        return meter(team.ownRole()).recentUse();
    }

    /// Returns the recent usage of up to 256 active users. Users that a limit is slowing down come
    /// first. Within each group, users are sorted by their requests and then by their stored bytes,
    /// highest first.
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
