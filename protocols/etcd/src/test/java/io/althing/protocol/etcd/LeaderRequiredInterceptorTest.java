package io.althing.protocol.etcd;

import static io.althing.protocol.etcd.GrpcFixture.putOf;
import static io.althing.protocol.etcd.GrpcFixture.rangeOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.platform.SoloMember;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Calls that require a leader: they fail at a member that has none.
class LeaderRequiredInterceptorTest {
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    @RegisterExtension
    final GrpcFixture fixture = new GrpcFixture();

    private Channel withLeader() {
        Metadata metadata = new Metadata();
        metadata.put(HAS_LEADER, "true");
        return ClientInterceptors.intercept(fixture.channel(), MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    private static void assertNoLeader(Status status) {
        assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(status.getDescription()).isEqualTo("etcdserver: no leader");
    }

    @Test
    void aCallThatNeedsALeaderIsRefusedWhileThereIsNone() {
        var kv = KVGrpc.newBlockingStub(withLeader());
        assertThat(kv.put(putOf("a", "1")).getHeader().getRevision()).isEqualTo(2);
        fixture.member().leaderId = 0;
        var stale = rangeOf("a").toBuilder().setSerializable(true).build();
        assertThatThrownBy(() -> {
                    // Accepted at first, because the leader may only be changing.
                    while (kv.withDeadlineAfter(20, TimeUnit.SECONDS)
                                    .range(stale)
                                    .getCount()
                            == 1) {
                        LockSupport.parkNanos(1_000_000);
                    }
                })
                .hasMessage("UNAVAILABLE: etcdserver: no leader");
        assertThat(fixture.kv().range(stale).getCount()).isEqualTo(1);
    }

    @Test
    void aStreamOpenedDuringAnElectionContinues() {
        // No election timeout passes while the timer thread is held, however long the steps take.
        Semaphore held = new Semaphore(0);
        Semaphore elected = new Semaphore(0);
        fixture.timers().execute(() -> {
            held.release();
            elected.acquireUninterruptibly();
        });
        held.acquireUninterruptibly();
        fixture.member().leaderId = 0;
        try (WatchClient watch = WatchClient.open(withLeader())) {
            watch.create(WatchClient.on("a"));
            fixture.member().leaderId = SoloMember.ID;
            elected.release();
            fixture.put("a", "1");
            assertThat(watch.next().getEventsCount()).isEqualTo(1);
        }
    }

    @Test
    void anOpenWatchEndsAfterThreeElectionTimeoutsWithoutLeader() {
        try (WatchClient watch = WatchClient.open(withLeader())) {
            watch.create(WatchClient.on("a"));
            long before = System.nanoTime();
            fixture.member().leaderId = 0;
            assertNoLeader(watch.awaitEnd());
            assertThat(Duration.ofNanos(System.nanoTime() - before))
                    .isGreaterThanOrEqualTo(Duration.ofMillis(2 * SoloMember.ELECTION_TIMEOUT_MILLIS));
        }
        fixture.put("a", "1");
        long deadline = System.nanoTime() + Duration.ofSeconds(20).toNanos();
        while (fixture.member().watches().watcherCount() > 0) {
            assertThat(System.nanoTime()).isLessThan(deadline);
            LockSupport.parkNanos(1_000_000);
        }
    }

    @Test
    void aWatchThatDoesNotRequireALeaderContinuesWithoutOne() {
        try (WatchClient watch = WatchClient.open(fixture.channel());
                WatchClient leaderWatch = WatchClient.open(withLeader())) {
            watch.create(WatchClient.on("a"));
            leaderWatch.create(WatchClient.on("a"));
            fixture.member().leaderId = 0;
            assertNoLeader(leaderWatch.awaitEnd());
            fixture.put("a", "1");
            assertThat(watch.next().getEventsCount()).isEqualTo(1);
        }
    }

    @Test
    void aResponseAfterTheEndOfTheStreamIsIgnored() {
        CompletableFuture<Status> ended = new CompletableFuture<>();
        StreamObserver<LeaseKeepAliveRequest> stream = LeaseGrpc.newStub(withLeader())
                .leaseKeepAlive(new StreamObserver<LeaseKeepAliveResponse>() {
                    @Override
                    public void onNext(LeaseKeepAliveResponse response) {}

                    @Override
                    public void onError(Throwable cause) {
                        ended.complete(Status.fromThrowable(cause));
                    }

                    @Override
                    public void onCompleted() {
                        ended.complete(Status.OK);
                    }
                });
        var blocked = fixture.member().block();
        stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(5).build());
        fixture.member().leaderId = 0;
        assertNoLeader(ended.orTimeout(20, TimeUnit.SECONDS).join());
        blocked.release();
        assertThat(fixture.put("a", "1").getHeader().getRevision()).isEqualTo(2);
    }
}
