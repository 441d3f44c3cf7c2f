package io.althing.server.config;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The flags of etcd 3.4 to 3.6 that Althing does not implement.
///
/// A flag that only tunes etcd's internals is accepted, ignored and named in the log, so that a
/// command line written for etcd still works. A flag that enables a missing feature or a missing
/// protection is rejected, because an operator would rely on its effect.
public final class EtcdOnlyFlags {
    /// One flag of etcd.
    ///
    /// @param isSwitch whether the flag needs no value on a command line
    /// @param refusal why the flag is rejected, and what to do instead; empty if the flag is
    ///     accepted
    public record Flag(String name, boolean isSwitch, String refusal) {
        /// Returns whether this value disables the flag's feature. Such a value is accepted even
        /// for a flag that is otherwise rejected.
        boolean isIdle(String value) {
            return isFalse(value) || List.of("", "off", "gone", "not-yet").contains(value);
        }
    }

    static final String NO_CHECKPOINTS =
            "a new leader gives each lease its full TTL; remove the setting to accept that";

    private static final Map<String, Flag> ALL = new TreeMap<>();

    static {
        ignored("max-snapshots", "max-wals", "backend-batch-interval", "backend-batch-limit");
        ignored("backend-bbolt-freelist-type", "compaction-batch-limit", "compaction-sleep-interval");
        ignored("raft-read-timeout", "raft-write-timeout");
        ignored("bootstrap-defrag-threshold-megabytes", "downgrade-check-time");
        ignored("logger", "log-output");
        ignored("log-package-levels", "log-rotation-config-json", "v2-deprecation");
        ignored("wait-cluster-ready-timeout", "client-cert-file", "client-key-file");
        ignored("discovery-dial-timeout", "discovery-request-timeout", "discovery-keepalive-time");
        ignored("discovery-keepalive-timeout", "discovery-fallback", "discovery-proxy", "discovery-srv-name");
        ignored("proxy-failure-wait", "proxy-refresh-interval", "proxy-dial-timeout");
        ignored("proxy-write-timeout", "proxy-read-timeout");
        switches("initial-election-tick-advance", "socket-reuse-port", "socket-reuse-address");
        switches("unsafe-no-fsync", "enable-pprof", "debug");
        switches("txn-mode-write-with-shared-buffer", "set-member-localaddr");
        // The v2 API is never served, as in etcd 3.6 and later. Pre-vote is always enabled.
        switches("enable-v2", "pre-vote");
        ignored("enable-v2v3");
        switches("stop-grpc-service-on-defrag", "discovery-insecure-transport");
        String named = "list the initial members in --initial-cluster, or use --discovery-endpoints";
        refused("discovery", false, named);
        refused("discovery-srv", false, named);
        refused("discovery-insecure-skip-tls-verify", true, "trust that cluster with --discovery-cacert");
        refused("proxy", false, "there is no proxy; give clients the members' addresses");
        refused("memory-mlock", true, "memory is not locked; remove the flag, and turn off swap for the member");
        refused(
                "enable-log-rotation",
                true,
                "log files are not rotated; log to stderr, or use logrotate's copytruncate");
        refused("enable-lease-checkpoint", true, NO_CHECKPOINTS);
        refused("enable-lease-checkpoint-persist", true, NO_CHECKPOINTS);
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

    /// Returns whether etcd reads this value of a switch as false.
    static boolean isFalse(String value) {
        return value.matches("false|FALSE|False|f|F|0");
    }

    public static Collection<Flag> all() {
        return ALL.values();
    }

    static @Nullable Flag of(String name) {
        return ALL.get(name);
    }
}
