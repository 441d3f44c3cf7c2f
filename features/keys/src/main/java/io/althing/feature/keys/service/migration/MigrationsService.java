package io.althing.feature.keys.service.migration;

import static io.althing.platform.authentication.AuthenticationInterceptor.currentCaller;
import static io.althing.platform.authentication.AuthenticationInterceptor.respondToCaller;
import static io.althing.platform.grpc.UnaryResponses.respond;

import com.google.protobuf.InvalidProtocolBufferException;
import io.althing.api.v1.BeginMigrationRequest;
import io.althing.api.v1.ClaimMigrationRequest;
import io.althing.api.v1.FinishMigrationRequest;
import io.althing.api.v1.ListMigrationsRequest;
import io.althing.api.v1.ListMigrationsResponse;
import io.althing.api.v1.Migration;
import io.althing.api.v1.MigrationChangesRequest;
import io.althing.api.v1.MigrationChangesResponse;
import io.althing.api.v1.MigrationDifferences;
import io.althing.api.v1.MigrationItem;
import io.althing.api.v1.MigrationProgress;
import io.althing.api.v1.MigrationsGrpc;
import io.althing.api.v1.MoveMigrationRequest;
import io.althing.api.v1.ReadMigrationItemsRequest;
import io.althing.api.v1.ReadMigrationItemsResponse;
import io.althing.api.v1.RecordMigrationComparisonRequest;
import io.althing.api.v1.ReportMigrationRequest;
import io.althing.api.v1.WriteMigrationItemsRequest;
import io.althing.api.v1.WriteMigrationItemsResponse;
import io.althing.feature.keys.state.migration.MigrationModule;
import io.althing.feature.keys.state.migration.MigrationMove;
import io.althing.feature.keys.state.migration.MigrationOperation;
import io.althing.feature.keys.state.migration.MigrationPhase;
import io.althing.feature.keys.state.migration.MigrationRecord;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.error.Outcomes;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.feature.Features;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.migration.MigrationItems;
import io.althing.platform.migration.MigrationScope;
import io.althing.platform.migration.MigrationTarget;
import io.althing.platform.read.OwnState;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.platform.state.Refusal;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.module.KeyspaceView;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Implements the gRPC service `althing.v1.Migrations`.
public final class MigrationsService extends MigrationsGrpc.MigrationsImplBase {
    private final Reads reads;
    private final Member member;
    private final Map<String, MigrationTarget> targets = new TreeMap<>();

    /// Reads the records of the migrations linearizably, if the current caller is root.
    public interface Reads {
        <T> CompletableFuture<T> read(Function<KeyspaceView, T> read);
    }

    public MigrationsService(ProtocolContext context) {
        this(context.member(), new Reads() {
            private final StateAccess<MigrationOperation> state = context.access(MigrationModule.MACHINE);

            @Override
            public <T> CompletableFuture<T> read(Function<KeyspaceView, T> read) {
                return state.read(currentCaller(), ReadPermission.ROOT, read);
            }
        });
    }

    /// Creates the service without a server around it, as the simulator needs it.
    public MigrationsService(Member member, Reads reads) {
        this.reads = reads;
        this.member = member;
        Features.installed().stream()
                .flatMap(feature -> feature.migrationTargets().stream())
                .forEach(target -> targets.put(target.kind(), target));
    }

    private MigrationTarget target(String kind) {
        if (targets.get(kind) instanceof MigrationTarget target) {
            return target;
        }
        throw new IllegalArgumentException("the kind of a migration must be one of " + targets.keySet());
    }

    private <T> CompletableFuture<T> read(Function<KeyspaceView, T> read) {
        return reads.read(read);
    }

    private CompletableFuture<Migration> change(Caller caller, MigrationOperation operation) {
        return ModuleRequests.send(member, MigrationModule.MACHINE.command(caller, operation))
                .thenApply(changed -> message(operation.name(), ((MigrationModule.Changed) changed).migration())
                        .build());
    }

    private Migration.Builder message(String name, MigrationRecord stored) {
        long nowMillis = member.store().time().millis();
        var message = Migration.newBuilder()
                .setName(name)
                .setKind(stored.subject().kind())
                .setPrefix(stored.subject().prefix())
                .setSource(stored.owner().source())
                .setPhase(Migration.Phase.valueOf(stored.state().phase().name()))
                .setFence(stored.owner().fence())
                .setFollower(stored.owner().follower())
                .setMove(Migration.Move.valueOf(stored.request().at(nowMillis).name()))
                .setIdleMillis(stored.request().idleMillis())
                .setSwitches(stored.state().switches());
        try {
            message.setProgress(
                    MigrationProgress.parseFrom(stored.state().progress().array()));
            return stored.differences().isEmpty()
                    ? message
                    : message.setDifferences(
                            MigrationDifferences.parseFrom(stored.differences().array()));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the progress of the migration " + name + " is damaged", e);
        }
    }

