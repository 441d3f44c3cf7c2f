package io.althing.server.telemetry;

import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.read.OwnState;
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
}
