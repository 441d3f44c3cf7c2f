package io.althing.feature.kubernetes.api;

import io.althing.feature.kubernetes.object.ApiResource;
import java.util.List;

/// The warnings that concern only nodes that run pods as plain processes.
public final class ProcessWarnings {
    /// Each such warning contains these words.
    public static final String SUBJECT = "nodes without --containers";

    /// A cluster with more nodes is judged by this many.
    private static final int NODES_MAX = 16;

    private ProcessWarnings() {}

    /// Returns whether a warning would only distract, because the cluster has nodes, and none of them
    /// runs plain processes.
    public static boolean isNeedless(String warning, LocalObjects objects) {
        if (!warning.contains(SUBJECT)) {
            return false;
        }
        List<String> runtimes = objects.scan(ApiResource.NODES, "")
                .limit(NODES_MAX)
                .map(node -> node.at("/status/nodeInfo/containerRuntimeVersion").asText())
                .toList();
        return !runtimes.isEmpty() && runtimes.stream().allMatch(each -> each.startsWith("runc://"));
    }
}