    @Override
    public void list(ListMigrationsRequest request, StreamObserver<ListMigrationsResponse> call) {
        respond(
                call,
                () -> read(keys -> {
                    var response = ListMigrationsResponse.newBuilder();
                    MigrationModule.MIGRATIONS
                            .all()
                            .scan(keys)
                            .forEach(row -> response.addMigrations(
                                    withSilence(row.key(), row.value()).setStandIns(standIns(row.value()))));
                    return response.build();
                }));
    }

    private Migration.Builder withSilence(String name, MigrationRecord stored) {
        return message(name, stored)
                .setSilenceMillis(Math.max(
                        0, member.clusterClock().millis() - stored.state().reportMillis()));
    }

    /// Writes the metrics of all migrations, as far as this member has applied their reports.
    public void writeMetrics(PrometheusText out) {
        List<Migration> all = new ArrayList<>();
        OwnState.read(member, MigrationModule.MACHINE.number(), keys -> {
            MigrationModule.MIGRATIONS
                    .all()
                    .scan(keys)
                    .forEach(row -> all.add(withSilence(row.key(), row.value()).build()));
            return all;
        });
        MigrationMetrics.write(all, out);
    }

    private int standIns(MigrationRecord stored) {
        return target(stored.subject().kind()).standIns(member.store(), stored.lease());
    }

    @Override
    public void begin(BeginMigrationRequest request, StreamObserver<Migration> call) {
        respondToCaller(
                call,
                caller -> read(_ -> subject(request))
                        .thenCompose(subject -> change(
                                caller,
                                new MigrationOperation.BeginMigration(
                                        request.getName(), subject, request.getSource()))));
    }

    private MigrationRecord.Subject subject(BeginMigrationRequest request) {
        MigrationTarget target = target(request.getKind());
        List<MigrationRecord.Names> names = target.names(member.store(), request.getPrefix()).stream()
                .map(range -> new MigrationRecord.Names(range.from(), range.to()))
                .toList();
        return new MigrationRecord.Subject(target.kind(), request.getPrefix(), target.keyspace(), names);
    }

    @Override
    public void claim(ClaimMigrationRequest request, StreamObserver<Migration> call) {
        respond(
                call,
                () -> change(
                        currentCaller(),
                        new MigrationOperation.ClaimMigration(
                                request.getName(), request.getFollower(), request.getTakeover(), request.getSource())));
    }

    @Override
    public void report(ReportMigrationRequest request, StreamObserver<Migration> call) {
        Caller caller = currentCaller();
        // Only a restore changes the mark behind the follower's back, and no request outlives a restore.
        respond(
                call,
                () -> read(keys -> checkedReport(request, MigrationModule.existing(keys, request.getName())))
                        .thenCompose(report -> change(caller, report)));
    }

    private MigrationOperation checkedReport(ReportMigrationRequest request, MigrationRecord stored) {
        String mark = message(request.getName(), stored).getProgress().getMark();
        if (request.hasExpectedMark() && !request.getExpectedMark().equals(mark)) {
            throw Refusal.Kind.ABORTED.because("the migration has another mark: claim it again");
        }
        return new MigrationOperation.ReportMigration(
                request.getName(),
                request.getFence(),
                MigrationPhase.valueOf(request.getPhase().name()),
                Bytes.wrap(request.getProgress().toByteArray()),
                request.getRefusal());
    }

    @Override
    public void move(MoveMigrationRequest request, StreamObserver<Migration> call) {
        respond(
                call,
                () -> change(
                        currentCaller(),
                        new MigrationOperation.MoveMigration(
                                request.getName(),
                                MigrationMove.valueOf(request.getMove().name()),
                                request.getTimeoutMillis(),
                                request.getIdleMillis())));
    }

    @Override
    public void recordComparison(RecordMigrationComparisonRequest request, StreamObserver<Migration> call) {
        respond(
                call,
                () -> change(
                        currentCaller(),
                        new MigrationOperation.RecordMigrationComparison(
                                request.getName(),
                                Bytes.wrap(request.getDifferences().toByteArray()))));
    }

    @Override
    public void finish(FinishMigrationRequest request, StreamObserver<Migration> call) {
        Caller caller = currentCaller();
        // Once all names are confirmed, the number of stand-ins only falls. So it can be checked before the operation.
        respond(
                call,
                () -> read(keys -> standInsAtFinish(MigrationModule.existing(keys, request.getName()), request))
                        .thenCompose(count -> {
                            if (count > 0 && !request.getForced()) {
                                throw Refusal.Kind.FAILED_PRECONDITION.because(
                                        "sessions in the source still hold " + count
                                                + " locks or other items: stop their clients and keep the follower"
                                                + " running, or give --force");
                            }
                            return change(
                                    caller,
                                    new MigrationOperation.FinishMigration(request.getName(), request.getForced()));
                        }));
    }

