package io.althing.protocol.nativeapi;

import io.althing.feature.config.service.ConfigAccess;
import io.althing.feature.config.service.ConfigTasks;
import io.althing.feature.config.service.nativeapi.ConfigsService;
import io.althing.feature.config.service.nativeapi.SpringCloudConfig;
import io.althing.feature.coordination.service.CountersService;
import io.althing.feature.coordination.service.LocksService;
import io.althing.feature.coordination.service.RateLimitsService;
import io.althing.feature.coordination.service.SessionsService;
import io.althing.feature.coordination.service.WorkerNumbersService;
import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.feature.messaging.service.nativeapi.MessagingService;
import io.althing.feature.registry.service.healthcheck.MemberChecks;
import io.althing.feature.registry.service.nativeapi.DatacentersService;
import io.althing.feature.registry.service.nativeapi.ServicesService;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.datacenter.Datacenter;
import io.althing.feature.registry.state.datacenter.DatacentersView;
import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.feature.transactions.service.nativeapi.TransactionsService;
import io.althing.feature.zookeeper.service.DueZnodes;
import io.althing.feature.zookeeper.service.ZnodesService;
import io.althing.node.Member;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.ActivitySource;
import io.althing.platform.activity.RevisionTimes;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.grpc.JsonRoute;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.waiting.CallbackExecutor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/// The native gRPC API over one member: sessions, locks, counters, worker numbers, rate limits,
/// members, activity, audit log, ZooKeeper's tree, service registry, configuration, transactions,
/// messages.
public final class NativeProtocol implements Protocol, ActivitySource {
    private static final double MILLIS_PER_SECOND = 1e3;
    private static final double MICROS_PER_SECOND = 1e6;

    private final ProtocolContext context;
    private final MemberChecks memberChecks;
    private final ConfigTasks configTasks;
    private final DueZnodes dueZnodes;
    private final RevisionTimes times = new RevisionTimes();
    private final ScheduledFuture<?> sampling;
    private final ActivityService activity;
    private final ServicesService services;
    private final ConfigAccess configAccess;
    private final ConfigsService configs;
    private final TransactionsService transactions;
    private final MessagingService messaging;
    private final long startedMillis = System.currentTimeMillis();

    NativeProtocol(ProtocolContext context, NativeOptions options) {
        this.context = context;
        this.memberChecks = new MemberChecks(context, options.healthCheckNetworks());
        this.dueZnodes = new DueZnodes(context, options.znodeCleanupInterval());
        this.configTasks = new ConfigTasks(context, context.member().clusterClock());
        Member member = context.member();
        context.waitingCalls().register("claim", member.metrics().claimWaits);
        context.waitingCalls().register("condition", member.metrics().conditionWaits);
        this.sampling = context.timers()
                .scheduleAtFixedRate(
                        () -> times.record(member.store().revision(), System.currentTimeMillis()),
                        0,
                        1,
                        TimeUnit.SECONDS);
        this.services = new ServicesService(context, this::ageMillis);
        this.configAccess = new ConfigAccess(context, InstantSource.system(), "native");
        this.configs = new ConfigsService(context, configAccess, InstantSource.system());
        this.transactions =
                new TransactionsService(context, options.participantNetworks(), options.transactionRetention());
        this.messaging = new MessagingService(context);
        this.activity = new ActivityService(member, context.slowRequests(), context.hotKeys(), services.subscribers());
    }

    /// Returns how old a revision is at least.
    private long ageMillis(long revision) {
        long now = System.currentTimeMillis();
        long seen = times.firstSeenMillis(revision, now);
        return Math.max(0, now - (seen == 0 ? startedMillis : seen));
    }

    @Override
    public String activityJson() {
        return activity.json();
    }

