package io.althing.stacks.graph;

import java.util.Map;

/// Limits on the number of tasks that run at the same time.
///
/// @param total the limit for all tasks together; at least 1
/// @param byGroup additional limits for groups of tasks, such as the tasks of one provider; each at
///     least 1
public record Parallelism(int total, Map<String, Integer> byGroup) {
    public static final Parallelism DEFAULT = new Parallelism(10, Map.of());

    public Parallelism {
        byGroup = Map.copyOf(byGroup);
        if (total < 1 || byGroup.values().stream().anyMatch(limit -> limit < 1)) {
            throw new IllegalArgumentException("each limit of parallelism must be at least 1");
        }
    }

    int of(String group) {
        return byGroup.getOrDefault(group, total);
    }
}
