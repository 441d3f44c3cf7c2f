package io.althing.protocol.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.althing.node.Outcome;
import io.althing.platform.SoloMember;
import io.etcd.jetcd.api.AlarmMember;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmResponse;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.HashKVResponse;
import io.etcd.jetcd.api.HashRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.MoveLeaderResponse;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Status, alarms, hashes and leader transfer of a member.
class MaintenanceServiceTest {
    @RegisterExtension
    final GrpcFixture fixture = new GrpcFixture();

    @Test
    void membersAreListedWithoutARevision() {
        MemberListResponse response =
                ClusterGrpc.newBlockingStub(fixture.channel()).memberList(MemberListRequest.getDefaultInstance());
        assertThat(response.getHeader().getRevision()).isZero();
        assertThat(response.getHeader().getClusterId()).isEqualTo(SoloMember.CLUSTER_ID);
        assertThat(response.getMembersList())
                .containsExactly(Member.newBuilder()
                        .setID(SoloMember.ID)
                        .setName("solo")
                        .addPeerURLs("http://peer:1")
                        .addClientURLs("http://client:2")
                        .build());
    }

    @Test
    void aLinearizableMemberListNeedsAQuorum() {
        MemberListRequest request = MemberListRequest.newBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(1, Field.newBuilder().addVarint(1).build())
                        .build())
                .build();
        var cluster = ClusterGrpc.newBlockingStub(fixture.channel());
        assertThat(cluster.memberList(request).getMembersCount()).isEqualTo(1);
        assertThat(fixture.member().confirmed.get()).isEqualTo(1);
        fixture.member().trouble = Outcome.Reason.TIMED_OUT;
        assertThatThrownBy(() -> cluster.memberList(request)).hasMessage("UNAVAILABLE: etcdserver: request timed out");
        assertThat(cluster.memberList(MemberListRequest.getDefaultInstance()).getMembersCount())
                .isEqualTo(1);
    }

    @Test
    void statusContainsVersionSizesAndRaftProgress() {
        fixture.put("a", "1");
        StatusResponse status =
                MaintenanceGrpc.newBlockingStub(fixture.channel()).status(StatusRequest.getDefaultInstance());
        assertThat(status.getVersion()).isEqualTo("3.6.14");
        assertThat(status.getHeader().getRevision()).isEqualTo(2);
        assertThat(status.getLeader()).isEqualTo(SoloMember.ID);
        assertThat(status.getRaftTerm()).isEqualTo(SoloMember.TERM);
        // The member has applied one entry at its start.
        assertThat(status.getRaftIndex()).isEqualTo(2);
        assertThat(status.getRaftAppliedIndex()).isEqualTo(2);
        assertThat(status.getDbSizeInUse()).isPositive();
        assertThat(status.getIsLearner()).isFalse();
        assertThat(status.getErrorsList()).isEmpty();
    }

    @Test
    void statusIsUnavailableWhileASnapshotReplacesTheStore() {
        var maintenance = MaintenanceGrpc.newBlockingStub(fixture.channel());
        fixture.member().store().close();
        assertThatThrownBy(() -> maintenance.status(StatusRequest.getDefaultInstance()))
                .hasMessageStartingWith("UNAVAILABLE")
                .hasMessageContaining("installing a snapshot");
    }

    @Test
    void statusContainsStorageVersionAndDowngradeInfo() {
        UnknownFieldSet newer = MaintenanceGrpc.newBlockingStub(fixture.channel())
                .status(StatusRequest.getDefaultInstance())
                .getUnknownFields();
        assertThat(newer.getField(11).getLengthDelimitedList()).containsExactly(GrpcFixture.bytes("3.6.0"));
        assertThat(newer.getField(13).getLengthDelimitedList()).containsExactly(ByteString.EMPTY);
    }

    @Test
    void statusIsReturnedWithoutALeader() {
        fixture.member().leaderId = 0;
        fixture.member().trouble = Outcome.Reason.NO_LEADER;
        StatusResponse status =
                MaintenanceGrpc.newBlockingStub(fixture.channel()).status(StatusRequest.getDefaultInstance());
        assertThat(status.getLeader()).isZero();
        assertThat(status.getErrorsList()).containsExactly("etcdserver: no leader");
    }

    private AlarmResponse alarm(AlarmRequest.AlarmAction action, long member, int kind) {
        return MaintenanceGrpc.newBlockingStub(fixture.channel())
                .alarm(AlarmRequest.newBuilder()
                        .setAction(action)
                        .setMemberID(member)
                        .setAlarmValue(kind)
                        .build());
    }

    @Test
    void anAlarmIsActiveUntilItIsCleared() {
        AlarmResponse none = alarm(AlarmRequest.AlarmAction.GET, 0, 0);
        assertThat(none.getAlarmsCount()).isZero();
        assertThat(none.getHeader().getMemberId()).isEqualTo(SoloMember.ID);
        assertThat(alarm(AlarmRequest.AlarmAction.ACTIVATE, 9, 1).getAlarmsList())
                .containsExactly(
                        AlarmMember.newBuilder().setMemberID(9).setAlarmValue(1).build());
        assertThat(alarm(AlarmRequest.AlarmAction.GET, 0, 0).getAlarmsCount()).isOne();
        assertThat(alarm(AlarmRequest.AlarmAction.GET, 0, 2).getAlarmsCount()).isZero();
        assertThat(MaintenanceGrpc.newBlockingStub(fixture.channel())
                        .status(StatusRequest.getDefaultInstance())
                        .getErrorsList())
                .containsExactly("memberID:9 alarm:NOSPACE ");
        assertThatThrownBy(() -> fixture.put("a", "x"))
                .hasMessage("RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded");
        assertThat(alarm(AlarmRequest.AlarmAction.DEACTIVATE, 8, 1).getAlarmsCount())
                .isZero();
        assertThat(alarm(AlarmRequest.AlarmAction.DEACTIVATE, 9, 1).getAlarmsCount())
                .isOne();
        fixture.put("a", "x");
        alarm(AlarmRequest.AlarmAction.ACTIVATE, 9, 2);
        assertThatThrownBy(() -> fixture.put("a", "x")).hasMessage("DATA_LOSS: etcdserver: corrupt cluster");
        assertThat(fixture.value("a")).isEqualTo("x");
    }

    @Test
    void alarmsWithoutTypeAreIgnored() {
        assertThat(alarm(AlarmRequest.AlarmAction.ACTIVATE, 9, 0).getAlarmsCount())
                .isZero();
        assertThat(alarm(AlarmRequest.AlarmAction.GET, 0, 0).getAlarmsCount()).isZero();
    }

    @Test
    void equalHistoriesHaveEqualHashes() {
        MaintenanceGrpc.MaintenanceBlockingStub maintenance = MaintenanceGrpc.newBlockingStub(fixture.channel());
        fixture.put("a", "1");
        fixture.put("b", "2");
        HashKVResponse before = maintenance.hashKV(HashKVRequest.getDefaultInstance());
        fixture.put("a", "3");
        HashKVResponse after = maintenance.hashKV(HashKVRequest.getDefaultInstance());
        assertThat(after.getHash()).isNotEqualTo(before.getHash());
        assertThat(maintenance
                        .hashKV(HashKVRequest.newBuilder().setRevision(3).build())
                        .getHash())
                .isEqualTo(before.getHash());
        assertThat(after.getHeader().getRevision()).isEqualTo(4);
        fixture.kv().compact(CompactionRequest.newBuilder().setRevision(4).build());
        assertThatThrownBy(() -> maintenance.hashKV(
                        HashKVRequest.newBuilder().setRevision(3).build()))
                .hasMessage("OUT_OF_RANGE: etcdserver: mvcc: required revision has been compacted");
        HashKVResponse compacted = maintenance.hashKV(HashKVRequest.getDefaultInstance());
        assertThat(compacted.getCompactRevision()).isEqualTo(4);
        while (fixture.member().store().maintenance().compactStep()) {
            // The hash already ignores compacted versions before they are removed.
        }
        assertThat(maintenance.hashKV(HashKVRequest.getDefaultInstance()).getHash())
                .isEqualTo(compacted.getHash());
        assertThatThrownBy(() -> maintenance.hashKV(
                        HashKVRequest.newBuilder().setRevision(5).build()))
                .hasMessage("OUT_OF_RANGE: etcdserver: mvcc: required revision is a future revision");
        maintenance.defragment(DefragmentRequest.getDefaultInstance());
        assertThat(maintenance.hash(HashRequest.getDefaultInstance()).getHash()).isEqualTo(compacted.getHash());
    }

    /// Scripts defragment next, and expect that to free the space.
    @Test
    void aPhysicalCompactionRespondsWhenTheOldVersionsAreRemoved() throws Exception {
        fixture.put("a", "1");
        fixture.put("a", "2");
        fixture.member().isCompactionHeld = true;

        var response = KVGrpc.newFutureStub(fixture.channel())
                .compact(CompactionRequest.newBuilder()
                        .setRevision(3)
                        .setPhysical(true)
                        .build());

        assertThatThrownBy(() -> response.get(300, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        fixture.member().isCompactionHeld = false;
        fixture.put("a", "3");
        assertThat(response.get(60, TimeUnit.SECONDS).getHeader().getRevision()).isPositive();
        assertThat(fixture.member().store().isCompactionDone()).isTrue();
    }

    /// Zeros would be omitted in JSON, and clients would miss the fields.
    @Test
    void anEmptyStoreHasASizeAndAHash() {
        MaintenanceGrpc.MaintenanceBlockingStub maintenance = MaintenanceGrpc.newBlockingStub(fixture.channel());
        assertThat(maintenance.status(StatusRequest.getDefaultInstance()).getDbSizeInUse())
                .isPositive();
        int fresh = maintenance.hash(HashRequest.getDefaultInstance()).getHash();
        assertThat(fresh).isNotZero();
        fixture.put("a", "1");
        fixture.put("a", "2");
        fixture.kv()
                .deleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(GrpcFixture.bytes("a"))
                        .build());
        fixture.kv()
                .compact(CompactionRequest.newBuilder()
                        .setRevision(4)
                        .setPhysical(true)
                        .build());
        assertThat(maintenance
                        .hashKV(HashKVRequest.newBuilder().setRevision(4).build())
                        .getHash())
                .isEqualTo(fresh);
    }

    @Test
    void onlyTheLeaderTransfersLeadershipAndOnlyToAVoter() {
        MaintenanceGrpc.MaintenanceBlockingStub maintenance = MaintenanceGrpc.newBlockingStub(fixture.channel());
        assertThatThrownBy(() -> maintenance.moveLeader(
                        MoveLeaderRequest.newBuilder().setTargetID(99).build()))
                .hasMessage("FAILED_PRECONDITION: etcdserver: bad leader transferee");
        MoveLeaderRequest toSelf =
                MoveLeaderRequest.newBuilder().setTargetID(SoloMember.ID).build();
        assertThat(maintenance.moveLeader(toSelf)).isEqualTo(MoveLeaderResponse.getDefaultInstance());
        fixture.member().leaderId = 99;
        assertThatThrownBy(() -> maintenance.moveLeader(toSelf))
                .hasMessage("FAILED_PRECONDITION: etcdserver: not leader");
    }

    @Test
    void healthChecksCoverOnlyTheWholeMember() {
        var health = HealthGrpc.newBlockingStub(fixture.channel());
        assertThat(health.check(HealthCheckRequest.getDefaultInstance()).getStatus())
                .isEqualTo(ServingStatus.SERVING);
        HealthCheckRequest part =
                HealthCheckRequest.newBuilder().setService("etcdserverpb.KV").build();
        assertThatThrownBy(() -> health.check(part)).hasMessageContaining("NOT_FOUND");
    }
}
