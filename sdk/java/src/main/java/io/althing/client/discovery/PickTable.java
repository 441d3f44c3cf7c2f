package io.althing.client.discovery;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// The instances of a service with the chance of each to be picked. Immutable.
final class PickTable {
    /// What a new instance gets at once.
    private static final double FIRST_SHARE = 0.1;

    private static final long REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /// @param sinceNanos when it became available, by [System#nanoTime()]
    record Candidate(ServiceInstance instance, long sinceNanos) {}

    private final List<ServiceInstance> instances;

    /// The sum of the chances up to each instance.
    private final double[] sums;

    private final long createdNanos;
    private final boolean isWarmingUp;

    private PickTable(List<ServiceInstance> instances, double[] sums, long createdNanos, boolean isWarmingUp) {
        this.instances = instances;
        this.sums = sums;
        this.createdNanos = createdNanos;
        this.isWarmingUp = isWarmingUp;
    }

    static PickTable of(List<Candidate> candidates, SubscriptionOptions options, long nowNanos) {
        double[] weights = new double[candidates.size()];
        boolean isWarmingUp = false;
        long warmUpNanos = options.warmUp().toNanos();
        for (int i = 0; i < weights.length; i++) {
            Candidate candidate = candidates.get(i);
            long age = nowNanos - candidate.sinceNanos();
            boolean isNew = age < warmUpNanos;
            isWarmingUp |= isNew;
            weights[i] =
                    candidate.instance().weight() * (isNew ? Math.max(FIRST_SHARE, (double) age / warmUpNanos) : 1);
        }
        if (Arrays.stream(weights).sum() == 0) {
            Arrays.fill(weights, 1);
        }
        List<ServiceInstance> instances =
                candidates.stream().map(Candidate::instance).toList();
        if (!options.zone().isEmpty()) {
            preferZone(instances, weights, options.zone());
        }
        for (int i = 1; i < weights.length; i++) {
            weights[i] += weights[i - 1];
        }
        return new PickTable(instances, weights, nowNanos, isWarmingUp);
    }

    /// Assumes that each zone has the same number of callers. A zone with less than its share of
    /// the weight passes the difference on to zones with more, so that all instances get as many
    /// calls as their weight says.
    private static void preferZone(List<ServiceInstance> instances, double[] weights, String own) {
        Map<String, Double> zones = new HashMap<>();
        zones.put(own, 0.0);
        for (int i = 0; i < weights.length; i++) {
            zones.merge(instances.get(i).zone(), weights[i], Double::sum);
        }
        double share = Arrays.stream(weights).sum() / zones.size();
        double here = Math.min(1, zones.getOrDefault(own, 0.0) / share);
        double surplus = zones.values().stream()
                .mapToDouble(each -> Math.max(0, each - share))
                .sum();
        for (int i = 0; i < weights.length; i++) {
            String zone = instances.get(i).zone();
            double all = zones.getOrDefault(zone, 0.0);
            double spilled = surplus > 0 ? (1 - here) * Math.max(0, all - share) / surplus : 0;
            double part = zone.equals(own) ? here : spilled;
            weights[i] = all > 0 ? part * weights[i] / all : 0;
        }
    }

    List<ServiceInstance> instances() {
        return instances;
    }

    /// Whether the chances have changed since, because an instance is warming up.
    boolean isOutdated(long nowNanos) {
        return isWarmingUp && nowNanos - createdNanos > REFRESH_NANOS;
    }

    /// Returns a random instance. The table must not be empty.
    ServiceInstance pick() {
        int last = sums.length - 1;
        double at = ThreadLocalRandom.current().nextDouble() * sums[last];
        int found = Arrays.binarySearch(sums, at);
        int index = found < 0 ? -found - 1 : found;
        // The sum does not grow at instances that get no calls.
        while (index < last && sums[index] <= at) {
            index++;
        }
        return instances.get(Math.min(index, last));
    }
}
