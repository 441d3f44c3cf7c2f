package io.althing.cli.diagnostics;

import io.althing.cli.terminal.DurationText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Reports a member whose clock differs from the majority's, and a cluster time that differs from
/// the majority's clocks. The members measure both and publish them as metrics. Also compares the
/// members' clocks directly.
final class ClusterTimeCheck {
    private static final String CHECK = "cluster-time";

    private static final double CLOCK_WARNING_MILLIS = 500;

    /// A clock difference of this size is an error, because generators of Snowflake ids wait for a
    /// clock only if it is at most 5 s behind.
    private static final double CLOCK_FAILED_MILLIS = 5000;

    private static final Finding.Topic CLOCKS = Finding.about("clocks", "cluster");

    private ClusterTimeCheck() {}

    /// Compares the times that the members have reported to this program.
    static Finding clocks(List<MemberReport> members) {
        List<MemberReport> withClock =
                members.stream().filter(MemberReport::hasClock).toList();
        if (withClock.size() < 2) {
            return members.size() < 2
                    ? CLOCKS.ok("there is only one member")
                    : CLOCKS.unknown(
                            "the clocks cannot be compared, because fewer than two members report their time",
                            "log in with --user, and check that the members run with --enable-grpc-gateway");
        }
        double low = withClock.stream()
                .mapToDouble(each -> each.clockOffsetMillis() + each.clockErrorMillis() / 2)
                .min()
                .orElse(0);
        double high = withClock.stream()
                .mapToDouble(each -> each.clockOffsetMillis() - each.clockErrorMillis() / 2)
                .max()
                .orElse(0);
        // Use the smallest difference that the measurements allow, given the uncertainty from network delays.
        double apart = Math.max(high - low, 0);
        String text = apart == 0
                ? "there is no measurable difference between the members' clocks"
                : "the members' clocks are at least " + MetricsSample.time(apart / 1000) + " apart";
        String advice = "synchronise the machines' clocks, for example with chrony or"
                + " systemd-timesyncd; backups, logs and Snowflake ids depend on them";
        if (apart >= CLOCK_FAILED_MILLIS) {
            return CLOCKS.failed(text, advice);
        }
        return apart >= CLOCK_WARNING_MILLIS ? CLOCKS.warning(text, advice) : okIfAllMeasured(members, text);
    }

    private static Finding okIfAllMeasured(List<MemberReport> members, String text) {
        List<MemberReport> unmeasured = members.stream()
                .filter(each -> each.status().isPresent())
                .filter(each -> !each.hasClock() || each.clockErrorMillis() / 2 >= CLOCK_FAILED_MILLIS)
                .toList();
        if (!unmeasured.isEmpty()) {
            return CLOCKS.unknown(
                    "the clock of " + MemberReport.names(unmeasured) + " could not be measured",
                    "check that the members run with --enable-grpc-gateway, and run `ctl doctor` again");
        }
        boolean areAll = members.stream().allMatch(each -> each.status().isPresent());
        return CLOCKS.ok(areAll ? text : text + ", as far as the members respond");
    }

    /// Returns the findings for one member. The list is empty if the clocks agree.
    static List<Finding> of(MemberReport member) {
        var topic = Finding.about(CHECK, member.name());
        List<Finding> all = new ArrayList<>();
        double error = seconds(member, "althing_clock_error_seconds");
        if (error != 0) {
            all.add(topic.warning(
                    "its clock is " + difference(error) + " those of the majority, and is ignored",
                    "set the clock of this machine, and check its NTP service"));
        }
        double behind = seconds(member, "althing_cluster_time_behind_seconds");
        if (behind != 0) {
            all.add(topic.warning(
                    "the cluster's time is " + difference(-behind) + " the clocks of the majority",
                    behind > 0
                            ? "the clocks have jumped, the machine was asleep, or all members were stopped for long."
                                    + " The jump is held back for ten minutes at most. If the clocks are wrong, set"
                                    + " them now; if they are right, wait, or run `ctl accept-clock-jump`,"
                                    + " which cannot be undone"
                            : "the clocks were set back; check NTP. Running delays and timeouts are not"
                                    + " affected"));
        }
        return all;
    }

    private static double seconds(MemberReport member, String metric) {
        return member.metrics().with(metric, "").values().stream().findFirst().orElse(0.0);
    }

    private static String difference(double aheadSeconds) {
        return DurationText.of(Duration.ofSeconds(Math.round(Math.abs(aheadSeconds))))
                + (aheadSeconds > 0 ? " ahead of" : " behind");
    }
}
