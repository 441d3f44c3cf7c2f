package io.althing.feature.config;

import io.althing.feature.config.service.ConfigAccess;
import io.althing.feature.config.service.ConfigPeriods;
import io.althing.feature.config.service.ConfigRights;
import io.althing.feature.config.service.ConfigUse;
import io.althing.feature.config.service.KeyRotation;
import io.althing.feature.config.service.ReleaseChanges;
import io.althing.feature.config.service.SentReleaseReporter;
import io.althing.feature.config.service.SentReleases;
import io.althing.feature.config.service.nativeapi.ConfigsService;
import io.althing.feature.config.service.nativeapi.NamespacesTarget;
import io.althing.feature.config.service.nativeapi.SpringCloudConfig;
import io.althing.feature.config.service.secret.Secrets;
import io.althing.feature.config.state.ConfigModule;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.ConfigRequest;
import io.althing.feature.config.state.ConfigRestore;
import io.althing.node.encryption.FileCipher;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.Features;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.history.ChangeSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.migration.MigrationTarget;
import io.althing.platform.permission.FeatureNames;
import io.althing.platform.search.NameSource;
import io.althing.platform.secret.ConfiguredKeys;
import io.althing.platform.secret.MasterKeyCheck;
import io.althing.platform.secret.MasterKeys;
import io.althing.platform.secret.StoredDataKey;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.state.TeamRestore;
import io.althing.platform.team.TeamNames;
import io.althing.platform.team.TeamRows;
import io.althing.store.StoreView;
import io.althing.store.auth.StoredAccessKeys;
import io.althing.store.data.Bytes;
import io.althing.store.module.StateMachineModule;
import io.grpc.BindableService;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/// The feature that stores configuration files with drafts, releases, canaries and secrets.
public final class ConfigFeature implements Feature {
    private static final ProtocolSetting<String> SECRET_KEYS = ProtocolSetting.text(
            "secret-keys",
            "",
            "master keys for secrets, Terraform states and backups: file:PATH or pkcs12:STORE,PASSWORD-FILE");

    @Override
    public String name() {
        return "config";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(ConfigModule.MACHINE);
    }

    @Override
    public List<ChangeSource> changeSources(ProtocolContext context) {
        return List.of(new ReleaseChanges());
    }

    @Override
    public List<NameSource> nameSources() {
        return List.of(new NameSource(
                        "config",
                        (scope, prefix) -> prefix.isEmpty()
                                ? new ConfigReader(scope.keys(ConfigModule.NUMBER))
                                        .paths()
                                        .map(Bytes::utf8)
                                : Stream.empty(),
                        (scope, path) ->
                                scope.may(ConfigRights.toReadPath(ConfigPermission.RELEASES, NameSource.text(path))))
                .withTeamAnywhere());
    }

    @Override
    public List<ControllerSpec> controllers() {
        long emptyMillis = ConfigOperation.DeleteEmpty.RETENTION.toMillis();
        return List.of(
                ControllerSpec.whenDue(
                        "due-releases",
                        ConfigModule.MACHINE,
                        ConfigReader.changesOfDue(),
                        keys -> Math.min(
                                new ConfigReader(keys).nextDueMillis(),
                                new ConfigReader(keys).nextDeletionMillis(emptyMillis)),
                        ConfigRequest.ofMember(
                                List.of(new ConfigOperation.RunDue(), new ConfigOperation.DeleteEmpty(emptyMillis)))),
                ControllerSpec.atLeader("secret-key-rotation", KeyRotation::new),
                ControllerSpec.atEveryMember("sent-releases", SentReleaseReporter::new));
    }

    @Override
    public List<StoredDataKey> dataKeys(StoreView store) {
        return new ConfigReader(store.keys(ConfigModule.NUMBER))
                .firstDataKeys(StoredDataKey.ROWS_MAX).stream()
                        .map(key -> new StoredDataKey(name(), key.masterKey(), key.wrapped()))
                        .toList();
    }

    @Override
    public List<MigrationTarget> migrationTargets() {
        return List.of(NamespacesTarget.NACOS, NamespacesTarget.APOLLO);
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(SECRET_KEYS);
    }

    @Override
    public List<FeatureNames> permissionNames() {
        return List.of(FeatureNames.of(name(), "config/*", "config-*", StoredAccessKeys.PREFIX + "*"));
    }

    @Override
    public FeatureUse use() {
        return new ConfigUse();
    }

    @Override
    public TeamNames teamNames() {
        return TeamNames.of(
                        "The environment {team}, and environments that begin with {team}-, in all " + "applications.")
                .own(
                        "config-environment/{team}/*",
                        "config-environment/{team}-*",
                        "config-draft-environment/{team}/*",
                        "config-draft-environment/{team}-*",
                        "config-review-environment/{team}/*",
                        "config-review-environment/{team}-*",
                        "config-secrets-environment/{team}/*",
                        "config-secrets-environment/{team}-*")
                .administered("config-settings-environment/{team}/*", "config-settings-environment/{team}-*")
                .reserve("config", "default", "public");
    }

    @Override
    public TeamRestore teamRestore(StateMachineModule machine) {
        return ConfigRestore.RULES;
    }

    @Override
    public TeamRows teamRows(StateMachineModule machine) {
        return TeamRows.of()
                .named(
                        "config-environment/{environment}/",
                        "current releases",
                        "releases",
                        "drafts",
                        "settings",
                        "public owners",
                        "data keys",
                        "empty namespaces")
                .transientRows("reports", "applied requests", "requests")
                .shared("deleted namespaces");
    }

    @Override
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) throws IOException {
        // Open the master keys at once, so that a wrong setting is noticed at startup.
        String setting = settings.get(SECRET_KEYS);
        var keyCheck = new MasterKeyCheck(
                setting.isEmpty() ? null : MasterKeys.open(setting),
                () -> Features.dataKeys(context.member().store()));
        MasterKeys masterKeys = keyCheck.guardedKeys();
        context.provide(Secrets.class, new Secrets(masterKeys, new SecureRandom()));
        context.provide(ConfiguredKeys.class, new ConfiguredKeys(masterKeys));
        // Backups get a guard of their own. They use a key before the first secret does, which must still be checked.
        context.provide(FileCipher.class, FileCipher.of(keyCheck.guardedKeys()));
        context.provide(ConfigPeriods.class, ConfigPeriods.DEFAULT);
        context.provide(
                SentReleases.class,
                new SentReleases(name -> context.member().store().auth().ownerOfName(name)));
        var access = new ConfigAccess(context);
        return new Running(context, access, new ConfigsService(context, access), keyCheck, keyCheck.schedule(context));
    }

    private record Running(
            ProtocolContext context,
            ConfigAccess access,
            ConfigsService configs,
            MasterKeyCheck keyCheck,
            Future<?> keyChecks)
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
            keyCheck.writeMetrics(out);
        }

        @Override
        public void drain() {
            configs.drain();
        }

        @Override
        public void close() {
            keyChecks.cancel(false);
            configs.close();
        }
    }
}
