package io.althing.feature.config;

import io.althing.feature.config.service.ConfigAccess;
import io.althing.feature.config.service.ConfigTasks;
import io.althing.feature.config.service.nativeapi.ConfigsService;
import io.althing.feature.config.service.nativeapi.SpringCloudConfig;
import io.althing.feature.config.service.secret.Secrets;
import io.althing.feature.config.state.ConfigModule;
import io.althing.platform.ProtocolContext;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.store.module.StateMachineModule;
import io.grpc.BindableService;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;

/// Configuration with drafts, releases, canaries and secrets.
public final class ConfigFeature implements Feature {
    private static final ProtocolSetting<String> SECRET_KEYS = ProtocolSetting.text(
            "secret-keys", "", "master keys for secrets in the configuration: file:PATH or pkcs12:STORE,PASSWORD-FILE");

    @Override
    public String name() {
        return "config";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(new ConfigModule());
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(SECRET_KEYS);
    }

    @Override
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) throws IOException {
        Secrets.provide(context, settings.get(SECRET_KEYS));
        var tasks = new ConfigTasks(context, context.member().clusterClock());
        var access = new ConfigAccess(context, InstantSource.system(), "native");
        return new Running(context, tasks, access, new ConfigsService(context, access, InstantSource.system()));
    }

    private record Running(ProtocolContext context, ConfigTasks tasks, ConfigAccess access, ConfigsService configs)
            implements RunningFeature {
        /// All methods need the caller's address, because canaries are chosen by it.
        @Override
        public List<BindableService> nativeServices() {
            return List.of(configs);
        }

        @Override
        public List<HttpRoute> httpRoutes() {
            return List.of(new SpringCloudConfig(context, access).route());
        }

        @Override
        public void writeMetrics(PrometheusText out) {
            out.gauge("althing_config_watches", "Clients that watch configuration over the native API at this member.")
                    .sample(configs.watchCount());
            tasks.writeMetrics(out);
        }

        @Override
        public void drain() {
            configs.drain();
        }

        @Override
        public void close() {
            tasks.close();
            configs.close();
            access.close();
        }
    }
}
