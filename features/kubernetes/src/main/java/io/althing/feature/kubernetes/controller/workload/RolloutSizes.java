package io.althing.feature.kubernetes.controller.workload;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// Computes the sizes of ReplicaSets during a rolling update. It keeps two bounds: there are never
/// more than `replicas + surge` pods, and an available pod is removed only if at least `replicas -
/// unavailable` available pods remain.
record RolloutSizes(long replicas, long surge, long unavailable) {
    /// The pod counts of one ReplicaSet.
    ///
    /// @param wanted the `spec.replicas` of the ReplicaSet
    /// @param existing the number of its active pods
    /// @param available the number of its available pods, at most `wanted`
    /// @param scaledFor the Deployment's `replicas + surge` when the ReplicaSet was last scaled; 0
    ///     if unknown
    record Size(long wanted, long existing, long available, long scaledFor) {}

    static RolloutSizes of(JsonNode deployment) {
        long replicas = deployment.path("spec").path("replicas").asLong();
        if (isRecreate(deployment)) {
            return new RolloutSizes(replicas, 0, 0);
        }
        JsonNode bounds = deployment.at("/spec/strategy/rollingUpdate");
        long surge = Math.ceilDiv(hundredths(bounds.path("maxSurge"), replicas), 100);
        long unavailable = hundredths(bounds.path("maxUnavailable"), replicas) / 100;
        // Both percentages can round to 0, which would block the rollout. Allow one unavailable pod then.
        return new RolloutSizes(
                replicas, surge, Math.min(replicas, surge == 0 ? Math.max(1, unavailable) : unavailable));
    }

    static boolean isRecreate(JsonNode deployment) {
        return deployment.at("/spec/strategy/type").asText().equals("Recreate");
    }

    private static long hundredths(JsonNode bound, long replicas) {
        String text = bound.asText();
        return text.matches("\\d{1,9}%")
                ? Long.parseLong(text, 0, text.length() - 1, 10) * replicas
                : bound.asLong() * 100;
    }

    long podsMax() {
        return replicas == 0 ? 0 : replicas + surge;
    }

    /// Returns the size of each ReplicaSet after one step of the rollout.
    ///
    /// @param sets the ReplicaSets, oldest first; the last one has the current template
    long[] step(List<Size> sets) {
        long[] sizes = sets.stream().mapToLong(Size::wanted).toArray();
        int last = sizes.length - 1;
        Size current = sets.getLast();
        long pods = sets.stream()
                .mapToLong(set -> Math.max(set.wanted, set.existing))
                .sum();
        sizes[last] = Math.min(replicas, current.wanted + Math.max(0, podsMax() - pods));
        if (sizes[last] != current.wanted) {
            return sizes;
        }
        long availableMin = replicas - unavailable;
        // New pods that are not available yet may never become available, so they do not count as replacements for
        // old pods.
        long removable = Arrays.stream(sizes).sum() - availableMin - (current.wanted - current.available);
        for (int i = 0; i < last; i++) {
            long removed = Math.clamp(removable, 0, sizes[i] - sets.get(i).available);
            sizes[i] -= removed;
            removable -= removed;
        }
        long spare = sets.stream().mapToLong(Size::available).sum() - availableMin;
        for (int i = 0; i < last; i++) {
            long removed = Math.clamp(spare, 0, sizes[i]);
            sizes[i] -= removed;
            spare -= removed;
        }
        return sizes;
    }

    /// Returns the new sizes when the Deployment is scaled during a rollout. Each ReplicaSet keeps
    /// its share of the total, and the largest one absorbs the rounding difference.
    long[] proportional(List<Size> sets) {
        long total = sets.stream().mapToLong(Size::wanted).sum();
        long[] sizes = sets.stream()
                .mapToLong(set -> Math.round(
                        (double) set.wanted * podsMax() / Math.max(1, set.scaledFor == 0 ? total : set.scaledFor)))
                .toArray();
        long rest = podsMax() - Arrays.stream(sizes).sum();
        for (int i : IntStream.range(0, sizes.length)
                .boxed()
                .sorted(Comparator.comparingLong(index -> -sets.get(index).wanted))
                .toList()) {
            long added = Math.max(rest, -sizes[i]);
            sizes[i] += added;
            rest -= added;
        }
        return sizes;
    }
}
