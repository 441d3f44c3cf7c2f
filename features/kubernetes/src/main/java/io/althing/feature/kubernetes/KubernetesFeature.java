package io.althing.feature.kubernetes;

import io.althing.feature.kubernetes.api.ObjectApis;
import io.althing.feature.kubernetes.controller.ControllerSettings;
import io.althing.feature.kubernetes.controller.ReconcilerMetrics;
import io.althing.feature.kubernetes.controller.RootCertificate;
import io.althing.feature.kubernetes.controller.all.KubernetesControllers;
import io.althing.feature.kubernetes.nativeapi.KubernetesService;
import io.althing.feature.kubernetes.nativeapi.LeaseLocks;
import io.althing.feature.kubernetes.nativeapi.ObjectUse;
import io.althing.feature.kubernetes.nativeapi.SearchedObjects;
import io.althing.feature.kubernetes.service.ObjectService;
import io.althing.feature.kubernetes.state.ObjectOperation;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.feature.kubernetes.webhook.HttpsTransport;
import io.althing.feature.kubernetes.webhook.IgnoredFailures;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.lock.LockSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.permission.FeatureNames;
import io.althing.platform.search.NameSource;
import io.althing.platform.secret.StoredDataKey;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.state.TeamRestore;
import io.althing.platform.team.TeamNames;
import io.althing.platform.team.TeamRows;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.auth.Team;
import io.althing.store.data.Bytes;
import io.althing.store.module.StateMachineModule;
import io.grpc.BindableService;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Adds the Kubernetes objects to a member: their state machine, the service that reads and writes
/// them, and the controllers. The HTTP endpoints are in the Kubernetes protocol module.
public final class KubernetesFeature implements Feature {
    @Override
    public String name() {
        return "kubernetes";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(ObjectState.MACHINE);
    }

    @Override
    public List<ControllerSpec> controllers() {
        return List.of(
                KubernetesControllers.SPEC,
                ControllerSpec.whenDue(
                        "kubernetes-event-expiry",
                        ObjectState.MACHINE,
                        ObjectTables.EXPIRIES,
                        new ObjectOperation.Expire()));
    }

    @Override
    public List<NameSource> nameSources() {
        return List.of(SearchedObjects.SOURCE);
    }

    @Override
    public List<StoredDataKey> dataKeys(StoreView store) {
        // Scan, so that only one Secret at a time is in memory.
        return ObjectTables.OBJECTS
                .where("", "secrets")
                .scan(store.keys(ObjectState.MACHINE.number()))
                .limit(StoredDataKey.ROWS_MAX)
                .flatMap(row -> Stream.ofNullable(row.value().content().sealed()))
                .map(secret -> new StoredDataKey(name(), secret.masterKey(), secret.dataKey()))
                .toList();
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        var all = new ArrayList<ProtocolSetting<?>>(ControllerSettings.SETTINGS);
        all.add(HttpsTransport.NETWORKS);
        return all;
    }

    @Override
    public List<LockSource> lockSources(ProtocolContext context) {
        return List.of(new LeaseLocks(context));
    }

    @Override
    public List<FeatureNames> permissionNames() {
        return List.of(FeatureNames.of(name(), "kubernetes/*"));
    }

    @Override
    public FeatureUse use() {
        return new ObjectUse();
    }

    @Override
    public TeamNames teamNames() {
        return TeamNames.of("The namespace {team}, and namespaces that begin with {team}-.")
                .own("kubernetes/{team}/*", "kubernetes/{team}-*")
                .reserve("default", "kube", "system");
    }

    @Override
    public TeamRestore teamRestore(StateMachineModule machine) {
        return ObjectState.teamRestore();
    }

    @Override
    public TeamRows teamRows(StateMachineModule machine) {
        TeamRows.Namer namer = (_, row) -> row.key() instanceof StoredKey key
                ? Bytes.utf8("kubernetes/" + (key.resource().equals("namespaces") ? key.name() : key.namespace()) + "/")
                : null;
        return TeamRows.of().named(namer, "objects", "deletions").shared("lost_owners", "marks");
    }

    @Override
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) {
        var ignored = new IgnoredFailures();
        var service = ObjectService.of(
                context,
                local -> StandardRules.of(
                        context.member(),
                        local,
                        new HttpsTransport(
                                context.outboundThreads(),
                                settings.get(HttpsTransport.NETWORKS),
                                namespace -> context.member().store().auth().ownerOfName(namespace)),
                        ignored));
        context.provide(ObjectApis.class, service);
        var reconcilers = new ReconcilerMetrics();
        context.provide(ReconcilerMetrics.class, reconcilers);
        context.provide(ControllerSettings.class, ControllerSettings.of(settings));
        context.provide(RootCertificate.class, RootCertificate.of(context));
        return new Running(new KubernetesService(context), service, reconcilers, ignored);
    }

    private record Running(
            KubernetesService nativeApi, ObjectService service, ReconcilerMetrics reconcilers, IgnoredFailures ignored)
            implements RunningFeature {
        @Override
        public List<BindableService> nativeServices() {
            return List.of(nativeApi);
        }

        @Override
        public CompletableFuture<?> prepareTeam(Caller caller, Team team) {
            return nativeApi.createNamespace(caller, team.name());
        }

        @Override
        public void writeMetrics(PrometheusText out) {
            service.writeMetrics(out);
            reconcilers.writeMetrics(out);
            ignored.writeMetrics(out);
        }
    }
}
