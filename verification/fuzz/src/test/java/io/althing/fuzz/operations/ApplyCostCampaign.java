package io.althing.fuzz.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.fuzz.operations.ApplyMeter.Cost;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.engine.RocksDbDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Searches for requests that take far more processor time on the apply thread than they are
/// charged. The budget cannot stop such a request in time, so it blocks all other writers.
///
/// Only `./althing fuzz --only apply` runs this class. The charges assume a member's optimising JIT
/// compiler, which the JVMs of the test suite turn off.
///
/// | system property | effect |
/// |---|---|
/// | `althing.fuzz.scenarios` | a regular expression that selects scenarios by name |
/// | `althing.fuzz.keys` | the number of keys in [KeyScenarios] |
/// | `althing.fuzz.runs` | how often a scenario must show a finding; 3 by default |
final class ApplyCostCampaign {
    /// A first run also loads and compiles code, so only the fastest of several runs counts.
    private static final int RUNS = Integer.getInteger("althing.fuzz.runs", 3);

    private static final long PRINTED_NANOS = 100_000_000;

    @TempDir
    Path directory;

    @Test
    @Timeout(3_600)
    void noRequestTakesFarMoreTimeThanItIsCharged() throws Exception {
        GoldenLog log = GoldenLog.read(Files.createDirectory(directory.resolve("golden")), Target.all());
        var chosen = Pattern.compile(System.getProperty("althing.fuzz.scenarios", ""));
        List<CostScenario> scenarios = Stream.of(
                        KeyScenarios.all(), RedisScenarios.all(), LargeRedisValues.all(), ExampleScenarios.all(log))
                .flatMap(each -> each)
                .filter(each -> chosen.matcher(each.name()).find())
                .toList();
        var findings = new ArrayList<String>();
        long entries = 0;
        for (CostScenario scenario : scenarios) {
            List<Cost> costs = fastestCosts(scenario);
            entries += costs.size();
            if (scenarios.indexOf(scenario) % 20 == 0) {
                System.out.printf(
                        "Scenario %d of %d: %s%n", scenarios.indexOf(scenario) + 1, scenarios.size(), scenario.name());
            }
            costs.stream()
                    .filter(cost -> cost.isFarAboveCharge() || cost.nanos() > PRINTED_NANOS)
                    .forEach(cost -> System.out.println(
                            (cost.isFarAboveCharge() ? "FINDING " : "        ") + cost + " in " + scenario.name()));
            costs.stream()
                    .filter(Cost::isFarAboveCharge)
                    .max(Comparator.comparingDouble(Cost::ratio))
                    .ifPresent(worst -> findings.add(worst + " in " + scenario.name()));
        }
        System.out.printf("Measured %,d entries in %,d scenarios.%n", entries, scenarios.size());
        assertThat(entries).isPositive();
        assertThat(String.join("\n", findings))
                .as("the worst request of each scenario")
                .isEmpty();
    }

    private List<Cost> fastestCosts(CostScenario scenario) throws IOException {
        List<Cost> costs = run(scenario, scenario.isOnDisk());
        for (int i = 1; i < RUNS && costs.stream().anyMatch(Cost::isFarAboveCharge); i++) {
            // The engine in memory copies the rows around a changed row, which is slow beside a huge row. Members do
            // not use that engine, so RocksDB must confirm a finding.
            var again = run(scenario, true).iterator();
            costs.replaceAll(cost -> cost.orFaster(again.next()));
        }
        return costs;
    }

    private List<Cost> run(CostScenario scenario, boolean isOnDisk) throws IOException {
        var home =
                isOnDisk ? new RocksDbDirectory(Files.createTempDirectory(directory, "store")) : new MemoryDirectory();
        try (var meter = new ApplyMeter(home.open(), scenario.start())) {
            scenario.requests().accept(meter);
            return meter.costs;
        }
    }
}
