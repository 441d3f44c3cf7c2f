package io.althing.client.discovery;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// Picks an instance of a service at random, according to weight, zone and warm-up. Immutable.
final class PickTable {
    /// The fraction of its weight with which a new instance starts its warm-up.
    private static final double FIRST_SHARE = 0.1;

    private static final long REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /// An instance that can be picked.
    ///
    /// @param sinceNanos when the instance became available, by [System#nanoTime()]
    record Candidate(ServiceInstance instance, long sinceNanos) {}

    private final List<ServiceInstance> instances;

    /// The cumulative weights: element i is the sum of the weights of instances 0 to i.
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

    /// Adjusts the weights to keep calls in the caller's own zone, assuming that all zones have
    /// equally many callers. If the own zone has less than an equal share of the total weight, its
    /// excess calls go to the zones that have more. Overall, each instance then still receives
    /// calls in proportion to its weight.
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

    /// Returns whether the table must be rebuilt, because the weight of a warming instance has
    /// grown.
    boolean isOutdated(long nowNanos) {
        return isWarmingUp && nowNanos - createdNanos > REFRESH_NANOS;
    }

    /// Returns a random instance. The table must not be empty.
    ServiceInstance pick() {
        int last = sums.length - 1;
        double at = ThreadLocalRandom.current().nextDouble() * sums[last];
        int found = Arrays.binarySearch(sums, at);
        int index = found < 0 ? -found - 1 : found;
        // Skip instances with weight 0, at which the cumulative sum does not grow.
        while (index < last && sums[index] <= at) {
            index++;
        }
        return instances.get(Math.min(index, last));
    }
}