    private int standInsAtFinish(MigrationRecord stored, FinishMigrationRequest request) {
        // The operation checks this too. But a switch between this read and the operation would skip the other checks.
        if (stored.state().phase() != MigrationPhase.SWITCHED && !request.getForced()) {
            throw Refusal.Kind.FAILED_PRECONDITION.because(MigrationModule.NOT_SWITCHED);
        }
        if (message(request.getName(), stored).getProgress().getUnconfirmed() && !request.getForced()) {
            throw Refusal.Kind.FAILED_PRECONDITION.because("the follower has not yet confirmed that the cluster has the"
                    + " source's last changes: keep it running, or give --force and risk their loss");
        }
        return standIns(stored);
    }

    private MigrationItems items(KeyspaceView keys, String name) {
        MigrationRecord stored = MigrationModule.existing(keys, name);
        return new MigrationItems(
                member.store(),
                target(stored.subject().kind()),
                new MigrationScope(stored.subject().prefix(), stored.lease()));
    }

    @Override
    public void read(ReadMigrationItemsRequest request, StreamObserver<ReadMigrationItemsResponse> call) {
        respond(
                call,
                () -> read(keys -> {
                    MigrationItems items = request.getName().isEmpty()
                            ? new MigrationItems(
                                    member.store(),
                                    target(request.getKind()),
                                    new MigrationScope(request.getPrefix(), 0))
                            : items(keys, request.getName());

                    return request.getNamesCount() > 0
                            ? items.read(request.getNamesList())
                            : items.scan(request.getPage());
                }));
    }

    @Override
    public void changes(MigrationChangesRequest request, StreamObserver<MigrationChangesResponse> call) {
        respond(
                call,
                () -> read(keys -> items(keys, request.getName()).changes(Math.max(0, request.getAfterRevision()))));
    }

    @Override
    public void write(WriteMigrationItemsRequest request, StreamObserver<WriteMigrationItemsResponse> call) {
        respondToCaller(
                call,
                caller -> read(keys -> plan(items(keys, request.getName()), request))
                        .thenCompose(plan -> send(plan.batch().onBehalfOf(caller))
                                .thenCompose(result -> {
                                    var response = response(plan.target(), result);
                                    if (request.getCompactRevision() <= 0
                                            || plan.target().keyspace() != KeyspaceId.CLIENTS) {
                                        return CompletableFuture.completedFuture(response);
                                    }
                                    // This fails only if the history is compacted further already.
                                    return send(new Command.Compact(
                                                            Math.min(request.getCompactRevision(), result.revision()))
                                                    .onBehalfOf(caller))
                                            .thenApply(_ -> response);
                                })));
    }

    private record Plan(MigrationTarget target, Command batch) {}

    private static Plan plan(MigrationItems items, WriteMigrationItemsRequest request) {
        if (request.getItemsCount() > MigrationItems.ITEMS_MAX
                || request.getItemsList().stream()
                                .map(MigrationItem::getName)
                                .distinct()
                                .count()
                        < request.getItemsCount()) {
            throw new IllegalArgumentException("a write has at most 1000 items, with different names");
        }
        MigrationTarget target = items.target();
        if (request.getLast() || request.getLate()) {
            throw new IllegalArgumentException(
                    "this follower is of Althing 1.0: restart it with this member's version");
        }
        Command admit = MigrationModule.MACHINE.command(admission(items, request));
        boolean hasItems = request.getReserve() == 0 && request.getCompactRevision() == 0;
        return new Plan(
                target,
                new Command.Batch(hasItems ? List.of(admit, target.write(items.scope(), request)) : List.of(admit)));
    }

    private static MigrationOperation admission(MigrationItems items, WriteMigrationItemsRequest request) {
        String name = request.getName();
        long revision = items.target().numberOffset(items.store()) == null ? request.getSourceNumber() : 0;
        if (request.getReserve() != 0) {
            return new MigrationOperation.ReserveRevisions(name, request.getFence(), revision, request.getReserve());
        }
        boolean isAllowedLater = request.getRelease() || request.getCompactRevision() != 0;
        List<MigrationOperation.KeyVersion> versions = request.getItemsList().stream()
                .filter(item -> item.getVersion() != 0 && !item.getAbsent())
                .map(item -> new MigrationOperation.KeyVersion(
                        Bytes.wrap(item.getName().toByteArray()), item.getVersion()))
                .toList();
        return isAllowedLater || versions.isEmpty()
                ? new MigrationOperation.AdmitCopy(name, request.getFence(), revision, isAllowedLater)
                : new MigrationOperation.AdmitVersionedCopy(name, request.getFence(), revision, versions);
    }

    private CompletableFuture<CommandResult> send(Command command) {
        return Outcomes.of(done -> member.write(command, done));
    }

    private static WriteMigrationItemsResponse response(MigrationTarget target, CommandResult result) {
        CommandResult last = result instanceof CommandResult.Batch batch
                ? batch.commandResults().getLast()
                : result;
        if (last instanceof CommandResult.Failed failed) {
            throw RequestErrors.of(failed.failure());
        }
        if (last instanceof CommandResult.ModuleResult module) {
            ModuleRequests.accepted(module.response());
        }
        return WriteMigrationItemsResponse.newBuilder()
                .setRevision(result.revision())
                .addAllDeferred(target.deferred(last))
                .build();
    }
}
