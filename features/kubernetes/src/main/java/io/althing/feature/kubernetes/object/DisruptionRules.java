package io.althing.feature.kubernetes.object;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.store.module.ClusterTime;
import java.time.Duration;

/// The rules of a PodDisruptionBudget that both an eviction and the budget's status follow.
public final class DisruptionRules {
    /// How long an entry in `disruptedPods` is valid. If the pod is still ready after this time,
    /// its eviction has failed, and the pod counts again.
    public static final Duration ENTRY_LIFE = Duration.ofMinutes(2);

    private DisruptionRules() {}

    public static boolean selects(JsonNode budget, JsonNode pod) {
        return budget.path("spec").hasNonNull("selector")
                && LabelSelector.of(budget.at("/spec/selector")).selects(pod);
    }

    /// Returns whether the budget's status has a valid entry for a pod, which says that the pod is
    /// being evicted.
    public static boolean isDisrupted(JsonNode budget, JsonNode pod, ClusterTime time) {
        JsonNode entry = budget.at("/status/disruptedPods").path(Metadata.name(pod));
        long oldMillis = Math.min(time.dateMillis() - ENTRY_LIFE.toMillis(), time.timestampAgo(ENTRY_LIFE.toMillis()));
        return entry.isTextual() && Timestamps.millis(entry) >= Math.max(Metadata.creationMillis(pod), oldMillis);
    }

    /// Returns how many of the selected pods must stay ready.
    public static long desiredHealthy(JsonNode budget, int selected) {
        JsonNode spec = budget.path("spec");
        return spec.hasNonNull("maxUnavailable")
                ? Math.max(0, selected - amount(spec.path("maxUnavailable"), selected))
                : amount(spec.path("minAvailable"), selected);
    }

    /// Resolves a value that is a number, or a percentage of `all`. A percentage is rounded up.
    private static long amount(JsonNode value, int all) {
        String text = value.asText("");
        return text.matches("[0-9]{1,3}%")
                ? Math.ceilDiv(Long.parseLong(text.replace("%", "")) * all, 100)
                : value.asLong();
    }
}
