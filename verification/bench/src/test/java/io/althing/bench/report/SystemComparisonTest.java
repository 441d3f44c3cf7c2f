package io.althing.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.bench.harness.Figures;
import java.util.List;
import org.junit.jupiter.api.Test;

class SystemComparisonTest {
    @Test
    void eachSystemHasAColumnWithItsMedians() {
        var report = new SystemComparison();
        for (double rate : List.of(9_000.0, 1_000.0, 2_000.0)) {
            report.add("put", "Althing", new Figures().higher("rate", rate).lower("p99", 1.5));
            report.add("put", "etcd", new Figures().higher("rate", rate / 2));
        }

        assertThat(report.markdown())
                .contains("| median | Althing | etcd |", "| rate | 2,000 | 1,000 |", "| p99 | 1.50 | - |");
    }
}
