package io.althing.cli.diagnostics;

import io.althing.cli.terminal.ByteSize;
import io.althing.client.admin.MemberStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/// Checks whether a feature or a disk is full, or will be full soon. The members make the forecast,
/// so one reading of their metrics is enough. Also reports a member that has stepped aside because
/// of its disk, and memory pools that are nearly full.
final class SpaceCheck {
    private static final String STATE_CHECK = "disk";
    private static final String RETURNS =
            "; the member then returns by itself. Its log has the cause in event=disk_sick";
    private static final String FREE_SPACE = "free space on the disk, or enlarge it" + RETURNS;
    private static final String CHECK_DISK = "check the disk and the kernel's log" + RETURNS;

    private static final String QUOTA_CHECK = "size";
    private static final String DISK_CHECK = "disk-space";
    private static final String ETCD = "etcd";
    private static final String QUOTA = "althing_feature_quota_bytes";
    private static final String QUOTA_USED = "althing_feature_quota_used_bytes";
    private static final String OLD = "althing_feature_old_bytes";

    private static final double QUOTA_WARNING = 0.80;
    private static final double QUOTA_FAILED = 0.95;

    /// A forecast below this time is a warning. It is long enough to cover a weekend.
    private static final Duration FORECAST_WARNING = Duration.ofDays(3);

    private static final int USERS_NAMED = 3;

    /// The free space that the journal's disk should have. The journal keeps up to 1.5 GiB for
    /// lagging members and for backups.
    private static final long JOURNAL_BYTES = 2_000_000_000;

    /// The free space that even a small store should have for its growth.
    private static final long GROWTH_BYTES = 2L << 30;

    private static final String COMPACT_COMMAND =
            "`ctl compact REVISION` (`ctl endpoint status -o json` shows the current revision)";
    private static final String COMPACT = "delete old versions with " + COMPACT_COMMAND + ", and start the members with"
            + " --auto-compaction-retention 1h, or with a shorter time if the flag is already set";

    /// The use of one feature's quota, as one member reports it.
    private record Use(String feature, MetricsSample metrics) {
        double of(String metric, double absent) {
            return value(metrics, metric, "feature=\"" + feature + "\"", absent);
        }

        double share() {
            return of(QUOTA_USED, 0) / of(QUOTA, Double.POSITIVE_INFINITY);
        }

        double secondsLeft() {
            return of("althing_feature_until_full_seconds", Double.POSITIVE_INFINITY);
        }

        Finding.Grade grade() {
            if (share() >= QUOTA_FAILED) {
                return Finding.Grade.FAILED;
            }
            return share() >= QUOTA_WARNING || isSoon(secondsLeft()) ? Finding.Grade.WARNING : Finding.Grade.OK;
        }
    }

    /// A memory pool refuses large requests from 75 % on.
    private static final int POOL_WARNING_PERCENT = 70;

    /// The classes of memory that are full in normal operation.
    private static final Set<String> USUALLY_FULL = Set.of("caches", "log");

    private SpaceCheck() {}

    /// Returns one finding for each feature that has data and a quota. All members store the same
    /// data, but their quotas can differ, so the finding describes the member that is worst off.
    static List<Finding> quotas(List<MemberReport> members) {
        var worse = BinaryOperator.maxBy(Comparator.comparing(Use::grade).thenComparingDouble(Use::share));
        var worst = new TreeMap<String, Use>();
        for (MemberReport member : members) {
            for (String labels : member.metrics().with(QUOTA, "").keySet()) {
                String feature = MetricsSample.valueOf(labels, "feature");
                worst.merge(feature, new Use(feature, member.metrics()), worse);
            }
        }
        return worst.values().stream()
                .filter(use -> use.share() > 0)
                .map(SpaceCheck::quota)
                .toList();
    }

