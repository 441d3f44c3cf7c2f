package io.althing.bench.report;

import io.althing.bench.harness.BenchReport;
import io.althing.bench.harness.Figures;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Has one table for each load, with the medians of each system's turns.
public final class SystemComparison implements BenchReport {
    private final Map<String, Map<String, List<Figures>>> turns = new LinkedHashMap<>();

    @Override
    public void add(String load, String system, Figures figures) {
        turns.computeIfAbsent(load, _ -> new LinkedHashMap<>())
                .computeIfAbsent(system, _ -> new ArrayList<>())
                .add(figures);
    }

    @Override
    public String markdown() {
        var text = new StringBuilder();
        turns.forEach((load, bySystem) -> {
            text.append("\n### " + load + "\n\n| median | " + String.join(" | ", bySystem.keySet()) + " |\n");
            text.append("|---|" + "--:|".repeat(bySystem.size()) + "\n");
            for (Figures.Figure figure :
                    bySystem.values().iterator().next().getFirst().all()) {
                text.append(bySystem.values().stream()
                        .map(all -> Figures.median(all.stream().mapToDouble(each -> each.get(figure.name()))))
                        .map(Figures::format)
                        .collect(Collectors.joining(" | ", "| " + figure.name() + " | ", " |\n")));
            }
        });
        return text.toString();
    }
}
