package io.althing.feature.messaging;

import io.althing.feature.messaging.service.ConsumerUpkeep;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.service.MessagingUse;
import io.althing.feature.messaging.service.SenderChecks;
import io.althing.feature.messaging.service.nativeapi.MessagingMetrics;
import io.althing.feature.messaging.service.nativeapi.MessagingService;
import io.althing.feature.messaging.state.MessagingDirectory;
import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.MessagingRestore;
import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.controller.EarliestTimer;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.migration.InitialDataWriter;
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
import java.time.Duration;
import java.util.List;

/// Registers the state machine, the controllers and the native API of messaging with the server.
public final class MessagingFeature implements Feature {
    private static final ProtocolSetting<Duration> GROUP_RETENTION = ProtocolSetting.duration(
            "consumer-group-retention",
            GroupRetention.DEFAULT.idle().toHours() + "h",
            Duration.ZERO,
            "time after which an unused consumer group is removed, if a consumer has created it; 0 for never");

    /// How long a group that a consumer has created may be unused before it is removed.
    ///
    /// @param idle the time; zero to keep all groups
    public record GroupRetention(Duration idle) {
        /// One week, for which Kafka keeps the offsets of a group.
        public static final GroupRetention DEFAULT = new GroupRetention(Duration.ofDays(7));

        long idleMillis() {
            long millisMax = MessagingOperation.RemoveIdleGroups.IDLE_MILLIS_MAX;
            return idle.isZero() ? millisMax : Math.clamp(idle.toMillis(), 1, millisMax);
        }
    }

    @Override
    public String name() {
        return "messaging";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(MessagingModule.MACHINE);
    }

    @Override
    public List<InitialDataWriter> initialDataWriters() {
        return List.of(new InitialTopics());
    }

    @Override
    public List<NameSource> nameSources() {
        return List.of(
                NameSource.of(
                                "topic",
                                MessagingModule.NUMBER,
                                MessagingDirectory::topics,
                                MessagingNames::permissionOfTopic)
                        .withTeamAnywhere(),
                NameSource.of(
                        "group",
                        MessagingModule.NUMBER,
                        MessagingDirectory::groups,
                        MessagingNames::permissionOfGroup));
    }

    @Override
    public List<ControllerSpec> controllers() {
        return List.of(
                new ControllerSpec(
                        "due-messages", ControllerSpec.Placement.LEADER_PROPOSING, MessagingFeature::dueWork),
                ControllerSpec.atEveryMember("sender-checks", SenderChecks::new),
                ConsumerUpkeep.SPEC);
    }

    private static Controller dueWork(ControllerContext context) {
        long idleMillis = context.provided(GroupRetention.class).idleMillis();
        // Each delivery adds a timer, which must not wake this controller.
        var timers = new EarliestTimer(context, MessagingModule.MACHINE, MessagingTables.TIMERS);
        return ControllerSpec.whenDue(
                        "",
                        MessagingModule.MACHINE,
                        MessagingReader.changesOfDue(),
                        keys -> {
                            var reader = new MessagingReader(keys);
                            long dueMillis = Math.min(timers.dueMillis(keys), reader.nextDueMillis());
                            return Math.min(dueMillis, reader.nextIdleCheckMillis(idleMillis));
                        },
                        MessagingRequest.of(
                                new MessagingOperation.RunDue(), new MessagingOperation.RemoveIdleGroups(idleMillis)))
                .create()
                .apply(context);
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(GROUP_RETENTION);
    }

    @Override
    public List<FeatureNames> permissionNames() {
        return List.of(FeatureNames.of(name(), "topic/*", "topic-settings/*", "consumer-group/*"));
    }

    @Override
    public FeatureUse use() {
        return new MessagingUse();
    }

    @Override
    public TeamNames teamNames() {
        return TeamNames.of("Topics and consumer groups that begin with {team}% or {team}-.")
                .own(
                        "topic/{team}%*",
                        "topic/{team}-*",
                        "topic-settings/{team}%*",
                        "topic-settings/{team}-*",
                        "consumer-group/{team}%*",
                        "consumer-group/{team}-*",
                        "topic/%RETRY%{team}%*",
                        "topic/%RETRY%{team}-*",
                        "topic-settings/%RETRY%{team}%*",
                        "topic-settings/%RETRY%{team}-*");
    }

    @Override
    public TeamRestore teamRestore(StateMachineModule machine) {
        return MessagingRestore.RULES;
    }

    @Override
    public TeamRows teamRows(StateMachineModule machine) {
        return TeamRows.of()
                .named((_, row) -> MessagingRestore.permissionKey(TeamRows.expand("{id}", row)), "topics")
                .named(
                        (_, row) -> MessagingRestore.permissionKey(TeamRows.expand("{topic}", row)),
                        "queues",
                        "batches",
                        "key hashes",
                        "id hashes",
                        "scheduled",
                        "prepared")
                .named(
                        (_, row) -> TeamRows.expand(
                                TeamRows.expand("{group}", row).isEmpty() ? "topic/{topic}" : "consumer-group/{group}",
                                row),
                        "failures")
                .named("consumer-group/{id}", "groups", "broadcast bans", "group uses")
                .named(
                        "consumer-group/{group}",
                        "subscriptions",
                        "deliveries",
                        "retries",
                        "order keys",
                        "replays",
                        "blocked",
                        "seeks")
                .transientRows("waiters", "producers", "scheduled by", "receipts", "answered", "members", "queue locks")
                // The task of a timer refers to rows of the tables above.
                .shared("timers");
    }

    @Override
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) {
        context.provide(GroupRetention.class, new GroupRetention(settings.get(GROUP_RETENTION)));
        return new Running(new MessagingService(context), new MessagingMetrics(MessagingAccess.of(context)));
    }

    private record Running(MessagingService messaging, MessagingMetrics metrics) implements RunningFeature {
        @Override
        public List<BindableService> nativeServices() {
            return List.of(messaging);
        }

        @Override
        public void writeMetrics(PrometheusText out) {
            metrics.writeMetrics(out);
            messaging.writeMetrics(out);
        }

        @Override
        public void writeMetricsFor(Caller caller, PrometheusText out) {
            metrics.writeMetricsFor(caller, out);
        }

        @Override
        public void drain() {
            messaging.drain();
        }

        @Override
        public void close() {
            messaging.close();
        }
    }
}
