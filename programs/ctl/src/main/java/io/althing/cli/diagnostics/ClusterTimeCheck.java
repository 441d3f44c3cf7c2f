package io.althing.cli.diagnostics;

import io.althing.cli.terminal.DurationText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Reports a member whose clock differs from the majority's, and a cluster time that differs from
/// the majority's clocks. The members measure both and publish them as metrics.
final class ClusterTimeCheck {
    private static final String CHECK = "cluster-time";

    private ClusterTimeCheck() {}

    /// Returns the findings for one member. The list is empty if the clocks agree.
    static List<Finding> of(MemberReport member) {
        List<Finding> all = new ArrayList<>();
        double error = seconds(member, "althing_clock_error_seconds");
        if (error != 0) {
            all.add(Finding.warning(
                    CHECK,
                    member.name(),
                    "its clock is " + difference(error) + " those of the majority, and is ignored",
                    "set the clock of this machine, and check its NTP service"));
        }
        double behind = seconds(member, "althing_cluster_time_behind_seconds");
        if (behind != 0) {
            all.add(Finding.warning(
                    CHECK,
                    member.name(),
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
