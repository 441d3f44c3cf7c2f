package io.althing.tasks.cluster;

import com.google.protobuf.ByteString;
import io.althing.api.v1.CloseTaskSessionRequest;
import io.althing.api.v1.CreateActorRequest;
import io.althing.api.v1.CreatePlacementGroupRequest;
import io.althing.api.v1.GetCreationRequest;
import io.althing.api.v1.OpenTaskSessionRequest;
import io.althing.api.v1.RegisterTaskNodeRequest;
import io.althing.api.v1.RemovePlacementGroupRequest;
import io.althing.api.v1.StartActorRequest;
import io.althing.api.v1.StartJobRequest;
import io.althing.api.v1.StopActorRequest;
import io.althing.api.v1.TaskReport;
import io.althing.api.v1.TaskView;
import io.althing.api.v1.TasksGrpc;
import io.althing.api.v1.ViewTasksRequest;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.AlthingException;
import io.althing.client.error.AuthenticationException;
import io.althing.client.error.InvalidRequestException;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.OverloadedException;
import io.althing.client.error.RefusedException;
import io.althing.client.rpc.Rpc;
import io.althing.tasks.control.ControlStore;
import io.althing.tasks.control.ControlView;
import io.althing.tasks.control.ProcessReport;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/// The [ControlStore] of a process that uses a cluster. The cluster replicates the control state,
/// and a lease keeps this process's session alive.
final class ClusterControlStore implements ControlStore {
    /// The longest wait of one long poll for a new view. It is short because a member that hangs
    /// during a poll delays the next view for the whole wait.
    private static final long WAIT_MILLIS_MAX = 4_000;

    /// A short timeout. It applies to reports and to closing the session, and it is added to the
    /// wait of a long poll.
    private static final Duration BRIEF = Duration.ofSeconds(3);

    private static final String LOGIN_HINT =
            "; set ALTHING_TASKS_USER=NAME:PASSWORD to a user with readwrite for the key task-workers,"
                    + " or for task-workers/POOL in another pool than default";

    private final Althing client;
    private final Rpc rpc;
    private final SessionLease lease;
    private final String secret;

    /// The pool that the session has joined. All requests name it, so a change of the user's teams
    /// does not move this process.
    private final String pool;

    /// One client for each member. Reports are not replicated, so each report is sent to every
    /// member for its console.
    private final List<Althing> members;

    private final AtomicReference<ControlView> known =
            new AtomicReference<>(new ControlView(0, List.of(), List.of(), List.of(), List.of()));

    private volatile CompletableFuture<?> lastReport = CompletableFuture.completedFuture(true);

    ClusterControlStore(List<String> endpoints, AlthingOptions options, Duration ttl, String requestedPool) {
        this.client = Althing.connect(endpoints, options);
        this.rpc = client.taskAdmin().rpc();
        try {
            this.lease = new SessionLease(rpc, ttl);
            var open = OpenTaskSessionRequest.newBuilder()
                    .setSession(lease.id())
                    .setPool(requestedPool)
                    .setTtlMillis(lease.ttl().toMillis());
            var opened = rpc.idempotent(TasksGrpc.getOpenMethod(), open.build(), each -> each)
                    .await();
            this.secret = opened.getSecret();
            this.pool = opened.getPool();
        } catch (AlthingException e) {
            client.close();
            boolean isDenied = e instanceof AccessDeniedException || e instanceof AuthenticationException;
            throw new IllegalStateException(
                    "cannot join the cluster at " + String.join(",", endpoints) + ": " + e.getMessage()
                            + (isDenied ? LOGIN_HINT : ""),
                    e);
        }
        this.members = endpoints.size() == 1
                ? List.of(client)
                : endpoints.stream()
                        .map(each -> Althing.connect(List.of(each), options))
                        .toList();
    }

