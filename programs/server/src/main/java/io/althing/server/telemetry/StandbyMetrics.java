package io.althing.server.telemetry;

import io.althing.node.Member;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.store.cluster.SiteRole;
import io.althing.store.cluster.Sites;
import io.althing.store.cluster.StandbyReport;
import io.althing.store.cluster.StandbyState;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Writes the role of the cluster, the progress of a standby, and what a primary knows of its
/// standbys. All members of a cluster report nearly the same values.
public record StandbyMetrics(Member member) implements MetricsSource {

    private static final double MILLIS = 1000;

    @Override
    public void writeMetrics(PrometheusText out) {
        Sites sites = member.store().sites();
        boolean hasSource = member.standbyControl()
                .filter(control -> !control.source().isEmpty())
                .isPresent();
        boolean isRetired = sites.own().role() == SiteRole.RETIRED;
        long nowMillis = member.clusterClock().millis();
        out.gauge("althing_site_role", "1 for the role of this cluster: primary, standby or retired.")
                .sample(1, "role", member.isPrimary() ? "primary" : isRetired ? "retired" : "standby");
        out.gauge("althing_standby_source_configured", "Whether this member has --standby-of.")
                .sample(hasSource ? 1 : 0);
        out.gauge(
                        "althing_standby_old_primary_unconfirmed",
                        "Whether this cluster was promoted, and the old primary may still accept writes.")
                .sample(hasSource && sites.isPrimary() && !sites.own().isPredecessorRetired() ? 1 : 0);
        out.gauge(
                "althing_standby_report_age_seconds",
                "At a primary, the time since each of its standbys has last reported.");
        List<StandbyReport> reports = sites.isPrimary() ? sites.own().standbysAt(member.time()) : List.of();
        for (StandbyReport report : reports) {
            out.sample(
                    Math.max(0, nowMillis - report.timeMillis()) / MILLIS,
                    "standby",
                    Long.toHexString(report.clusterId()));
        }
        out.gauge(
                "althing_standby_reported_lag_seconds",
                "At a primary, the lag that each of its standbys has last reported; -1 if it had no copy.");
        for (StandbyReport report : reports) {
            out.sample(
                    report.lagMillis() < 0 ? -1 : report.lagMillis() / MILLIS,
                    "standby",
                    Long.toHexString(report.clusterId()));
        }
        writeProgress(out, member.isPrimary() || isRetired ? null : sites.standby(), nowMillis);
    }

    /// @param standby null if the cluster is no standby; the metrics then have no samples
    private static void writeProgress(PrometheusText out, @Nullable StandbyState standby, long nowMillis) {
        Consumer<ToDoubleFunction<StandbyState>> sample = value -> {
            if (standby != null) {
                out.sample(value.applyAsDouble(standby));
            }
        };
        out.gauge(
                "althing_standby_lag_seconds", "How far this standby is behind its source at most; -1 without a copy.");
        sample.accept(state -> state.lagMillis(nowMillis) < 0 ? -1 : state.lagMillis(nowMillis) / MILLIS);
        out.gauge(
                "althing_standby_complete_timestamp_seconds",
                "This standby has all writes that the primary acknowledged before this time.");
        sample.accept(state -> state.progress().completeMillis() / MILLIS);
        out.gauge("althing_standby_index", "The last entry of the primary's log that this standby has applied.");
        sample.accept(state -> (double) state.index());
        out.gauge(
                "althing_standby_checked_index",
                "The last entry after which this standby had the primary's state hash.");
        sample.accept(state -> (double) state.progress().checkedIndex());
        out.gauge("althing_standby_diverged", "Whether the data of this standby differs from the primary's.");
        sample.accept(state -> state.need() == StandbyState.Need.REPAIR ? 1 : 0);
        out.counter(
                "althing_standby_mismatches_total",
                "How often the state hash of this standby has differed from the primary's.");
        sample.accept(state -> (double) state.mismatches());
        out.gauge(
                "althing_standby_stopped",
                "Whether this standby has stopped, because its source may not continue the data that it has.");
        sample.accept(state -> state.isStopped() ? 1 : 0);
        out.gauge("althing_standby_source_failing", "Whether the last attempt to read from the source has failed.");
        sample.accept(state -> state.problem().isEmpty() ? 0 : 1);
    }
}
