package io.althing.platform.nativeapi;

import io.althing.node.Member;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.ActivitySource;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.feature.NativeService;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.grpc.JsonRoute;
import io.althing.platform.metrics.PrometheusText;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/// The native API at one member: the services of all features, and those of the cluster itself.
final class NativeProtocol implements Protocol, ActivitySource {
    private final ProtocolContext context;
    private final List<RunningFeature> features;
    private final ActivityService activity;
    private final NativeService members;
    private final List<NativeService> all = new ArrayList<>();

    NativeProtocol(ProtocolContext context, List<RunningFeature> features) {
        this.context = context;
        this.features = features;
        Member member = context.member();
        this.activity = new ActivityService(member, context.slowRequests(), context.hotKeys(), features);
        this.members = NativeService.of(new MembersService(member, context.timers(), InstantSource.system()))
                .withJson("MoveLeader")
                .withAllAudited();
        all.add(members);
        all.add(NativeService.of(activity).withJsonAt("activity", "Look"));
        all.add(NativeService.of(new AuditService(member, context.backgroundExecutor()))
                .withJson("List", "Export"));
        features.forEach(feature -> all.addAll(feature.nativeServices()));
    }

    @Override
    public String activityJson() {
        return activity.json();
    }

    /// The responses of all services but that for members name the leader.
    @Override
    public List<ServerServiceDefinition> services() {
        var leaderHint = new LeaderHintInterceptor(context.member());
        List<ServerServiceDefinition> definitions = all.stream()
                .map(NativeService::definition)
                .map(each -> each.equals(members.definition()) ? each : ServerInterceptors.intercept(each, leaderHint))
                .toList();
        return context.intercept(definitions, new NativeMethodPolicy(all));
    }

    @Override
    public List<JsonRoute> jsonRoutes() {
        return all.stream().flatMap(service -> service.routes().stream()).toList();
    }

    @Override
    public List<HttpRoute> httpRoutes() {
        return features.stream()
                .flatMap(feature -> feature.httpRoutes().stream())
                .toList();
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        context.controllers().writeMetrics(out);
        features.forEach(feature -> feature.writeMetrics(out));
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
