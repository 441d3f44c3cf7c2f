package io.althing.client.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PickTableTest {
    private static final int PICKS = 100_000;
    private static final double TOLERANCE = 0.015;
    private static final long LONG_AGO = TimeUnit.HOURS.toNanos(-1);

    private final List<PickTable.Candidate> candidates = new ArrayList<>();

    private void add(String zone, int weight, long sinceNanos) {
        candidates.add(new PickTable.Candidate(
                new ServiceInstance(
                        "orders",
                        "node",
                        Integer.toString(candidates.size()),
                        "10.0.0.1",
                        candidates.size(),
                        ServiceInstance.State.UP,
                        ServiceInstance.Health.PASSING,
                        weight,
                        List.of(),
                        Map.of(ServiceInstance.ZONE, zone),
                        ""),
                sinceNanos));
    }

    /// Returns the part of the calls that each instance gets.
    private List<Double> parts(SubscriptionOptions options) {
        PickTable table = PickTable.of(candidates, options, 0);
        Map<Integer, Integer> counts = new TreeMap<>();
        candidates.forEach(each -> counts.put(each.instance().port(), 0));
        for (int i = 0; i < PICKS; i++) {
            counts.merge(table.pick().port(), 1, Integer::sum);
        }
        return counts.values().stream().map(each -> (double) each / PICKS).toList();
    }

    private void assertParts(String zone, Double... expected) {
        List<Double> parts = parts(SubscriptionOptions.defaults().zone(zone));
        for (int i = 0; i < expected.length; i++) {
            assertThat(parts.get(i)).as("instance %d of %s", i, parts).isCloseTo(expected[i], within(TOLERANCE));
        }
    }

    @Test
    void callsAreSpreadByWeight() {
        add("", 1, LONG_AGO);
        add("", 0, LONG_AGO);
        add("", 3, LONG_AGO);
        assertParts("", 0.25, 0.0, 0.75);
    }

    @Test
    void withoutAnyWeightAllInstancesGetCalls() {
        add("", 0, LONG_AGO);
        add("", 0, LONG_AGO);
        assertParts("", 0.5, 0.5);
    }

    @Test
    void aNewInstanceGetsFewerCalls() {
        add("", 1, LONG_AGO);
        add("", 1, TimeUnit.SECONDS.toNanos(-5));
        add("", 1, 0);
        List<Double> parts = parts(SubscriptionOptions.defaults().warmUp(Duration.ofSeconds(10)));
        assertThat(parts.get(1) / parts.get(0)).isCloseTo(0.5, within(0.05));
        assertThat(parts.get(2) / parts.get(0)).isCloseTo(0.1, within(0.05));
    }

    @Test
    void aZoneWithItsShareOfTheWeightGetsAllCallsFromItself() {
        add("a", 1, LONG_AGO);
        add("a", 1, LONG_AGO);
        add("b", 1, LONG_AGO);
        assertParts("a", 0.5, 0.5, 0.0);
    }

    /// With as many callers in `b` as in `a`, each instance gets a third of all calls.
    @Test
    void aZoneWithLessThanItsSharePassesTheDifferenceOn() {
        add("a", 1, LONG_AGO);
        add("b", 1, LONG_AGO);
        add("b", 1, LONG_AGO);
        assertParts("a", 0.667, 0.167, 0.167);
    }

    @Test
    void aZoneWithoutInstancesCallsOthers() {
        add("b", 1, LONG_AGO);
        add("c", 1, LONG_AGO);
        assertParts("a", 0.5, 0.5);
    }
}
