package io.althing.feature.transactions;

import io.althing.feature.transactions.service.CoordinatorSettings;
import io.althing.feature.transactions.service.HeldRows;
import io.althing.feature.transactions.service.ParticipantCaller;
import io.althing.feature.transactions.service.ParticipantCallers;
import io.althing.feature.transactions.service.TransactionAccess;
import io.althing.feature.transactions.service.TransactionCoordinator;
import io.althing.feature.transactions.service.TransactionsUse;
import io.althing.feature.transactions.service.UndoLogDeletion;
import io.althing.feature.transactions.service.nativeapi.TransactionsService;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionRestore;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.platform.ProtocolContext;
import io.althing.platform.TargetNetworks;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.lock.LockSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.permission.FeatureNames;
import io.althing.platform.search.NameSource;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.state.TeamRestore;
import io.althing.platform.team.TeamNames;
import io.althing.platform.team.TeamRows;
import io.althing.store.auth.Caller;
import io.althing.store.auth.Team;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModule;
import io.grpc.BindableService;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Registers the transaction log, the coordinator that calls participants, and the native API of
/// transactions with the server.
public final class TransactionsFeature implements Feature {
    private static final ProtocolSetting<TargetNetworks> PARTICIPANT_NETWORKS = new ProtocolSetting<>(
            "participant-networks",
            "",
            "networks in which members may call participants of transactions, such as 10.0.0.0/8; by default none",
            TargetNetworks::parse);

    private static final ProtocolSetting<Integer> PARTICIPANT_CALLS_PER_SECOND = ProtocolSetting.number(
            "participant-calls-per-second",
            CoordinatorSettings.DEFAULT.callsPerSecond(),
            1,
            Integer.MAX_VALUE,
            "calls that the leader makes to one participant of transactions in a second; further ones wait");

    private static final ProtocolSetting<Duration> TRANSACTION_RETENTION = ProtocolSetting.duration(
            "transaction-retention",
            "24h",
            Duration.ofMinutes(1),
            "time for which the id and the outcome of an ended transaction are kept");

    @Override
    public String name() {
        return "transactions";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(TransactionsModule.MACHINE);
    }

    @Override
    public List<NameSource> nameSources() {
        return List.of(new NameSource(
                "transaction",
                (scope, prefix) -> reader(scope).ids(prefix).map(Bytes::utf8),
                (scope, id) -> reader(scope).find(NameSource.text(id)) instanceof Transaction found
                        && scope.may(TransactionAccess.toRead(found)),
                (scope, team) -> idsOf(reader(scope), Team.accountOfName(team))));
    }

    private static Stream<Bytes> idsOf(TransactionReader reader, long account) {
        return reader.ids("").map(id -> reader.accountOf(id) == account ? Bytes.utf8(id) : NameSource.SKIPPED);
    }

    private static TransactionReader reader(NameSource.Scope scope) {
        return new TransactionReader(scope.keys(TransactionsModule.NUMBER));
    }

    @Override
    public List<ControllerSpec> controllers() {
        return List.of(TransactionCoordinator.CALLS, TransactionCoordinator.TIMERS, UndoLogDeletion.SPEC);
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(PARTICIPANT_NETWORKS, PARTICIPANT_CALLS_PER_SECOND, TRANSACTION_RETENTION);
    }

    @Override
    public List<LockSource> lockSources(ProtocolContext context) {
        return List.of(new HeldRows());
    }

    @Override
    public List<FeatureNames> permissionNames() {
        return List.of(FeatureNames.of(name(), "transaction/*", "transaction-worker/*", "transaction-resource/*"));
    }

    @Override
    public FeatureUse use() {
        return new TransactionsUse();
    }

    @Override
    public TeamNames teamNames() {
        return TeamNames.of(
                        "The application {team}, and applications, workers and resources that begin with " + "{team}-.")
                .own(
                        "transaction/{team}/*",
                        "transaction/{team}-*",
                        "transaction-worker/{team}-*",
                        "transaction-resource/{team}-*");
    }

    @Override
    public TeamRestore teamRestore(StateMachineModule machine) {
        return TransactionRestore.rules();
    }

    @Override
    public TeamRows teamRows(StateMachineModule machine) {
        return TeamRows.of()
                .named(
                        "transaction/{application}/",
                        "transactions",
                        "outcomes",
                        "barrier work",
                        "quick transactions",
                        "quick commits")
                .shared("quick commits reduced")
                .named(
                        (keys, row) -> permissionKey(keys, NameSource.text(TeamRows.expand("{transaction}", row))),
                        "branch numbers",
                        "branch specs",
                        "branches",
                        "results",
                        "barrier")
                .named((keys, row) -> permissionKey(keys, (String) row.value()), "row locks");
    }

    private static @Nullable Bytes permissionKey(KeyspaceView keys, String id) {
        return new TransactionReader(keys).find(id) instanceof Transaction found
                ? TransactionReader.permissionKey(found.application(), id)
                : null;
    }

    @Override
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) {
        context.provide(ParticipantCaller.class, ParticipantCallers.of(context));
        context.provide(
                CoordinatorSettings.class,
                new CoordinatorSettings(
                        settings.get(PARTICIPANT_CALLS_PER_SECOND), settings.get(TRANSACTION_RETENTION)));
        return new Running(new TransactionsService(context, settings.get(PARTICIPANT_NETWORKS)));
    }

    private record Running(TransactionsService transactions) implements RunningFeature {
        @Override
        public List<BindableService> nativeServices() {
            return List.of(transactions);
        }

        @Override
        public void writeMetrics(PrometheusText out) {
            transactions.writeMetrics(out);
        }

        @Override
        public void writeMetricsFor(Caller caller, PrometheusText out) {
            transactions.writeMetricsFor(caller, out);
        }

        @Override
        public void close() {
            transactions.close();
        }
    }
}
