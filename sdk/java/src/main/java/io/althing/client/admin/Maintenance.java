package io.althing.client.admin;

import io.althing.api.v1.ActivityGrpc;
import io.althing.api.v1.LookActivityRequest;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
import io.althing.client.rpc.Rpc;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmResponse;
import io.etcd.jetcd.api.AlarmType;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/// Inspects and maintains the members of a cluster. [#status()], [#activity()], [#hash],
/// [#defragment] and [#snapshot()] apply only to the member that responds. To reach a particular
/// member, connect with only its endpoint.
public final class Maintenance {
    private static final int QUOTA_FIELD = 12;

    private final Rpc rpc;

    public Maintenance(Rpc rpc) {
        this.rpc = rpc;
    }

    /// Returns the status of the member that responds.
    public Answer<MemberStatus> status() {
        return rpc.read(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), Maintenance::status);
    }

    private static MemberStatus status(StatusResponse wire) {
        return new MemberStatus(
                wire.getHeader().getClusterId(),
                wire.getHeader().getMemberId(),
                wire.getVersion(),
                wire.getIsLearner(),
                wire.getLeader(),
                wire.getHeader().getRevision(),
                wire.getRaftTerm(),
                wire.getRaftIndex(),
                wire.getRaftAppliedIndex(),
                wire.getDbSize(),
                wire.getDbSizeInUse(),
                Access.number(wire.getUnknownFields(), QUOTA_FIELD),
                wire.getErrorsList());
    }

    /// Returns the member's slow requests, its most requested keys, and each user's resource usage.
    /// With authentication enabled, this needs the role `root`.
    public Answer<MemberActivity> activity() {
        return rpc.read(ActivityGrpc.getLookMethod(), LookActivityRequest.getDefaultInstance(), MemberActivity.MAPPING);
    }

    /// Returns the alarms of all members.
    public Answer<List<Alarm>> alarms() {
        return alarm(AlarmRequest.AlarmAction.GET, new Alarm(0, AlarmType.NONE.name()), RetryMode.READ);
    }

    /// Disarms an alarm. Remove its cause first.
    public Answer<List<Alarm>> disarm(Alarm alarm) {
        return alarm(AlarmRequest.AlarmAction.DEACTIVATE, alarm, RetryMode.WRITE);
    }

    private Answer<List<Alarm>> alarm(AlarmRequest.AlarmAction action, Alarm alarm, RetryMode retryMode) {
        AlarmRequest request = AlarmRequest.newBuilder()
                .setAction(action)
                .setMemberID(alarm.member())
                .setAlarm(AlarmType.valueOf(alarm.kind()))
                .build();
        return rpc.call(MaintenanceGrpc.getAlarmMethod(), request, retryMode, Maintenance::alarms);
    }

    private static List<Alarm> alarms(AlarmResponse wire) {
        return wire.getAlarmsList().stream()
                .map(each -> new Alarm(each.getMemberID(), each.getAlarm().name()))
                .collect(Collectors.toUnmodifiableList());
    }

    /// Defragments the member's files now, to free unused disk space.
    ///
    /// @param atMost the timeout of the request
    public Answer<Boolean> defragment(Duration atMost) {
        return rpc.waiting(atMost)
                .idempotent(
                        MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance(), answer -> true);
    }

    /// Computes a hash of the member's keys, so that the data of members can be compared.
    ///
    /// @param revision the revision up to which keys are hashed; 0 for the latest
    public Answer<StateHash> hash(long revision) {
        return rpc.read(
                MaintenanceGrpc.getHashKVMethod(),
                HashKVRequest.newBuilder().setRevision(revision).build(),
                answer -> new StateHash(
                        answer.getHeader().getMemberId(),
                        revision == 0 ? answer.getHeader().getRevision() : revision,
                        Integer.toUnsignedLong(answer.getHash()),
                        answer.getCompactRevision()));
    }

    /// Transfers leadership to another member. Only the leader accepts this request.
    public Answer<Boolean> moveLeader(long id) {
        var request = MoveLeaderRequest.newBuilder().setTargetID(id);
        return rpc.write(MaintenanceGrpc.getMoveLeaderMethod(), request.build(), answer -> true);
    }

    /// Starts downloading a snapshot of the member's current data, which is a database file in
    /// etcd's format followed by its SHA-256. The caller must close the snapshot. The download is
    /// complete only after [Snapshot#writeTo] has returned.
    public Snapshot snapshot() {
        return Snapshot.of(rpc);
    }
}
