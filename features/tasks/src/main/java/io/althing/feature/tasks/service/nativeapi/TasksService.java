package io.althing.feature.tasks.service.nativeapi;

import static io.althing.platform.authentication.AuthenticationInterceptor.currentCaller;
import static io.althing.platform.grpc.UnaryResponses.respond;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ActorCreation;
import io.althing.api.v1.CloseTaskSessionRequest;
import io.althing.api.v1.CreateActorRequest;
import io.althing.api.v1.CreatePlacementGroupRequest;
import io.althing.api.v1.GetCreationRequest;
import io.althing.api.v1.ListTaskReportsRequest;
import io.althing.api.v1.ListTaskReportsResponse;
import io.althing.api.v1.OpenTaskSessionRequest;
import io.althing.api.v1.OpenTaskSessionResponse;
import io.althing.api.v1.RegisterTaskNodeRequest;
import io.althing.api.v1.RemovePlacementGroupRequest;
import io.althing.api.v1.StartActorRequest;
import io.althing.api.v1.StartJobRequest;
import io.althing.api.v1.StopActorRequest;
import io.althing.api.v1.TaskChange;
import io.althing.api.v1.TaskJob;
import io.althing.api.v1.TaskReport;
import io.althing.api.v1.TaskView;
import io.althing.api.v1.TasksGrpc;
import io.althing.api.v1.ViewTasksRequest;
import io.althing.feature.tasks.state.PoolIds;
import io.althing.feature.tasks.state.TaskModule;
import io.althing.feature.tasks.state.TaskOperation;
import io.althing.feature.tasks.state.TaskPools;
import io.althing.feature.tasks.state.TaskTables;
import io.althing.platform.ProtocolContext;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.RequestException;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.PageLimit;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.Observed;
import io.althing.platform.read.Observer;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.platform.read.Subscription;
import io.althing.store.auth.Caller;
import io.althing.store.auth.Team;
import io.althing.store.auth.TeamRules;
import io.grpc.stub.StreamObserver;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Implements the gRPC service `althing.v1.Tasks`, with which drivers and nodes change and watch
/// the control state of tasks and actors.
public final class TasksService extends TasksGrpc.TasksImplBase {
    private static final long WAIT_MILLIS_MAX = 30_000;
    private static final int SECRET_BYTES = 32;

    private final StateAccess<TaskOperation> state;
    private final ProcessReports reports;
    private final ScheduledExecutorService timers;

    public TasksService(ProtocolContext context, ProcessReports reports) {
        this.state = context.access(TaskModule.MACHINE);
        this.reports = reports;
        this.timers = context.timers();
    }

    /// Returns the pool that a request names. Without a name, a user of exactly one team gets the
    /// pool of that team, and all other users get the default pool.
    private String pool(String requested) {
        if (!requested.isEmpty()) {
            return TaskPools.parse(requested);
        }
        Caller caller = currentCaller();
        TeamRules rules = state.teams();
        return !rules.isUnrestricted(caller)
                        && caller.user() instanceof String user
                        && rules.onlyOfUser(user) instanceof Team team
                ? team.name()
                : TaskPools.DEFAULT;
    }

    private String newId(String what, String id, String requestedPool) {
        if (!state.teams().isRandomId(id)) {
            state.teams().checkNewId(currentCaller(), what, id, pool(requestedPool));
        }
        return id;
    }

    private static ReadPermission toSee(String pool) {
        return ReadPermission.of(TaskPools.permissionKey(pool));
    }

    private static ReadPermission toRun(String pool) {
        return ReadPermission.toWrite(TaskPools.permissionKey(pool));
    }

    private void change(StreamObserver<TaskChange> call, Supplier<TaskOperation> operation) {
        respond(
                call,
                () -> state.write(currentCaller(), operation.get(), TaskModule.Accepted.class)
                        .thenApply(_ -> TaskChange.getDefaultInstance()));
    }

    @Override
    public void open(OpenTaskSessionRequest request, StreamObserver<OpenTaskSessionResponse> call) {
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        respond(call, () -> {
            String pool = pool(request.getPool());
            var open = new TaskOperation.Open(
                    request.getSession(), request.getTtlMillis(), HexFormat.of().formatHex(secret), pool);
            return state.write(currentCaller(), open, TaskModule.Opened.class)
                    .thenApply(opened -> OpenTaskSessionResponse.newBuilder()
                            .setSecret(opened.secret())
                            .setPool(TaskPools.nameOf(pool))
                            .build());
        });
    }

    @Override
    public void startJob(StartJobRequest request, StreamObserver<TaskJob> call) {
        var program = new TaskTables.Program(
                request.getNamespace(), request.getCodePathList(), new TreeMap<>(request.getSettingsMap()));
        respond(
                call,
                () -> state.write(
                                currentCaller(),
                                new TaskOperation.StartJob(request.getSession(), program, pool(request.getPool())),
                                TaskModule.JobStarted.class)
                        .thenApply(started -> TaskMessages.job(started.id(), started.job())));
    }

    @Override
    public void close(CloseTaskSessionRequest request, StreamObserver<TaskChange> call) {
        change(call, () -> new TaskOperation.Close(request.getSession(), pool(request.getPool())));
    }

