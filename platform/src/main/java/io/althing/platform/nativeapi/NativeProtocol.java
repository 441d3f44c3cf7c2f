package io.althing.platform.nativeapi;

import io.althing.api.v1.MembersGrpc;
import io.althing.node.Member;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.ActivitySource;
import io.althing.platform.activity.ProtocolRates;
import io.althing.platform.activity.view.ClusterViews;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.address.Addresses;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.Features;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.gateway.JsonGateway;
import io.althing.platform.grpc.ErrorInterceptor;
import io.althing.platform.grpc.JsonRoute;
import io.althing.platform.history.ChangesService;
import io.althing.platform.history.LeaderRecorder;
import io.althing.platform.lock.HeldLocksService;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.search.SearchService;
import io.althing.store.auth.Caller;
import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// The native API at one member: the services of all features, and those of the cluster itself.
final class NativeProtocol implements Protocol, ActivitySource {
    private final ProtocolContext context;
    private final List<RunningFeature> features;
    private final ActivityService activity;
    private final List<ServerServiceDefinition> definitions;
    private final NativeMethods methods;
    private final List<HttpRoute> signInRoutes;

    /// Combines the services of the features with those of the cluster itself.
    ///
    /// @throws IllegalArgumentException if a feature's service cannot be served, for example
    ///     because a method declares no permission
    NativeProtocol(ProtocolContext context, List<RunningFeature> features, List<HttpRoute> signInRoutes) {
        this.signInRoutes = signInRoutes;
        this.context = context;
        this.features = features;
        Member member = context.member();
        List<FeatureUse> uses = Features.installed().stream().map(Feature::use).toList();
        this.activity =
                new ActivityService(context, context.shared(ClusterViews.class, _ -> new ClusterViews(context, uses)));
        List<BindableService> all = new ArrayList<>(List.of(
                new MembersService(member, context.timers(), InstantSource.system()),
                activity,
                new LimitsService(member),
                new LoginsService(context),
                new RolesService(member),
                new TeamsService(member, context.userMeters(), features, context.blockingExecutor()),
                new StandbysService(member),
                new ChangesService(
                        context,
                        Features.installed().stream()
                                .flatMap(feature -> feature.changeSources(context).stream())
                                .toList(),
                        Features.installed().stream().map(Feature::teamNames).toList()),
                new HeldLocksService(
                        context,
                        Features.installed().stream()
                                .flatMap(feature -> feature.lockSources(context).stream())
                                .toList()),
                new SearchService(
                        member,
                        Features.installed().stream()
                                .flatMap(feature -> feature.nameSources().stream())
                                .toList(),
                        context.threads("search")),
                new AuditService(member, context.threads("audit"))));
        features.forEach(feature -> all.addAll(feature.nativeServices()));
        this.definitions = all.stream().map(BindableService::bindService).toList();
        this.methods = new NativeMethods(definitions, uses);
        Background.scheduleWithFixedDelay(context.timers(), new LeaderRecorder(member), 1, 1, TimeUnit.SECONDS);
        Background.scheduleWithFixedDelay(context.timers(), new TeamNarrowing(member), 1, 1, TimeUnit.SECONDS);
    }

    @Override
    public String activityJson() {
        return activity.json();
    }

    /// Returns all native services. All except `Members` add the leader's URLs to their responses.
    @Override
    public List<ServerServiceDefinition> services() {
        var leaderHint = new LeaderHintInterceptor(context.member(), Addresses.of(context));

        List<ServerServiceDefinition> intercepted = definitions.stream()
                .map(each -> each.getServiceDescriptor().getName().equals(MembersGrpc.SERVICE_NAME)
                        ? each
                        : ServerInterceptors.intercept(each, new ErrorInterceptor(), leaderHint))
                .toList();
        return context.intercept("native", intercepted, methods);
    }

    @Override
    public Map<String, RouteAccess> requestAccess() {
        return methods.access();
    }

    @Override
    public List<JsonRoute> jsonRoutes() {
        return methods.routes();
    }

    @Override
    public List<HttpRoute> httpRoutes() {
        var document = new OpenApiPage(methods.byPath(), context.backgroundExecutor());
        return Stream.concat(
                        Stream.concat(
                                Stream.of(HttpRoute.ofPublic("GET", JsonGateway.OPENAPI_PATH, document::respond)),
                                signInRoutes.stream()),
                        features.stream().flatMap(feature -> feature.httpRoutes().stream()))
                .toList();
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        context.controllers().writeMetrics(out);
        Map<String, ProtocolRates> rates = context.activity().rates();
        out.counter("althing_protocol_reads_total", "Requests that read or begin to follow a name, by protocol.");
        rates.forEach((protocol, each) -> out.sample(each.reads(), "protocol", protocol));
        out.counter("althing_protocol_writes_total", "Requests that write or acquire a name, by protocol.");
        rates.forEach((protocol, each) -> out.sample(each.writes(), "protocol", protocol));
        features.forEach(feature -> feature.writeMetrics(out));
    }

    @Override
    public void writeMetricsFor(Caller caller, PrometheusText out) {
        features.forEach(feature -> feature.writeMetricsFor(caller, out));
    }

    @Override
    public void drain() {
        features.forEach(RunningFeature::drain);
    }

    @Override
    public void close() {
        context.controllers().close();
        features.reversed().forEach(RunningFeature::close);
    }
}
