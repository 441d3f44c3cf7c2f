package io.althing.feature.keys.service.migration;

import io.althing.api.v1.Migration;
import io.althing.platform.metrics.PrometheusText;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/// Writes the metrics of the live migrations, from the last reports of their followers.
final class MigrationMetrics {
    private MigrationMetrics() {}

    static void write(List<Migration> migrations, PrometheusText out) {
        out.gauge("althing_migration_phase", "1 for the current phase of each live migration.");
        for (Migration each : migrations) {
            String phase = each.getPhase().name().toLowerCase(Locale.ROOT).replace('_', '-');
            out.sample(1, "name", each.getName(), "kind", each.getKind(), "phase", phase);
        }
        samples(
                out.gauge(
                        "althing_migration_stopped",
                        "1 if a migration has stopped because one of its sides has gone back in time."),
                migrations,
                each -> each.getProgress().getStopped() ? 1 : 0);
        // The reported lag would stay small for ever after the follower has stopped.
        samples(
                out.gauge("althing_migration_lag_seconds", "All changes older than this are copied by a migration."),
                migrations,
                each -> (each.getProgress().getLagMillis() + each.getSilenceMillis()) / 1e3);
        samples(
                out.gauge(
                        "althing_migration_report_age_seconds",
                        "Time since the follower of a migration has last reported."),
                migrations,
                each -> each.getSilenceMillis() / 1e3);
        samples(
                out.gauge("althing_migration_differences", "Differences that the last `ctl migrate verify` has found."),
                migrations.stream().filter(Migration::hasDifferences).toList(),
                each -> (double) each.getDifferences().getCount());
        samples(
                out.gauge(
                        "althing_migration_stray_writes",
                        "Items or instances that clients have written to the source after the switch."),
                migrations,
                each -> (double) each.getProgress().getStrayWrites().getCount());
    }

    private static void samples(PrometheusText out, List<Migration> migrations, ToDoubleFunction<Migration> value) {
        migrations.forEach(each -> out.sample(value.applyAsDouble(each), "name", each.getName()));
    }
}
