package io.althing.feature.coordination;

import io.althing.feature.coordination.service.CoordinationUse;
import io.althing.feature.coordination.service.CountersService;
import io.althing.feature.coordination.service.LocksService;
import io.althing.feature.coordination.service.NativeLocks;
import io.althing.feature.coordination.service.RateLimitsService;
import io.althing.feature.coordination.service.SessionsService;
import io.althing.feature.coordination.service.WorkerNumbersService;
import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.feature.coordination.state.CoordinationRestore;
import io.althing.feature.coordination.state.CoordinationTables;
import io.althing.feature.coordination.state.ResourceType;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.lock.LockSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.permission.FeatureNames;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.search.NameSource;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.state.Row;
import io.althing.platform.state.TeamRestore;
import io.althing.platform.team.TeamNames;
import io.althing.platform.team.TeamRows;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModule;
import io.grpc.BindableService;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/// The feature that provides sessions, locks, semaphores, elections, barriers, counters, worker
/// numbers and rate limits.
public final class CoordinationFeature implements Feature {
    @Override
    public String name() {
        return "coordination";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(CoordinationModule.MACHINE);
    }

    @Override
    public List<NameSource> nameSources() {
        return Stream.concat(
                        Stream.of(ResourceType.values())
                                .map(type -> source(
                                        type.name().toLowerCase(Locale.ROOT),
                                        (keys, prefix) -> CoordinationTables.RESOURCES
                                                .startingWith(type, prefix)
                                                .scan(keys)
                                                .map(row -> row.key().name()))),
                        Stream.of(source(
                                "counter",
                                (keys, prefix) -> CoordinationTables.COUNTERS
                                        .startingWith(prefix)
                                        .scan(keys)
                                        .map(Row::key))))
                .toList();
    }

    private static NameSource source(String kind, BiFunction<KeyspaceView, Bytes, Stream<Bytes>> names) {
        return new NameSource(
                kind,
                (scope, prefix) -> names.apply(scope.keys(CoordinationModule.NUMBER), Bytes.utf8(prefix)),
                (scope, name) -> scope.may(ReadPermission.of(PermissionSpace.COORDINATION, name)));
    }

    @Override
    public List<LockSource> lockSources(ProtocolContext context) {
        return Stream.of(ResourceType.values())
                .<LockSource>map(NativeLocks::new)
                .toList();
    }

    @Override
    public List<FeatureNames> permissionNames() {
        return List.of(FeatureNames.of(PermissionSpace.COORDINATION_FEATURE));
    }

    @Override
    public FeatureUse use() {
        return new CoordinationUse();
    }

    @Override
    public TeamNames teamNames() {
        return TeamNames.of(
                        "Locks, semaphores, elections, barriers, counters, rates and pools of ids under " + "{team}/.")
                .own("{team}/*");
    }

    @Override
    public TeamRestore teamRestore(StateMachineModule machine) {
        return CoordinationRestore.RULES;
    }

    @Override
    public TeamRows teamRows(StateMachineModule machine) {
        return TeamRows.of()
                .named("{id}", "open barriers", "counters")
                .named("{name}", "resources")
                .named("{pool}", "workers")
                .transientRows(
                        "holds",
                        "session holds",
                        "queues",
                        "waits",
                        "cancelled",
                        "past cancellations",
                        "timers",
                        "sessions",
                        "forced releases",
                        "past changes",
                        "rates")
                .shared("removed workers", "sweeps");
    }

    @Override
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) {
        Member member = context.member();
        context.waitingCalls().register("claim", member.metrics().claimWaits);
        context.waitingCalls().register("condition", member.metrics().conditionWaits);
        return new Running(context);
    }

    private record Running(ProtocolContext context) implements RunningFeature {
        @Override
        public List<BindableService> nativeServices() {
            return List.of(
                    AuthenticationInterceptor.withClientAddress(new SessionsService(context)),
                    new LocksService(context),
                    new CountersService(context),
                    new WorkerNumbersService(context),
                    new RateLimitsService(context));
        }

        @Override
        public void writeMetrics(PrometheusText out) {
            var totals =
                    context.access(CoordinationModule.MACHINE).readNow(keys -> new CoordinationQueries(keys).totals());
            out.gauge("althing_sessions", "Current sessions.").sample(totals.sessions());
            out.gauge("althing_claimants", "Claimants, counted once for each resource that they hold or wait for.")
                    .sample(totals.holds(), "state", "holding")
                    .sample(totals.waiting(), "state", "waiting");
            out.gauge("althing_counters", "Current counters.").sample(totals.counters());
            out.gauge("althing_worker_numbers", "Worker numbers that were ever taken.")
                    .sample(totals.workers());
        }
    }
}