    @Override
    public List<ServerServiceDefinition> services() {
        Member member = context.member();
        LeaderHintInterceptor leaderHint = new LeaderHintInterceptor(member);
        List<ServerServiceDefinition> all = new ArrayList<>(List.of(
                new SessionsService(member, times).bindService(),
                new LocksService(member, times, CallbackExecutor.on(context.watchExecutor()), context.waitingCalls())
                        .bindService(),
                new CountersService(member, times, context.waitingCalls()).bindService(),
                new WorkerNumbersService(member).bindService(),
                new RateLimitsService(member, InstantSource.system()).bindService(),
                new AuditService(member, context.backgroundExecutor()).bindService(),
                new ZnodesService(member, InstantSource.system(), context.backgroundExecutor()).bindService(),
                services.bindService(),
                configs.bindService(),
                transactions.bindService(),
                messaging.bindService(),
                new DatacentersService(context).bindService(),
                activity.bindService()));
        all.replaceAll(service -> ServerInterceptors.intercept(service, leaderHint));
        all.add(new MembersService(member, context.timers(), InstantSource.system()).bindService());
        return context.intercept(all, new NativeMethodPolicy());
    }

    @Override
    public List<JsonRoute> jsonRoutes() {
        return NativeRoutes.all();
    }

    @Override
    public List<HttpRoute> httpRoutes() {
        return List.of(new SpringCloudConfig(context, configAccess).route());
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        writeCoordinationMetrics(out);
        var totals = new RegistryView(context.member().store().keys(RegistryModule.NUMBER)).totals();
        out.gauge("althing_registry_entries", "Entries of the service registry, by kind.")
                .sample(totals.services(), "kind", "service")
                .sample(totals.instances(), "kind", "instance")
                .sample(totals.nodes(), "kind", "node")
                .sample(totals.checks(), "kind", "check");
        writeMetrics(out, new DatacentersView(context.member().store()).nearestFirst());
        out.gauge("althing_service_subscriptions", "Clients that subscribe to a service at this member.")
                .sample(services.subscribers().count());
        out.gauge("althing_config_watches", "Clients that watch configuration over the native API at this member.")
                .sample(configs.watchCount());
        memberChecks.writeMetrics(out);
        configTasks.writeMetrics(out);
        transactions.writeMetrics(out);
        messaging.writeMetrics(out);
    }

    private void writeCoordinationMetrics(PrometheusText out) {
        var totals = new CoordinationQueries(context.member().store().keys(CoordinationModule.NUMBER)).totals();
        out.gauge("althing_sessions", "Current sessions.").sample(totals.sessions());
        out.gauge("althing_claimants", "Claimants, counted once for each resource that they hold or wait for.")
                .sample(totals.holds(), "state", "holding")
                .sample(totals.waiting(), "state", "waiting");
        out.gauge("althing_counters", "Current counters.").sample(totals.counters());
        out.gauge("althing_worker_numbers", "Worker numbers that were ever taken.")
                .sample(totals.workers());
    }

    private void writeMetrics(PrometheusText out, List<Datacenter> datacenters) {
        long now = System.currentTimeMillis();
        out.gauge(
                "althing_datacenter_age_seconds",
                "Time since the copy of another data centre's services was last known to equal its source.");
        datacenters.forEach(each -> out.sample(each.ageMillis(now) / MILLIS_PER_SECOND, "datacenter", each.name()));
        out.gauge("althing_datacenter_round_trip_seconds", "Time that a request to another data centre takes.");
        datacenters.forEach(each -> out.sample(each.roundTripMicros() / MICROS_PER_SECOND, "datacenter", each.name()));
        out.gauge("althing_datacenter_instances", "Service instances in the copy of another data centre.");
        datacenters.forEach(each -> out.sample(
                RegistryLocation.copyOf(each.name())
                        .view(context.member().store())
                        .totals()
                        .instances(),
                "datacenter",
                each.name()));
    }

    @Override
    public void drain() {
        services.drain();
        configs.drain();
        transactions.drain();
        messaging.drain();
    }

    @Override
    public void close() {
        memberChecks.close();
        configTasks.close();
        dueZnodes.close();
        services.close();
        configs.close();
        configAccess.close();
        transactions.close();
        messaging.close();
        sampling.cancel(false);
    }
}