    private static Finding quota(Use use) {
        boolean isEtcd = use.feature.equals(ETCD);
        long used = (long) use.of(QUOTA_USED, 0);
        long old = isEtcd ? (long) use.of(OLD, 0) : 0;
        String text = "it uses " + ByteSize.of(used) + " of " + ByteSize.of((long) use.of(QUOTA, 0))
                + (old > 0 ? ", including " + ByteSize.of(old) + " of old versions" : "")
                + (use.share() < 1 ? forecast(use.secondsLeft()) : "");
        if (use.grade() == Finding.Grade.OK) {
            return Finding.about(QUOTA_CHECK, use.feature).ok(text);
        }
        String problem =
                use.share() >= 1 ? "is full" : use.share() >= QUOTA_WARNING ? "is nearly full" : "is filling up";
        String advice;
        if (use.feature.equals("audit")) {
            advice = "raise its quota with --feature-quota-bytes audit=BYTES, or lower --audit-retention";
        } else if (use.feature.equals("redis")) {
            advice = "keys are never evicted, and only locks may exceed the quota, by a tenth: give cached"
                    + " keys an expiry, delete keys, or raise the quota with --feature-quota-bytes redis=BYTES";
        } else if (!isEtcd) {
            advice = "delete some of its data, or raise its quota with --feature-quota-bytes " + use.feature + "=BYTES";
        } else if (old > used / 2) {
            advice = "old versions are the cause: " + COMPACT;
        } else {
            advice = "delete keys and then run " + COMPACT_COMMAND + ", or raise --quota-backend-bytes";
        }
        return new Finding(
                use.grade(),
                QUOTA_CHECK,
                use.feature,
                "the quota " + problem + ": " + text + largestUsers(use.metrics),
                advice + "; a full feature refuses new data, and the other features keep working");
    }

    /// Names the users with the most data. The store counts a user's bytes over all features.
    private static String largestUsers(MetricsSample metrics) {
        var bytes = new TreeMap<>(metrics.with("althing_user_stored_bytes", ""));
        metrics.with("althing_user_old_bytes", "").forEach((labels, old) -> bytes.merge(labels, old, Double::sum));
        String users = bytes.entrySet().stream()
                .filter(user -> user.getValue() > 0)
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(USERS_NAMED)
                .map(user -> MetricsSample.valueOf(user.getKey(), "user") + " ("
                        + ByteSize.of(user.getValue().longValue()) + ")")
                .collect(Collectors.joining(", "));
        return users.isEmpty() ? "" : "; the largest users, over all features, are " + users;
    }

    /// Returns one finding for each disk.
    static List<Finding> disks(MemberReport member, MemberStatus status) {
        List<Finding> all = new ArrayList<>();
        member.metrics().with("althing_disk_free_bytes", "").forEach((labels, free) -> {
            double seconds =
                    value(member.metrics(), "althing_disk_until_full_seconds", labels, Double.POSITIVE_INFINITY);
            all.add(
                    labels.contains("\"journal\"")
                            ? journal(member.name(), free.longValue(), seconds)
                            : data(member, status, free.longValue(), seconds));
        });
        if (all.isEmpty()) {
            all.add(Finding.about(DISK_CHECK, member.name())
                    .unknown(
                            "it does not report its free disk space",
                            "check the file system of its data directory with `df`"));
        }
        return all;
    }

    private static Finding data(MemberReport member, MemberStatus status, long free, double secondsLeft) {
        var topic = Finding.about(DISK_CHECK, member.name());
        MetricsSample metrics = member.metrics();
        // An upper bound of the space that the features need to grow to their quotas. The finding does not show it,
        // because it counts a quota that several features share once for each of them.
        long wanted = (long) (metrics.sum(QUOTA) - metrics.sum(QUOTA_USED));
        long old = (long) new Use(ETCD, metrics).of(OLD, 0);
        String text = ByteSize.of(free) + " are free";
        String refusal = "; writes are refused when the disk is nearly full";
        if (old > free) {
            return topic.warning(
                    "the disk is filling up: " + text + ", and old versions take " + ByteSize.of(old)
                            + forecast(secondsLeft),
                    COMPACT + refusal);
        }
        if (isSoon(secondsLeft)) {
            return topic.warning(
                    "the disk is filling up: " + text + forecast(secondsLeft),
                    "free disk space, or enlarge the disk; `ctl doctor --all` shows the size of each feature"
                            + refusal);
        }
        // The default quotas are shares of the whole disk, which other programs may use too. That is no reason for a
        // warning while the free space lets the data double.
        return free < Math.min(wanted, Math.max(status.dbBytes(), GROWTH_BYTES))
                ? topic.warning(
                        "the disk may fill up: only " + text + ", but the quotas allow more data",
                        "free disk space, or lower --quota-backend-bytes and --feature-quota-bytes" + refusal)
                : topic.ok(text + forecast(secondsLeft));
    }

