package io.althing.feature.registry;

import io.althing.feature.registry.service.InstanceChanges;
import io.althing.feature.registry.service.RegistryMetrics;
import io.althing.feature.registry.service.RegistryUse;
import io.althing.feature.registry.service.ServicesTarget;
import io.althing.feature.registry.service.datacenter.DatacenterFollowers;
import io.althing.feature.registry.service.datacenter.DatacenterRemoval;
import io.althing.feature.registry.service.datacenter.RemoteClusters;
import io.althing.feature.registry.service.healthcheck.CheckMetrics;
import io.althing.feature.registry.service.healthcheck.CheckNetworks;
import io.althing.feature.registry.service.healthcheck.CheckProbes;
import io.althing.feature.registry.service.healthcheck.CheckRunnerLease;
import io.althing.feature.registry.service.healthcheck.MemberChecks;
import io.althing.feature.registry.service.healthcheck.MemberLiveness;
import io.althing.feature.registry.service.healthcheck.MemberNode;
import io.althing.feature.registry.service.healthcheck.NodeRegistration;
import io.althing.feature.registry.service.healthcheck.probe.CheckRunner;
import io.althing.feature.registry.service.nativeapi.DatacentersService;
import io.althing.feature.registry.service.nativeapi.DrainConfirmations;
import io.althing.feature.registry.service.nativeapi.ServicesService;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryRestore;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.datacenter.DatacentersModule;
import io.althing.platform.ProtocolContext;
import io.althing.platform.TargetNetworks;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.history.ChangeSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.migration.MigrationTarget;
import io.althing.platform.permission.FeatureNames;
import io.althing.platform.search.NameSource;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.state.TeamRestore;
import io.althing.platform.team.TeamNames;
import io.althing.platform.team.TeamRows;
import io.althing.store.auth.Caller;
import io.althing.store.module.StateMachineModule;
import io.grpc.BindableService;
import java.io.IOException;
import java.util.List;

/// The feature that provides the service registry, with health checks and copies of the registries
/// of other data centres.
public final class RegistryFeature implements Feature {
    private static final ProtocolSetting<TargetNetworks> HEALTH_CHECK_NETWORKS = new ProtocolSetting<>(
            "health-check-networks",
            "",
            "networks that health checks of members may connect to, such as 10.0.0.0/8; by default none",
            TargetNetworks::parse);

    @Override
    public String name() {
        return "registry";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(RegistryModule.MACHINE, DatacentersModule.MACHINE);
    }

    @Override
    public List<ChangeSource> changeSources(ProtocolContext context) {
        return List.of(new InstanceChanges(context.access(RegistryModule.MACHINE)));
    }

    @Override
    public List<NameSource> nameSources() {
        return List.of(NameSource.of(
                        "service",
                        RegistryModule.NUMBER,
                        (keys, prefix) -> new RegistryView(keys).serviceNames(prefix),
                        RegistryView::serviceName)
                .withTeamAnywhere());
    }

    @Override
    public List<MigrationTarget> migrationTargets() {
        return List.of(new ServicesTarget("consul-services"), new ServicesTarget("nacos-services"));
    }

    @Override
    public List<ControllerSpec> controllers() {
        return List.of(
                DrainConfirmations.SPEC,
                CheckRunnerLease.SPEC,
                MemberChecks.SPEC,
                MemberLiveness.SPEC,
                MemberNode.SPEC,
                DatacenterFollowers.SPEC,
                DatacenterRemoval.SPEC);
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(HEALTH_CHECK_NETWORKS, RemoteClusters.NAME, RemoteClusters.FOLLOWED, RemoteClusters.REPLACED);
    }

    @Override
    public List<FeatureNames> permissionNames() {
        return List.of(FeatureNames.of(name(), "service/*", "node/*"));
    }

    @Override
    public FeatureUse use() {
        return new RegistryUse();
    }

    @Override
    public TeamNames teamNames() {
        return TeamNames.of("The service {team}, services and nodes that begin with {team}-, and the services in "
                        + "the Nacos namespace {team}.")
                .own("service/{team}", "service/{team}-*", "service/{team}@@*", "node/{team}-*")
                // The members give these prefixes to the nodes that instances without a node share.
                .reserve("sdk", "nacos");
    }

    @Override
    public TeamRestore teamRestore(StateMachineModule machine) {
        return machine == RegistryModule.MACHINE ? RegistryRestore.RULES : TeamRestore.of();
    }

    @Override
    public TeamRows teamRows(StateMachineModule machine) {
        if (machine != RegistryModule.MACHINE) {
            return TeamRows.of().shared("datacenters", "registries");
        }
        return TeamRows.of()
                .named((keys, row) -> RegistryView.permissionKeyOfNode(keys, (String) row.key()), "nodes")
                .named("service/{id}", "services")
                .named("service/{service}", "instances", "tags", "overrides", "adjustments")
                .named(RegistryView::permissionKeyOfCheck, "checks")
                .transientRows("links", "confirmed drains", "check runners", "failures", "losses", "overdue")
                .shared("node changes", "changes", "epochs");
    }

    @Override
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) throws IOException {
        RemoteClusters.provide(context, settings);
        var runner =
                new CheckRunner(settings.get(HEALTH_CHECK_NETWORKS), MemberChecks.RUNS_MAX, context.outboundThreads());
        context.provide(CheckProbes.class, runner::run);
        context.provide(CheckNetworks.class, new CheckNetworks(settings.get(HEALTH_CHECK_NETWORKS)));
        var checks = new CheckMetrics();
        context.provide(CheckMetrics.class, checks);
        // Create the NodeRegistration now, because its controller looks it up before any protocol has started.
        NodeRegistration.of(context);
        long startedMillis = System.currentTimeMillis();
        var services = new ServicesService(context, revision -> ageMillis(context, startedMillis, revision));
        return new Running(context, checks, services);
    }

    /// Returns a lower bound for the age of a revision, in milliseconds.
    private static long ageMillis(ProtocolContext context, long startedMillis, long revision) {
        long now = System.currentTimeMillis();
        long seen = context.revisionTimes().firstSeenMillis(revision, now);
        return Math.max(0, now - (seen == 0 ? startedMillis : seen));
    }

    private record Running(ProtocolContext context, CheckMetrics checks, ServicesService services)
            implements RunningFeature {
        @Override
        public List<BindableService> nativeServices() {
            return List.of(services, new DatacentersService(context));
        }

        @Override
        public void writeMetrics(PrometheusText out) {
            metrics().writeMetrics(out);
            out.gauge("althing_service_subscriptions", "Clients that subscribe to a service at this member.")
                    .sample(services.subscribers().count());
            checks.writeMetrics(out);
        }

        @Override
        public void writeMetricsFor(Caller caller, PrometheusText out) {
            metrics().writeMetricsFor(caller, out);
        }

        private RegistryMetrics metrics() {
            return new RegistryMetrics(context.member(), context.access(RegistryModule.MACHINE));
        }

        @Override
        public void close() {
            services.close();
        }
    }
}
