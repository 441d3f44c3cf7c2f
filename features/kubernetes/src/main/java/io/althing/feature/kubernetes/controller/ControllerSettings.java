package io.althing.feature.kubernetes.controller;

import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.store.memory.HeapShare;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The settings that choose which controllers run, and how long they wait for nodes.
///
/// @param enabled the names of the enabled controllers, from [#NAMES]
/// @param nodeGrace how long a node without a Lease may be silent before it counts as failed, and
///     how long the pods of a deleted node are kept
/// @param queueKeysMax the size of each work queue; at least 4
/// @param cacheBytesMax the size of the cache of parsed objects
/// @param gatherBytesMax the memory for the objects that one reconcile holds at once
public record ControllerSettings(
        Set<String> enabled, Duration nodeGrace, int queueKeysMax, long cacheBytesMax, long gatherBytesMax) {
    private static final int QUEUE_KEYS_MAX = 4_096;

    /// The controllers that can be disabled. They do the work of kube-controller-manager and
    /// kube-scheduler. All other controllers are part of the API server, and always run.
    public static final List<String> NAMES = List.of(
            "cronjob",
            "daemonset",
            "deployment",
            "disruption",
            "endpoints",
            "garbage-collector",
            "job",
            "load-balancer",
            "namespace",
            "namespace-defaults",
            "node-lifecycle",
            "pod-eviction",
            "replicaset",
            "replicationcontroller",
            "scheduler",
            "statefulset",
            "volumes");

    private static final ProtocolSetting<Set<String>> ENABLED = new ProtocolSetting<>(
            "kubernetes-controllers",
            "all",
            "the Kubernetes controllers that run: all, none, or names with commas; all,-scheduler leaves one out",
            ControllerSettings::parse);
    private static final ProtocolSetting<Duration> NODE_GRACE = ProtocolSetting.duration(
            "kubernetes-node-grace",
            "40s",
            Duration.ofSeconds(1),
            "the grace period for a silent Kubernetes node without a Lease, and for the pods of a deleted node");

    public static final List<ProtocolSetting<?>> SETTINGS = List.of(ENABLED, NODE_GRACE);

    public ControllerSettings(Set<String> enabled, Duration nodeGrace) {
        this(enabled, nodeGrace, QUEUE_KEYS_MAX, HeapShare.KUBERNETES_CACHE.bytes(), HeapShare.WORK.bytes());
    }

    public static ControllerSettings of(ProtocolSettings settings) {
        return new ControllerSettings(settings.get(ENABLED), settings.get(NODE_GRACE));
    }

    static Set<String> parse(String text) {
        Set<String> names = new TreeSet<>();
        for (String each : text.split(",", -1)) {
            String name = each.strip();
            if (name.equals("all")) {
                names.addAll(NAMES);
            } else if (NAMES.contains(name)) {
                names.add(name);
            } else if (name.startsWith("-") && NAMES.contains(name.substring(1))) {
                names.remove(name.substring(1));
            } else if (!name.equals("none")) {
                throw new IllegalArgumentException(
                        "must be all, none, or some of " + String.join(", ", NAMES) + ", not \"" + name + "\"");
            }
        }
        return names;
    }

    boolean runs(String name) {
        return enabled.contains(name) || !NAMES.contains(name);
    }
}
