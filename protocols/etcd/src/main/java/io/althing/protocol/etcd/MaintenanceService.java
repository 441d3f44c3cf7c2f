package io.althing.protocol.etcd;

import com.google.protobuf.Empty;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.node.metrics.Histogram;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.LeaderTransferWait;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.read.OwnState;
import io.althing.protocol.etcd.message.EtcdErrors;
import io.althing.protocol.etcd.message.EtcdResponses;
import io.althing.protocol.etcd.message.NewerFields;
import io.althing.protocol.etcd.message.NewerMethods;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.StoreSize;
import io.etcd.jetcd.api.AlarmMember;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmResponse;
import io.etcd.jetcd.api.AlarmType;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.DefragmentResponse;
import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.HashKVResponse;
import io.etcd.jetcd.api.HashRequest;
import io.etcd.jetcd.api.HashResponse;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.MoveLeaderResponse;
import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.api.SnapshotResponse;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Implements the gRPC service `etcdserverpb.Maintenance`: status, alarms, hashes, snapshots,
/// defragmentation and leader transfer.
final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
    private static final long COMPACTION_WAIT_NANOS = 5_000_000_000L;
    private static final Pattern VERSION = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})(?:\\.\\d{1,4})?");

    private final Member member;
    private final EtcdOptions options;
    private final ScheduledExecutorService timers;
    /// Runs long tasks, one after the other.
    private final Executor backgroundExecutor;
    private final SnapshotService snapshots;
    private final EtcdResponses responses;

    MaintenanceService(ProtocolContext context, EtcdOptions options, SnapshotService snapshots) {
        this.snapshots = snapshots;
        this.timers = context.timers();
        this.backgroundExecutor = context.backgroundExecutor();
        this.member = context.member();
        this.options = options;
        this.responses = new EtcdResponses(member);
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.checked(call, () -> {
            RequestErrors.throwIfFailed(member.store().authorizer().checkAuthenticated(caller));
            UnaryResponses.complete(call, OwnState.read(this::status));
        });
    }

    private StatusResponse status() {
        Member.MemberStatus status = member.status();
        StoreSize size = member.store().size();
        StatusResponse.Builder response = StatusResponse.newBuilder()
                .setHeader(responses.header(status.revision()))
                .setVersion(options.version())
                .setDbSize(size.fileBytes())
                .setDbSizeInUse(size.inUseBytes())
                .setLeader(status.leaderId())
                .setRaftIndex(status.commitIndex())
                .setRaftTerm(status.term())
                .setRaftAppliedIndex(status.appliedIndex())
                .setIsLearner(status.isLearner());
        if (status.leaderId() == 0) {
            response.addErrors("etcdserver: no leader");
        }
        for (MemberAlarm alarm : member.store().alarms()) {
            // The trailing space is intended: etcd's text has it too.
            response.addErrors("memberID:" + Long.toUnsignedString(alarm.memberId()) + " alarm:" + name(alarm) + " ");
        }
        return NewerFields.status(response, options.quotaBytes());
    }

    /// Returns the service with the method `Downgrade` added, which the generated base class lacks.
    ServerServiceDefinition definition() {
        return NewerMethods.unary(bindService(), "Downgrade", this::downgrade);
    }

    /// Writes an audit record for an action that has no log entry of its own. The action goes ahead
    /// even if the record cannot be written, for example while there is no leader.
    private void audit(String action, String subject) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        if (caller.origin() != null) {
            member.write(
                    new Command.RecordAudit(new AuditAction(action, subject, "")).onBehalfOf(caller), outcome -> {});
        }
    }

    private void requireRoot() {
        RequestErrors.throwIfFailed(member.store().authorizer().checkRoot(AuthenticationInterceptor.currentCaller()));
    }

    /// Makes the storage engine reclaim free space now. The engine also does this by itself over
    /// time.
    @Override
    public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> call) {
        UnaryResponses.checked(call, () -> {
            requireRoot();
            audit("defragment", "member " + Long.toHexString(member.status().memberId()));
            runInBackground(call, () -> {
                long beganNanos = System.nanoTime();
                // Waits for a compaction in progress, so that its space is reclaimed too.
                while (!member.store().isCompactionDone() && System.nanoTime() - beganNanos < COMPACTION_WAIT_NANOS) {
                    LockSupport.parkNanos(1_000_000);
                }
                member.metrics().defragmenting.incrementAndGet();
                try {
                    if (!member.store().defragment()) {
                        call.onError(EtcdErrors.defragmentationIncomplete());
                        return;
                    }
                } finally {
                    member.metrics().defragmenting.decrementAndGet();
                }
                member.metrics().defragment.observe(System.nanoTime() - beganNanos);
                UnaryResponses.complete(call, DefragmentResponse.getDefaultInstance());
            });
        });
    }

    private void runInBackground(StreamObserver<?> call, Runnable task) {
        try {
            backgroundExecutor.execute(() -> UnaryResponses.checked(call, task));
        } catch (RejectedExecutionException _) {
            throw RequestErrors.of(Outcome.Reason.OVERLOADED);
        }
    }

    @Override
    public void hash(HashRequest request, StreamObserver<HashResponse> call) {
        hash(
                0,
                member.metrics().hash,
                call,
                hashed -> HashResponse.newBuilder()
                        .setHeader(responses.header(hashed.revision()))
                        .setHash(hashed.hash())
                        .build());
    }

    @Override
    public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> call) {
        hash(
                request.getRevision(),
                member.metrics().hashAtRevision,
                call,
                hashed -> NewerFields.hashed(
                        HashKVResponse.newBuilder()
                                .setHeader(responses.header(hashed.revision()))
                                .setHash(hashed.hash())
                                .setCompactRevision(hashed.compactedRevision()),
                        hashed.hashedRevision()));
    }

    private <A> void hash(
            long revision, Histogram durations, StreamObserver<A> call, Function<CommandResult.Hashed, A> response) {
        UnaryResponses.checked(call, () -> {
            requireRoot();
            var reply = UnaryResponses.respondWith(call, CommandResult.Hashed.class, response);
            runInBackground(call, () -> {
                long beganNanos = System.nanoTime();
                CommandResult hashed = member.store().hash(revision);
                durations.observe(System.nanoTime() - beganNanos);
                reply.accept(new Outcome.Answered<>(hashed));
            });
        });
    }

    @Override
    public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> call) {
        UnaryResponses.checked(call, () -> {
            requireRoot();
            snapshots.send((ServerCallStreamObserver<SnapshotResponse>) call);
        });
    }

    /// Transfers the leadership, and responds once the target is the leader. Only the current
    /// leader accepts this call.
    @Override
    public void moveLeader(MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> call) {
        UnaryResponses.checked(call, () -> {
            requireRoot();
            Member.MemberStatus status = member.status();
            if (status.leaderId() != status.memberId()) {
                throw EtcdErrors.notLeader();
            }
            long target = request.getTargetID();
            if (member.members().stream().noneMatch(each -> each.id() == target && !each.isLearner())) {
                throw RequestErrors.badTransferee();
            }
            audit("leader.move", "to member " + Long.toHexString(target));
            member.transferLeadership(target);
            LeaderTransferWait.await(
                    member,
                    timers,
                    target,
                    call,
                    () -> UnaryResponses.complete(call, MoveLeaderResponse.getDefaultInstance()));
        });
    }

    /// Rejects every request, because downgrades are not supported. The errors are those of an etcd
    /// server that cannot downgrade.
    private void downgrade(Empty request, StreamObserver<Empty> call) {
        UnaryResponses.checked(call, () -> {
            requireRoot();
            NewerFields.Downgrade requested = NewerFields.downgrade(request);
            if (requested.action() == NewerFields.Downgrade.CANCEL) {
                throw EtcdErrors.noDowngradeJob();
            }
            Matcher target = VERSION.matcher(requested.version());
            Matcher current = VERSION.matcher(options.version());
            if (!target.matches() || !current.matches()) {
                throw EtcdErrors.downgradeFormat();
            }
            boolean isOneBefore = target.group(1).equals(current.group(1))
                    && Integer.parseInt(target.group(2)) == Integer.parseInt(current.group(2)) - 1;
            if (!isOneBefore) {
                throw EtcdErrors.downgradeTarget();
            }
            throw RequestErrors.notCapable();
        });
    }

    @Override
    public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        int type = request.getAlarmValue();
        boolean isKnownType = type == AlarmType.NOSPACE_VALUE || type == NewerFields.CORRUPT;
        switch (request.getAction()) {
            case GET ->
                UnaryResponses.respondLinearizable(member, call, store -> {
                    RequestErrors.throwIfFailed(store.authorizer().checkAuthenticated(caller));
                    return alarms(
                            store.revision(),
                            store.alarms().stream()
                                    .filter(alarm -> type == AlarmType.NONE_VALUE || type(alarm) == type)
                                    .toList());
                });
            case ACTIVATE, DEACTIVATE -> {
                if (isKnownType) {
                    change(request, caller, call);
                } else {
                    UnaryResponses.complete(call, alarms(member.store().revision(), List.of()));
                }
            }
            case UNRECOGNIZED ->
                UnaryResponses.complete(call, alarms(member.store().revision(), List.of()));
        }
    }

    private void change(AlarmRequest request, Caller caller, StreamObserver<AlarmResponse> call) {
        MemberAlarm alarm = requestedAlarm(request);
        Command command = request.getAction() == AlarmRequest.AlarmAction.ACTIVATE
                ? new Command.RaiseAlarm(alarm)
                : new Command.ClearAlarm(alarm);
        member.write(
                command.onBehalfOf(caller),
                UnaryResponses.respondWith(
                        call, CommandResult.Alarms.class, result -> alarms(result.revision(), result.memberAlarms())));
    }

    /// Returns the alarm that a request refers to. Althing has more kinds of alarms than etcd's
    /// API. Clients can clear all kinds, but can raise only etcd's kinds.
    private MemberAlarm requestedAlarm(AlarmRequest request) {
        boolean isSpace = request.getAlarmValue() == AlarmType.NOSPACE_VALUE;
        MemberAlarm etcdAlarm =
                new MemberAlarm(request.getMemberID(), isSpace ? MemberAlarm.Kind.NO_SPACE : MemberAlarm.Kind.CORRUPT);
        if (request.getAction() == AlarmRequest.AlarmAction.ACTIVATE
                || member.store().alarms().contains(etcdAlarm)) {
            return etcdAlarm;
        }
        return member.store().alarms().stream()
                .filter(alarm -> alarm.memberId() == request.getMemberID() && type(alarm) == request.getAlarmValue())
                .findFirst()
                .orElse(etcdAlarm);
    }

    private AlarmResponse alarms(long revision, List<MemberAlarm> alarms) {
        AlarmResponse.Builder response = AlarmResponse.newBuilder().setHeader(responses.header(revision));
        for (MemberAlarm alarm : alarms) {
            response.addAlarms(
                    AlarmMember.newBuilder().setMemberID(alarm.memberId()).setAlarmValue(type(alarm)));
        }
        return response.build();
    }

    private static int type(MemberAlarm alarm) {
        return switch (alarm.kind()) {
            case NO_SPACE, QUOTA_FULL, DISK_FULL -> AlarmType.NOSPACE_VALUE;
            case CORRUPT, DIVERGED -> NewerFields.CORRUPT;
        };
    }

    private static String name(MemberAlarm alarm) {
        return switch (alarm.kind()) {
            case NO_SPACE, QUOTA_FULL, DISK_FULL -> "NOSPACE";
            case CORRUPT, DIVERGED -> "CORRUPT";
        };
    }
}