    private <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
        try {
            return rpc.<Q, A, A>idempotent(method, request, response -> response)
                    .await();
        } catch (RefusedException | InvalidRequestException | NotFoundException | OverloadedException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    @Override
    public String secret() {
        return secret;
    }

    @Override
    public void registerNode(ControlView.Node node) {
        var request = RegisterTaskNodeRequest.newBuilder()
                .setPool(pool)
                .setSession(lease.id())
                .setNode(ControlMessages.of(node));
        call(TasksGrpc.getRegisterNodeMethod(), request.build());
    }

    @Override
    public ControlView.Job startJob(String namespace, List<String> codePath, Map<String, String> settings) {
        var request = StartJobRequest.newBuilder()
                .setPool(pool)
                .setSession(lease.id())
                .setNamespace(namespace)
                .addAllCodePath(codePath)
                .putAllSettings(settings);
        return ControlMessages.job(call(TasksGrpc.getStartJobMethod(), request.build()));
    }

    @Override
    public void createActor(ControlView.ActorSpec spec, byte[] creation) {
        var request = CreateActorRequest.newBuilder()
                .setDefinition(ControlMessages.of(spec).toBuilder().setPool(pool))
                .setCreation(ByteString.copyFrom(creation));
        call(TasksGrpc.getCreateActorMethod(), request.build());
    }

    @Override
    public byte[] creation(String actor) {
        var request = GetCreationRequest.newBuilder().setPool(pool).setActor(actor);
        return call(TasksGrpc.getGetCreationMethod(), request.build())
                .getCreation()
                .toByteArray();
    }

    @Override
    public void actorStarted(String actor, long incarnation, String address) {
        var request = StartActorRequest.newBuilder()
                .setPool(pool)
                .setActor(actor)
                .setIncarnation(incarnation)
                .setAddress(address);
        call(TasksGrpc.getStartActorMethod(), request.build());
    }

    @Override
    public void actorStopped(String actor, long incarnation, boolean restart, String reason) {
        var request = StopActorRequest.newBuilder()
                .setPool(pool)
                .setActor(actor)
                .setIncarnation(incarnation)
                .setRestart(restart)
                .setReason(ControlMessages.cut(reason, 1_000));
        call(TasksGrpc.getStopActorMethod(), request.build());
    }

    @Override
    public void createGroup(ControlView.GroupSpec spec) {
        var request = CreatePlacementGroupRequest.newBuilder()
                .setDefinition(ControlMessages.of(spec).toBuilder().setPool(pool));
        call(TasksGrpc.getCreateGroupMethod(), request.build());
    }

    @Override
    public void removeGroup(String group) {
        call(
                TasksGrpc.getRemoveGroupMethod(),
                RemovePlacementGroupRequest.newBuilder()
                        .setPool(pool)
                        .setGroup(group)
                        .build());
    }

    @Override
    public ControlView view(long afterRevision, long waitMillis) {
        ControlView last = latest();
        long millis = last.revision() > afterRevision ? 0 : Math.min(waitMillis, WAIT_MILLIS_MAX);
        var request = ViewTasksRequest.newBuilder()
                .setPool(pool)
                .setKnownRevision(last.revision())
                .setWaitMillis(millis);
        TaskView view = (millis == 0 ? rpc : rpc.waiting(BRIEF.plusMillis(millis)))
                .<ViewTasksRequest, TaskView, TaskView>read(
                        TasksGrpc.getViewMethod(), request.build(), response -> response)
                .await();
        if (view.getRevision() > last.revision()) {
            known.accumulateAndGet(
                    ControlMessages.view(view), (one, other) -> one.revision() > other.revision() ? one : other);
        }
        return latest();
    }

    private ControlView latest() {
        return Objects.requireNonNull(known.get());
    }

    @Override
    public long sessionLeftMillis() {
        return lease.leftMillis();
    }

    @Override
    public void report(ProcessReport report) {
        TaskReport message =
                ControlMessages.of(report).toBuilder().setPool(pool).build();
        // A failed report is not retried, because the next report contains the totals again.
        lastReport = CompletableFuture.allOf(members.stream()
                .map(member -> member.taskAdmin()
                        .rpc()
                        .withTimeout(BRIEF)
                        .write(TasksGrpc.getReportMethod(), message, response -> true)
                        .future())
                .toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public void close() {
        if (rpc.isClosed()) {
            return;
        }
        lease.abandon();
        try {
            var request = CloseTaskSessionRequest.newBuilder()
                    .setPool(pool)
                    .setSession(lease.id())
                    .build();
            rpc.withTimeout(BRIEF)
                    .idempotent(TasksGrpc.getCloseMethod(), request, response -> true)
                    .await();
            lease.revoke();
        } catch (AlthingException e) {
            // The session still ends when its lease expires.
        }
        // Wait briefly for the last report, because it may be the only report of a short job.
        lastReport
                .handle((done, failure) -> true)
                .completeOnTimeout(false, 1, TimeUnit.SECONDS)
                .join();
        members.forEach(Althing::close);
        client.close();
    }
}
