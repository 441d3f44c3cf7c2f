package io.althing.server.telemetry;

import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.read.OwnState;
import io.althing.store.auth.Caller;
import java.util.List;

/// The page `/metrics`: the metrics of all sources, one source after the other.
public record MetricsPage(List<MetricsSource> sources) {
    public MetricsPage {
        sources = List.copyOf(sources);
    }

    /// Returns the text of the page. Features count their rows for it, so this may wait for the
    /// disk.
    public String text() {
        return OwnState.read(() -> {
            PrometheusText out = new PrometheusText();
            sources.forEach(source -> source.writeMetrics(out));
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
