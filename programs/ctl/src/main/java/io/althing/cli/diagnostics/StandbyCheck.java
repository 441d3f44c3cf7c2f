package io.althing.cli.diagnostics;

import io.althing.client.admin.MemberStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Reports the role of the cluster, whether a standby could take over now, and whether a copy of
/// another data centre has stopped.
final class StandbyCheck {

    private static final String CHECK = "standby";
    private static final String CLUSTER = "cluster";
    private static final String STATUS = "`ctl standby status` at the standby shows the cause";

    /// A standby is normally less than two seconds behind its source, and reports every five.
    private static final double BEHIND_SECONDS_MAX = 30;

    private static final Finding.Topic STANDBY = Finding.about(CHECK, CLUSTER);

    private StandbyCheck() {}

    /// Returns whether the cluster is a standby, which writes no backups.
    static boolean isStandby(List<MemberReport> members) {
        return members.stream()
                .anyMatch(member ->
                        member.metrics().label("althing_site_role", "role").equals("standby"));
    }

    /// Returns no finding for a cluster that neither is nor has a standby.
    static List<Finding> of(List<MemberReport> members) {
        // The leader has the newest state.
        MetricsSample metrics = members.stream()
                .filter(member -> member.metrics().has("althing_site_role"))
                .max(Comparator.comparing(
                        member -> member.status().filter(MemberStatus::isLeader).isPresent()))
                .map(MemberReport::metrics)
                .orElse(MetricsSample.NONE);
        List<Finding> all = new ArrayList<>(ofRole(metrics, members));
        metrics.with("althing_datacenter_stopped", "").forEach((labels, stopped) -> {
            if (stopped > 0) {
                all.add(Finding.about("datacenters", MetricsSample.valueOf(labels, "datacenter"))
                        .failed(
                                "the copy of this data centre has stopped, because its source has another history",
                                "`ctl datacenters` shows the cause and your choices"));
            }
        });
        return all;
    }

    private static List<Finding> ofRole(MetricsSample metrics, List<MemberReport> members) {
        return switch (metrics.label("althing_site_role", "role")) {
            case "standby" -> ofStandby(metrics, members);
            case "retired" ->
                List.of(STANDBY.failed(
                        "this cluster has retired as the primary, and accepts no writes",
                        "send clients to the primary that `ctl standby status` names, and run `ctl"
                                + " standby rejoin` here. If a switch has failed, repeat it"));
            default -> ofPrimary(metrics);
        };
    }

    private static List<Finding> ofPrimary(MetricsSample metrics) {
        List<Finding> all = new ArrayList<>();
        if (metrics.sum("althing_standby_old_primary_unconfirmed") > 0) {
            all.add(STANDBY.warning(
                    "the old primary has not confirmed that it has retired, so it may accept writes when it returns",
                    "keep clients away from it; if it is gone for good, restart the members without --standby-of"));
        }
        metrics.with("althing_standby_report_age_seconds", "").forEach((labels, seconds) -> {
            String standby = MetricsSample.valueOf(labels, "standby");
            String text = "the standby " + standby + " last reported " + seconds.longValue() + " s ago";
            all.add(seconds > BEHIND_SECONDS_MAX ? STANDBY.warning(text, STATUS) : STANDBY.ok(text));
        });
        // A standby that has stopped still reports.
        metrics.with("althing_standby_reported_lag_seconds", "").forEach((labels, seconds) -> {
            if (seconds > BEHIND_SECONDS_MAX) {
                String text = "the standby " + MetricsSample.valueOf(labels, "standby")
                        + " has stopped or is slow: it is " + seconds.longValue() + " s behind";
                all.add(STANDBY.warning(text, STATUS));
            }
        });
        return all;
    }

    private static List<Finding> ofStandby(MetricsSample metrics, List<MemberReport> members) {
        List<Finding> all = new ArrayList<>(List.of(progress(metrics)));
        long mismatches = (long) metrics.sum("althing_standby_mismatches_total");
        if (mismatches > 0) {
            all.add(STANDBY.warning(
                    "the primary's log has led to another state here; number of times: " + mismatches,
                    "a restore of the backup may be wrong too: run the same version at both sites, and"
                            + " run `ctl backup drill`"));
        }
        for (MemberReport member : members) {
            if (member.metrics().has("althing_site_role")
                    && member.metrics().sum("althing_standby_source_configured") == 0) {
                all.add(Finding.about(CHECK, member.name())
                        .warning(
                                "it has no --standby-of, so the standby falls behind while this member leads",
                                "restart it with the --standby-of of the other members"));
            }
        }
        return all;
    }

    private static Finding progress(MetricsSample metrics) {
        double lag = metrics.sum("althing_standby_lag_seconds");
        if (metrics.sum("althing_standby_diverged") > 0) {
            return STANDBY.failed("the data of this standby differs from the primary's", STATUS);
        }
        if (metrics.sum("althing_standby_stopped") > 0) {
            return STANDBY.failed(
                    "this standby has stopped, and may hold the only copy of some writes",
                    "`ctl standby status` at the standby shows the cause and your choices");
        }
        if (lag < 0) {
            return STANDBY.failed("this standby has no copy of its source yet", STATUS);
        }
        String text = "this standby is at most " + MetricsSample.time(lag) + " behind its source";
        if (lag > BEHIND_SECONDS_MAX) {
            return STANDBY.failed(text, STATUS);
        }
        if (metrics.sum("althing_standby_source_failing") > 0) {
            return STANDBY.warning("this standby cannot read from its source", STATUS);
        }
        return STANDBY.ok(text);
    }
}
