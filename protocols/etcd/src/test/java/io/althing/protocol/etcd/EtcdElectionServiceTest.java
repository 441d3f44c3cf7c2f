package io.althing.protocol.etcd;

import static io.althing.protocol.etcd.GrpcFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPool;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.CampaignResponse;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.LeaderKey;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaderResponse;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.ProclaimRequest;
import io.etcd.jetcd.api.ResignRequest;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdElectionServiceTest {
    private static final long TIMEOUT_SECONDS = 20;
    private static final LeaderRequest REQUEST =
            LeaderRequest.newBuilder().setName(bytes("e")).build();

    @RegisterExtension
    final GrpcFixture fixture = new GrpcFixture();

    private ElectionGrpc.ElectionBlockingStub elections() {
        return ElectionGrpc.newBlockingStub(fixture.channel());
    }

    private long lease() {
        return fixture.leases()
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build())
                .getID();
    }

    private ListenableFuture<CampaignResponse> campaign(long lease, String value) {
        return ElectionGrpc.newFutureStub(fixture.channel())
                .campaign(CampaignRequest.newBuilder()
                        .setName(bytes("e"))
                        .setLease(lease)
                        .setValue(bytes(value))
                        .build());
    }

    private static LeaderKey elected(ListenableFuture<CampaignResponse> campaign) throws Exception {
        return campaign.get(TIMEOUT_SECONDS, TimeUnit.SECONDS).getLeader();
    }

    private void proclaim(LeaderKey leader, String value) {
        elections()
                .proclaim(ProclaimRequest.newBuilder()
                        .setLeader(leader)
                        .setValue(bytes(value))
                        .build());
    }

    private void resign(LeaderKey leader) {
        elections().resign(ResignRequest.newBuilder().setLeader(leader).build());
    }

    private String leader() {
        return elections().leader(REQUEST).getKv().getValue().toStringUtf8();
    }

    private BlockingQueue<String> observe() {
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        ElectionGrpc.newStub(fixture.channel()).observe(REQUEST, new StreamObserver<>() {
            @Override
            public void onNext(LeaderResponse response) {
                received.add(response.getKv().getValue().toStringUtf8());
            }

            @Override
            public void onError(Throwable cause) {
                received.add("failed: " + cause.getMessage());
            }

            @Override
            public void onCompleted() {
                received.add("completed");
            }
        });
        return received;
    }

    private static String next(BlockingQueue<String> received) throws InterruptedException {
        return received.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void theFirstCandidateLeadsUntilItResigns() throws Exception {
        long lease = lease();
        LeaderKey ann = elected(campaign(lease, "ann"));
        assertThat(ann.getKey().toStringUtf8()).isEqualTo("e/" + Long.toHexString(lease));
        assertThat(ann.getLease()).isEqualTo(lease);
        assertThat(leader()).isEqualTo("ann");
        ListenableFuture<CampaignResponse> bob = campaign(lease(), "bob");
        assertThat(leader()).isEqualTo("ann");
        resign(ann);
        assertThat(elected(bob).getRev()).isGreaterThan(ann.getRev());
        assertThat(leader()).isEqualTo("bob");
    }

    @Test
    void aLeaderProclaimsANewValue() throws Exception {
        LeaderKey ann = elected(campaign(lease(), "ann"));
        proclaim(ann, "ann, moved");
        assertThat(leader()).isEqualTo("ann, moved");
        assertThat(elected(campaign(ann.getLease(), "ann again")).getRev()).isEqualTo(ann.getRev());
        assertThat(leader())
                .as("campaigning again changes the value of the leader")
                .isEqualTo("ann again");
    }

    @Test
    void aFormerLeaderCannotProclaimOrResign() throws Exception {
        LeaderKey ann = elected(campaign(lease(), "ann"));
        resign(ann);
        assertThatThrownBy(() -> proclaim(ann, "still me")).hasMessage("UNKNOWN: election: not leader");
        assertThatThrownBy(() -> resign(ann)).hasMessage("UNKNOWN: election: not leader");
        assertThatThrownBy(this::leader).hasMessage("UNKNOWN: election: no leader");
    }

    @Test
    void proclaimAndResignNeedALeaderKey() {
        assertThatThrownBy(() -> elections().proclaim(ProclaimRequest.getDefaultInstance()))
                .hasMessage("UNKNOWN: \"leader\" field must be provided");
        assertThatThrownBy(() -> elections().resign(ResignRequest.getDefaultInstance()))
                .hasMessage("UNKNOWN: \"leader\" field must be provided");
    }

    @Test
    void observersReceiveEveryLeaderAndValue() throws Exception {
        BlockingQueue<String> early = observe();
        LeaderKey ann = elected(campaign(lease(), "ann"));
        assertThat(next(early)).isEqualTo("ann");
        BlockingQueue<String> late = observe();
        assertThat(next(late)).isEqualTo("ann");
        proclaim(ann, "ann, changed");
        assertThat(next(early)).isEqualTo("ann, changed");
        assertThat(next(late)).isEqualTo("ann, changed");
        ListenableFuture<CampaignResponse> bob = campaign(lease(), "bob");
        resign(ann);
        elected(bob);
        assertThat(next(early)).isEqualTo("bob");
        assertThat(next(late)).isEqualTo("bob");
        assertThat(early).isEmpty();
    }

    private MemoryPool limitMemoryTo(long bytes) {
        return fixture.member().memory(HeapShare.WATCHES).limit(bytes, Long.MAX_VALUE);
    }

    private static void await(BooleanSupplier condition) {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - endNanos).isNegative();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    private void putLongKeys(int count) {
        for (int i = 0; i < count; i++) {
            fixture.put("e/" + i + "x".repeat(100_000), "");
        }
    }

    @Test
    void anObserverFailsIfItsQueueOutgrowsTheMemory() throws Exception {
        MemoryPool pool = limitMemoryTo(1 << 20);
        elected(campaign(lease(), "ann"));
        BlockingQueue<String> early = observe();
        assertThat(next(early)).isEqualTo("ann");
        assertThat(pool.heldBytes()).isPositive();

        putLongKeys(10);

        assertThat(next(early)).startsWith("failed: RESOURCE_EXHAUSTED");
        assertThat(pool.heldBytes()).isZero();
        assertThat(next(observe())).startsWith("failed: RESOURCE_EXHAUSTED");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCandidateFailsAndLeavesIfItsQueueOutgrowsTheMemory(boolean isWaiting) throws Exception {
        MemoryPool pool = limitMemoryTo(1 << 20);
        LeaderKey ann = elected(campaign(lease(), "ann"));
        putLongKeys(isWaiting ? 0 : 10);
        ListenableFuture<CampaignResponse> bob = campaign(lease(), "bob");
        await(() -> bob.isDone() || pool.heldBytes() > 0);
        putLongKeys(isWaiting ? 10 : 0);

        assertThatThrownBy(() -> elected(bob)).hasMessageContaining("no memory for the queue");
        await(() -> pool.heldBytes() == 0);

        // Without the long keys, the next candidate can wait again, and bob's key is not in its way.
        for (int i = 0; i < 10; i++) {
            fixture.kv()
                    .deleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(bytes("e/" + i + "x".repeat(100_000)))
                            .build());
        }
        ListenableFuture<CampaignResponse> eve = campaign(lease(), "eve");
        resign(ann);
        elected(eve);
    }

    @Test
    void aLeaderWhoseRepeatedCampaignFailsStaysTheLeader() throws Exception {
        limitMemoryTo(1 << 20);
        LeaderKey ann = elected(campaign(lease(), "ann"));
        putLongKeys(10);

        assertThatThrownBy(() -> elected(campaign(ann.getLease(), "ann")))
                .hasMessageContaining("no memory for the queue");

        // This write follows any deletion of the key in the log, and fails if the key is gone.
        proclaim(ann, "still ann");
        assertThat(leader()).isEqualTo("still ann");
    }
}
