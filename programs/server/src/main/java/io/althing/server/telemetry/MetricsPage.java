package io.althing.server.telemetry;

import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import java.util.List;

/// The page `/metrics`: the metrics of all sources, one source after the other.
public record MetricsPage(List<MetricsSource> sources) {
    public MetricsPage {
        sources = List.copyOf(sources);
    }

    public String text() {
        PrometheusText out = new PrometheusText();
        sources.forEach(source -> source.writeMetrics(out));
        return out.toString();
    }
}
