package io.althing.server.config;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Flags of etcd 3.4 to 3.6 that Althing does not have.
///
/// A flag that tunes etcd's own code is accepted and named in the log, so that a command line
/// written for etcd starts. A flag for a missing feature, or one that restricts access, is refused:
/// otherwise an operator would rely on it.
public final class EtcdOnlyFlags {
    /// @param isSwitch whether it needs no value on a command line
    /// @param refusal why it is not accepted, and what to do instead; empty if it is accepted
    public record Flag(String name, boolean isSwitch, String refusal) {
        /// Whether a value turns the feature off.
        boolean isIdle(String value) {
            return List.of("", "false", "off", "gone", "not-yet").contains(value);
        }
    }

    private static final Map<String, Flag> ALL = new TreeMap<>();

    static {
        ignored("max-snapshots", "max-wals", "backend-batch-interval", "backend-batch-limit");
        ignored("backend-bbolt-freelist-type", "compaction-batch-limit", "compaction-sleep-interval");
        ignored("raft-read-timeout", "raft-write-timeout");
        ignored("compact-hash-check-time", "bootstrap-defrag-threshold-megabytes", "downgrade-check-time");
        ignored("feature-gates", "logger", "log-output");
        ignored("log-package-levels", "log-rotation-config-json", "v2-deprecation");
        ignored("wait-cluster-ready-timeout", "client-cert-file", "client-key-file");
        ignored("discovery-dial-timeout", "discovery-request-timeout", "discovery-keepalive-time");
        ignored("discovery-keepalive-timeout", "discovery-fallback", "discovery-proxy", "discovery-srv-name");
        ignored("proxy-failure-wait", "proxy-refresh-interval", "proxy-dial-timeout");
        ignored("proxy-write-timeout", "proxy-read-timeout");
        switches("initial-election-tick-advance", "socket-reuse-port", "socket-reuse-address", "memory-mlock");
        switches("unsafe-no-fsync", "enable-pprof", "enable-log-rotation", "debug");
        switches("initial-corrupt-check", "compact-hash-check-enabled", "enable-lease-checkpoint");
        switches("enable-lease-checkpoint-persist", "txn-mode-write-with-shared-buffer", "set-member-localaddr");
        // The v2 API is not served, as in etcd from 3.6 on; the other is always on.
        switches("enable-v2", "pre-vote");
        ignored("enable-v2v3");
        switches("stop-grpc-service-on-defrag", "discovery-insecure-transport");
        String named = "list the initial members in --initial-cluster, or use --discovery-endpoints";
        refused("discovery", false, named);
        refused("discovery-srv", false, named);
        refused("discovery-insecure-skip-tls-verify", true, "trust that cluster with --discovery-cacert");
        refused("proxy", false, "there is no proxy; give clients the members' addresses");
    }

    private EtcdOnlyFlags() {}

    private static void ignored(String... names) {
        for (String name : names) {
            ALL.put(name, new Flag(name, false, ""));
        }
    }

    private static void switches(String... names) {
        for (String name : names) {
            ALL.put(name, new Flag(name, true, ""));
        }
    }

    private static void refused(String name, boolean isSwitch, String why) {
        ALL.put(name, new Flag(name, isSwitch, why));
    }

    public static Collection<Flag> all() {
        return ALL.values();
    }

    static @Nullable Flag of(String name) {
        return ALL.get(name);
    }
}
