package io.althing.acceptance.etcdctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.althing.acceptance.Etcdctl;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.CampaignResponse;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.ResignRequest;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.LockResponse;
import io.etcd.jetcd.api.lock.UnlockRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// `etcdctl lock` and `etcdctl elect` build locks and elections from keys and watches. They share
/// one queue with callers of the Lock and Election services.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EtcdctlLocksTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String ID = "[0-9a-f]+";

    @TempDir
    static Path root;

    private static TestCluster cluster;
    private static Etcdctl etcdctl;
    private static final List<ManagedChannel> channels = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        Etcdctl.assumeInstalled();
        cluster = TestCluster.ofProcesses(root, 3).startAll();
        etcdctl = new Etcdctl(cluster);
        for (int i = 0; i < 3; i++) {
            channels.add(NettyChannelBuilder.forAddress("127.0.0.1", cluster.clientPort(i))
                    .usePlaintext()
                    .build());
        }
    }

    @AfterAll
    static void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        if (cluster != null) {
            cluster.close();
        }
    }

    private EtcdctlSession open(String... arguments) throws IOException {
        return new EtcdctlSession(etcdctl.launch(arguments));
    }

    private long lease(int member) {
        return LeaseGrpc.newBlockingStub(channels.get(member))
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(120).build())
                .getID();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private ListenableFuture<LockResponse> lock(String name, int member, long lease) {
        return LockGrpc.newFutureStub(channels.get(member))
                .lock(LockRequest.newBuilder()
                        .setName(bytes(name))
                        .setLease(lease)
                        .build());
    }

    private static <A> A get(ListenableFuture<A> answer) throws Exception {
        return answer.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    private void unlock(int member, LockResponse held) {
        LockGrpc.newBlockingStub(channels.get(member))
                .withDeadlineAfter(LIMIT.toSeconds(), TimeUnit.SECONDS)
                .unlock(UnlockRequest.newBuilder().setKey(held.getKey()).build());
    }

    private void awaitQueue(int member, String name, int places) {
        RangeRequest count = RangeRequest.newBuilder()
                .setKey(bytes(name + "/"))
                .setRangeEnd(bytes(name + "0"))
                .setCountOnly(true)
                .build();
        Polling.await(
                places + " in the queue",
                () -> KVGrpc.newBlockingStub(channels.get(member)).range(count).getCount() == places);
    }

    @Test
    void lockServiceAndKeyBasedLocksShareOneQueue() throws Exception {
        LockResponse held = get(lock("l", 0, lease(0)));
        try (EtcdctlSession second = open("lock", "--ttl=60", "l")) {
            awaitQueue(1, "l", 2);
            var third = lock("l", 1, lease(1));
            awaitQueue(2, "l", 3);
            try (EtcdctlSession fourth = open("lock", "--ttl=60", "l")) {
                awaitQueue(0, "l", 4);
                assertThat(second.output()).isEmpty();
                unlock(2, held);
                second.await("l/" + ID + "\n+");
                assertThat(third).isNotDone();
                second.end();
                LockResponse next = get(third);
                assertThat(fourth.output()).isEmpty();
                unlock(0, next);
                fourth.await("l/" + ID + "\n+");
            }
        }
    }

    @Test
    void electionServiceAndKeyBasedElectionsShareOneQueue() throws Exception {
        try (EtcdctlSession first = open("elect", "e", "one")) {
            first.await("e/" + ID + "\none\n");
            ListenableFuture<CampaignResponse> second = ElectionGrpc.newFutureStub(channels.get(1))
                    .campaign(CampaignRequest.newBuilder()
                            .setName(bytes("e"))
                            .setLease(lease(1))
                            .setValue(bytes("two"))
                            .build());
            awaitQueue(1, "e", 2);
            try (EtcdctlSession third = open("elect", "e", "three")) {
                awaitQueue(1, "e", 3);
                assertThat(second).isNotDone();
                first.end();
                var leader = get(second).getLeader();
                assertThat(third.output()).isEmpty();
                ElectionGrpc.newBlockingStub(channels.get(2))
                        .resign(ResignRequest.newBuilder().setLeader(leader).build());
                third.await("e/" + ID + "\nthree\n");
            }
        }
    }

    /// The last one, because the others need all members.
    @Test
    @Order(Integer.MAX_VALUE)
    void queuesSurviveAKilledLeader() throws Exception {
        int leader = cluster.leader();
        int one = (leader + 1) % 3;
        int two = (leader + 2) % 3;
        LockResponse held = get(lock("k", one, lease(one)));
        long atLeader = lease(one);
        var second = lock("k", leader, atLeader);
        awaitQueue(one, "k", 2);
        var third = lock("k", two, lease(two));
        awaitQueue(one, "k", 3);
        try (EtcdctlSession fourth = open("lock", "--ttl=60", "k")) {
            awaitQueue(one, "k", 4);
            awaitWatchStream();
            cluster.kill(leader);
            assertThat(catchFailure(second)).contains("UNAVAILABLE");
            var again = lock("k", two, atLeader);
            unlock(one, held);
            LockResponse next = get(again);
            assertThat(next.getKey()).isEqualTo(bytes("k/" + Long.toHexString(atLeader)));
            assertThat(third).isNotDone();
            unlock(one, next);
            next = get(third);
            // It may have sent a request to the killed member, and prints a warning.
            assertThat(fourth.output()).doesNotContainPattern("k/" + ID);
            unlock(two, next);
            fourth.await("(.*\n)?k/" + ID + "\n+");
        }
    }

    /// etcdctl gives up if its member stops before the response with its key has arrived, even if
    /// the key exists. After that response it watches.
    private void awaitWatchStream() {
        Polling.await(
                "etcdctl watches",
                () -> IntStream.range(0, 3)
                                .mapToLong(i -> cluster.metric(i, "etcd_debugging_mvcc_watch_stream_total"))
                                .sum()
                        == 1);
    }

    private static String catchFailure(ListenableFuture<?> answer) throws Exception {
        try {
            return "answered: " + get(answer);
        } catch (ExecutionException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