    @Override
    public void registerNode(RegisterTaskNodeRequest request, StreamObserver<TaskChange> call) {
        change(
                call,
                () -> new TaskOperation.RegisterNode(
                        request.getSession(),
                        newId("node", request.getNode().getId(), request.getPool()),
                        TaskMessages.offer(request.getNode()),
                        pool(request.getPool())));
    }

    @Override
    public void createActor(CreateActorRequest request, StreamObserver<TaskChange> call) {
        var definition = request.getDefinition();
        change(
                call,
                () -> new TaskOperation.CreateActor(
                        newId("actor", definition.getId(), definition.getPool()),
                        TaskMessages.spec(definition, pool(definition.getPool())),
                        ByteStrings.toBytes(request.getCreation())));
    }

    @Override
    public void startActor(StartActorRequest request, StreamObserver<TaskChange> call) {
        change(
                call,
                () -> new TaskOperation.StartActor(
                        request.getActor(), request.getIncarnation(), request.getAddress(), pool(request.getPool())));
    }

    @Override
    public void stopActor(StopActorRequest request, StreamObserver<TaskChange> call) {
        change(
                call,
                () -> new TaskOperation.StopActor(
                        request.getActor(),
                        request.getIncarnation(),
                        request.getRestart(),
                        request.getReason(),
                        pool(request.getPool())));
    }

    @Override
    public void createGroup(CreatePlacementGroupRequest request, StreamObserver<TaskChange> call) {
        var definition = request.getDefinition();
        change(
                call,
                () -> new TaskOperation.CreateGroup(
                        newId("placement group", definition.getId(), definition.getPool()),
                        TaskMessages.spec(definition, pool(definition.getPool()))));
    }

    @Override
    public void removeGroup(RemovePlacementGroupRequest request, StreamObserver<TaskChange> call) {
        change(call, () -> new TaskOperation.RemoveGroup(request.getGroup(), pool(request.getPool())));
    }

    @Override
    public void getCreation(GetCreationRequest request, StreamObserver<ActorCreation> call) {
        respond(call, () -> {
            String pool = pool(request.getPool());
            return state.read(currentCaller(), toRun(pool), keys -> {
                var response = ActorCreation.newBuilder();
                String id = PoolIds.ofActor(keys, request.getActor(), pool);
                if (TaskTables.ACTORS.get(keys, id) instanceof TaskTables.Actor actor
                        && actor.spec().pool().equals(pool)
                        && TaskTables.CREATIONS.get(keys, id) instanceof TaskTables.Creation found) {
                    response.setCreation(ByteString.copyFrom(found.creation().array()));
                }
                return response.build();
            });
        });
    }

    @Override
    public void view(ViewTasksRequest request, StreamObserver<TaskView> call) {
        long known = request.getKnownRevision();
        respond(call, () -> {
            if (request.getWaitMillis() < 0 || request.getWaitMillis() > WAIT_MILLIS_MAX) {
                throw new IllegalArgumentException("wait_millis must be from 0 to " + WAIT_MILLIS_MAX);
            }
            String pool = pool(request.getPool());
            return request.getWaitMillis() == 0
                    ? state.read(currentCaller(), toSee(pool), keys -> TaskMessages.view(keys, known, pool))
                    : awaitChange(pool, known, request.getWaitMillis());
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The inner future is returned through thenCompose.
    private CompletableFuture<TaskView> awaitChange(String pool, long known, long waitMillis) {
        var result = new CompletableFuture<TaskView>();
        var first = new CompletableFuture<TaskView>();
        Subscription subscription = state.observe(
                currentCaller(),
                toSee(pool),
                Consistency.LINEARIZABLE,
                keys -> Observed.of(
                        TaskMessages.view(keys, known, pool),
                        TaskTables.CHANGED.all().range()),
                new Observer<>() {
                    @Override
                    public void next(TaskView view) {
                        (view.getRevision() > known ? result : first).complete(view);
                    }

                    @Override
                    public void ended(RequestException error) {
                        result.completeExceptionally(error);
                    }
                });
        var timeout = timers.schedule(() -> first.thenAccept(result::complete), waitMillis, TimeUnit.MILLISECONDS);
        Background.logFailure(result.whenComplete((_, _) -> {
            timeout.cancel(false);
            subscription.close();
        }));
        return result;
    }

    @Override
    public void report(TaskReport request, StreamObserver<TaskChange> call) {
        respond(call, () -> {
            String pool = pool(request.getPool());
            state.require(currentCaller(), toRun(pool));
            reports.add(pool, request);
            return CompletableFuture.completedFuture(TaskChange.getDefaultInstance());
        });
    }

    @Override
    public void listReports(ListTaskReportsRequest request, StreamObserver<ListTaskReportsResponse> call) {
        respond(call, () -> {
            String pool = pool(request.getPool());
            return state.read(
                    currentCaller(),
                    toSee(pool),
                    Consistency.SERIALIZABLE,
                    _ -> reports.list(pool, request.getJob(), PageLimit.of(request.getLimit())));
        });
    }
}
