package io.althing.protocol.etcd;

import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolModule;
import io.althing.platform.ProtocolOptions;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.team.TeamNames;
import java.time.Duration;
import java.util.List;

/// Declares the settings of the etcd v3 API, which have the same names as in etcd, and starts the
/// API.
public final class EtcdModule implements ProtocolModule {
    public static final ProtocolSetting<Integer> MAX_TXN_OPS =
            ProtocolSetting.number("max-txn-ops", 128, 1, 1_000_000, "most operations in a transaction");
    public static final ProtocolSetting<Integer> MAX_LEARNERS =
            ProtocolSetting.number("max-learners", 1, 0, 100, "maximum number of members that are added as learners");
    public static final ProtocolSetting<Duration> WATCH_PROGRESS_NOTIFY_INTERVAL = ProtocolSetting.duration(
            "watch-progress-notify-interval",
            "10m",
            Duration.ofMillis(100),
            "time between progress notifications of silent watches, as 10m, 5s or 500ms");

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public boolean isBuiltIn() {
        return true;
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(MAX_TXN_OPS, MAX_LEARNERS, WATCH_PROGRESS_NOTIFY_INTERVAL);
    }

    @Override
    public TeamNames teamNames() {
        return TeamNames.of("Use keys under {team}/, for example with the namespace option of the client.")
                // Kubernetes keeps its objects under /registry/.
                .reserve("registry");
    }

    @Override
    public Protocol start(ProtocolContext context, ProtocolSettings settings) {
        ProtocolOptions shared = context.options();
        EtcdOptions options = new EtcdOptions(
                EtcdOptions.DEFAULT.version(),
                shared.requestBytesMax(),
                settings.get(MAX_TXN_OPS),
                settings.get(MAX_LEARNERS),
                settings.get(WATCH_PROGRESS_NOTIFY_INTERVAL),
                shared.quotaBytes());
        return new EtcdProtocol(context, options, shared.temporaryDirectory());
    }
}
