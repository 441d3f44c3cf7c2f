package io.althing.platform.usage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.store.auth.User;
import io.althing.store.auth.UserLimit;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.function.ToDoubleFunction;

/// Exports the usage of each user from [UserMeters] as Prometheus metrics.
public final class UserMetrics implements MetricsSource {
    @Limit(
            of = "users with a label of their own in the metrics of a member",
            per = Limit.Per.CLUSTER,
            beyond = "added up as `(other)`",
            unshared = "it only shortens a report for operators")
    private static final int NAMED_MAX = 100;

    private static final String OTHERS = "(other)";

    private final UserMeters meters;
    private final LongUnaryOperator oldBytes;

    /// The users that have their own value of the metric label `user`. A user stays in this set
    /// until it is deleted, so that its counts never move from one time series to another.
    @GuardedBy("this")
    private final Set<String> named = new HashSet<>();

    /// @param oldBytes returns the size of the old versions of an account
    public UserMetrics(UserMeters meters, LongUnaryOperator oldBytes) {
        this.meters = meters;
        this.oldBytes = oldBytes;
    }

    private synchronized SortedMap<String, List<UserMeter>> byLabel() {
        named.retainAll(meters.auth.get().payers());
        var groups = new TreeMap<String, List<UserMeter>>();
        for (UserMeter user : meters.all()) {
            long use = user.requests.sum() + user.connections.get() + user.storedBytes() + oldBytes(user);
            if (named.contains(user.name) || use > 0) {
                if (named.size() < NAMED_MAX) {
                    named.add(user.name);
                }
                groups.computeIfAbsent(named.contains(user.name) ? user.name : OTHERS, _ -> new ArrayList<>())
                        .add(user);
            }
        }
        return groups;
    }

    private long oldBytes(UserMeter user) {
        return oldBytes.applyAsLong(User.account(user.name));
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        var groups = byLabel();
        out.counter("althing_user_requests_total", "Requests that this member has admitted, by user.");
        write(out, groups, user -> user.requests.sum());
        out.counter("althing_user_bytes_total", "Bytes of requests and responses at this member, by user.");
        write(out, groups, user -> user.bytes.sum());
        out.gauge(
                "althing_user_stored_bytes",
                "Current keys and values of the cluster, by the user they are charged to.");
        write(out, groups, UserMeter::storedBytes);
        out.gauge("althing_user_old_bytes", "Old versions that are not deleted yet, by the user they are charged to.");
        write(out, groups, this::oldBytes);
        out.gauge("althing_user_connections", "Open connections at this member, by user.");
        write(out, groups, user -> user.connections.get());
        out.gauge("althing_user_watches", "Watches, subscriptions and long polls at this member, by user.");
        write(out, groups, user -> user.watches.get());
        out.gauge("althing_user_limit", "The limits that are in force, by user and limit.");
        groups.forEach((label, users) -> {
            if (!label.equals(OTHERS)) {
                users.getFirst()
                        .limits()
                        .values()
                        .forEach((limit, max) -> out.sample((double) max, "user", label, "limit", limit.label()));
            }
        });
        out.gauge("althing_user_slowed_recently", "Delays and refusals by limits in the last 10 to 20 seconds.");
        write(
                out,
                groups,
                user -> user.recentUse().stream()
                        .mapToDouble(use -> (double) use.delayed() + use.refused())
                        .sum());
        out.counter("althing_user_slowed_total", "How often a limit has delayed or refused a user here.");
        groups.forEach((label, users) -> {
            var totals = users.stream().map(UserMeter::totals).toList();
            writeSlowed(
                    out,
                    label,
                    "delayed",
                    totals.stream().map(UserMeter.Totals::delayed).toList());
            writeSlowed(
                    out,
                    label,
                    "refused",
                    totals.stream().map(UserMeter.Totals::refused).toList());
        });
    }

    private static void write(
            PrometheusText out, Map<String, List<UserMeter>> groups, ToDoubleFunction<UserMeter> value) {
        groups.forEach(
                (label, users) -> out.sample(users.stream().mapToDouble(value).sum(), "user", label));
    }

    private static void writeSlowed(
            PrometheusText out, String label, String outcome, List<Map<UserLimit, Long>> counts) {
        for (UserLimit limit : UserLimit.values()) {
            double sum = counts.stream()
                    .mapToDouble(each -> (double) each.getOrDefault(limit, 0L))
                    .sum();
            if (sum > 0) {
                out.sample(sum, "user", label, "limit", limit.label(), "outcome", outcome);
            }
        }
    }
}