    private static Finding journal(String member, long free, double secondsLeft) {
        var topic = Finding.about(DISK_CHECK, member);
        String text = ByteSize.of(free) + " are free on the disk of the journal (--wal-dir)";
        String advice = "free space on that disk, or enlarge it; writes are refused when it is nearly full";
        if (free < JOURNAL_BYTES) {
            String problem = "only " + text + ", and it should have " + ByteSize.of(JOURNAL_BYTES) + " free";
            return topic.warning(problem, advice);
        }
        return isSoon(secondsLeft)
                ? topic.warning(text + forecast(secondsLeft), advice)
                : topic.ok(text + forecast(secondsLeft));
    }

    private static double value(MetricsSample metrics, String name, String label, double absent) {
        return metrics.with(name, label).values().stream().findFirst().orElse(absent);
    }

    private static boolean isSoon(double seconds) {
        return seconds < FORECAST_WARNING.toSeconds();
    }

    /// Returns the clause that tells the time left, or an empty string if there is no forecast.
    private static String forecast(double seconds) {
        if (Double.isInfinite(seconds)) {
            return "";
        }
        Duration left = Duration.ofSeconds((long) seconds);
        String time = left.toDays() >= 2
                ? left.toDays() + " days"
                : left.toHours() >= 2 ? left.toHours() + " hours" : left.toMinutes() + " min";
        return "; at the present rate it is full in about " + time;
    }

    /// Returns the finding for a sick member; empty if the member reports no problem.
    static Optional<Finding> sickness(MemberReport memberReport) {
        return memberReport.metrics().with("althing_disk_state", "").entrySet().stream()
                .filter(sample -> sample.getValue() > 0)
                .map(sample -> MetricsSample.valueOf(sample.getKey(), "state"))
                .filter(state -> !state.equals("ok"))
                .findFirst()
                .map(state -> ofState(memberReport.name(), state));
    }

    private static Finding ofState(String member, String state) {
        var topic = Finding.about(STATE_CHECK, member);
        return switch (state) {
            case "nearly_full" -> topic.warning("it is not ready, because its disk is nearly full", FREE_SPACE);
            case "slow" -> topic.warning("it is not ready, because its disk is very slow", CHECK_DISK);
            case "full" -> topic.failed("it serves no clients, because its disk is full", FREE_SPACE);
            case "hung" -> topic.failed("it serves no clients, because its disk does not respond", CHECK_DISK);
            default -> topic.failed("it serves no clients, because its disk has failed", CHECK_DISK);
        };
    }

    /// Shows each class of a member's memory with its pools, and warns about pools that refuse
    /// memory.
    static List<Finding> memory(MemberReport member) {
        return member.metrics().with("althing_budget_class_max_bytes", "").keySet().stream()
                .map(label -> memory(member, label))
                .toList();
    }

    /// @param label the label of a class, such as `class="requests"`
    private static Finding memory(MemberReport member, String label) {
        var topic = Finding.about("memory", member.name());
        MetricsSample metrics = member.metrics();
        String name = MetricsSample.valueOf(label, "class");
        List<String> pools = new ArrayList<>();
        long percentMax = 0;
        for (String labels : metrics.with("althing_budget_pool_info", label).keySet()) {
            String pool = MetricsSample.valueOf(labels, "budget");
            String ofPool = "budget=\"" + pool + "\"";
            long percent = 100
                    * poolFigure(metrics, "held_bytes", ofPool)
                    / Math.max(1, poolFigure(metrics, "max_bytes", ofPool));
            long refused = poolFigure(metrics, "refused_total", ofPool);
            pools.add(pool + " " + percent + " % full" + (refused == 0 ? "" : " (" + refused + " refused)"));
            percentMax = Math.max(percentMax, percent);
        }
        String text = "the class " + name + " holds " + ByteSize.of(poolFigure(metrics, "class_held_bytes", label))
                + " of " + ByteSize.of(poolFigure(metrics, "class_max_bytes", label)) + ": " + String.join(", ", pools);
        return percentMax < POOL_WARNING_PERCENT || USUALLY_FULL.contains(name)
                ? topic.ok(text)
                : topic.warning(
                        text,
                        "a full pool refuses requests: find the largest users with `ctl usage`, or give all members"
                                + " more heap");
    }

    private static long poolFigure(MetricsSample metrics, String suffix, String label) {
        return metrics.with("althing_budget_" + suffix, label).values().stream()
                .mapToLong(Double::longValue)
                .sum();
    }
}
