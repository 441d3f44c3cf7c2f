package io.althing.feature.config;

import io.althing.feature.config.service.ConfigAccess;
import io.althing.feature.config.service.ConfigPeriods;
import io.althing.feature.config.service.KeyRotation;
import io.althing.feature.config.service.SentReleaseReporter;
import io.althing.feature.config.service.SentReleases;
import io.althing.feature.config.service.nativeapi.ConfigsService;
import io.althing.feature.config.service.nativeapi.SpringCloudConfig;
import io.althing.feature.config.service.secret.Secrets;
import io.althing.feature.config.state.ConfigModule;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.ConfigRequest;
import io.althing.platform.ProtocolContext;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.search.NameSource;
import io.althing.platform.secret.ConfiguredKeys;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.store.module.StateMachineModule;
import io.grpc.BindableService;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/// The feature that stores configuration files with drafts, releases, canaries and secrets.
public final class ConfigFeature implements Feature {
    private static final ProtocolSetting<String> SECRET_KEYS = ProtocolSetting.text(
            "secret-keys",
            "",
            "master keys for secrets and for Terraform states: file:PATH or pkcs12:STORE,PASSWORD-FILE");

    @Override
    public String name() {
        return "config";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(ConfigModule.MACHINE);
    }

    @Override
    public List<NameSource> nameSources() {
        return List.of(NameSource.of(
                "config",
                ConfigModule.NUMBER,
                (keys, prefix) -> prefix.isEmpty() ? new ConfigReader(keys).paths() : Stream.empty(),
                ConfigPermission.RELEASES::keyOfPath));
    }

    @Override
    public List<ControllerSpec> controllers() {
        return List.of(
                ControllerSpec.whenDue(
                        "due-releases",
                        ConfigModule.MACHINE,
                        ConfigReader.changesOfDue(),
                        keys -> new ConfigReader(keys).nextDueMillis(),
                        ConfigRequest.ofMember(List.of(new ConfigOperation.RunDue()))),
                ControllerSpec.atLeader("secret-key-rotation", KeyRotation::new),
                ControllerSpec.atEveryMember("sent-releases", SentReleaseReporter::new));
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(SECRET_KEYS);
    }

    @Override
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) throws IOException {
        var secrets = Secrets.open(settings.get(SECRET_KEYS));
        context.provide(Secrets.class, secrets);
        context.provide(ConfiguredKeys.class, new ConfiguredKeys(secrets.isOn() ? secrets.masterKeys() : null));
        context.provide(ConfigPeriods.class, ConfigPeriods.DEFAULT);
        context.provide(SentReleases.class, new SentReleases());
        var access = new ConfigAccess(context);
        return new Running(context, access, new ConfigsService(context, access));
    }

    private record Running(ProtocolContext context, ConfigAccess access, ConfigsService configs)
            implements RunningFeature {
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
            var totals = access.totals();
            out.gauge("althing_config_entries", "Entries of the configuration, by kind.")
                    .sample(totals.namespaces(), "kind", "namespace")
                    .sample(totals.drafts(), "kind", "draft")
                    .sample(totals.scheduled(), "kind", "scheduled")
                    .sample(totals.reports(), "kind", "report");
        }

        @Override
        public void drain() {
            configs.drain();
        }

        @Override
        public void close() {
            configs.close();
        }
    }
}
