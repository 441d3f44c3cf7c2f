package io.althing.server.telemetry;

import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.read.OwnState;
import io.althing.store.auth.Caller;
import java.util.List;

/// The page `/metrics`: the metrics of all sources, one source after the other.
public record MetricsPage(List<MetricsSource> sources) {
    /// The metric that [MetricsAccess] sets to 0 when it leaves samples out. Without it, an alert
    /// that has no samples would look like one that has no cause.
    static final String COMPLETE = "althing_metrics_complete";

    public MetricsPage {
        sources = List.copyOf(sources);
    }

    /// Returns the text of the page. Features count their rows for it, so this may wait for the
    /// disk.
    public String text() {
        return OwnState.read(() -> {
            PrometheusText out = new PrometheusText();
            sources.forEach(source -> source.writeMetrics(out));
            out.gauge(COMPLETE, "0 if this page lacks the samples that need a login with READ on althing/metrics.")
                    .sample(1);
            return out.toString();
        });
    }

    /// Returns the metrics about the data that a user of a team may read. This may wait for the disk.
    String textFor(Caller caller) {
        return OwnState.read(() -> {
            PrometheusText out = new PrometheusText();
            sources.forEach(source -> source.writeMetricsFor(caller, out));
            return out.toString();
        });
    }
}
