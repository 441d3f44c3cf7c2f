package io.althing.protocol.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.store.memory.HeapShare;
import java.io.EOFException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Clients that need much memory.
class GreedyClientTest {
    private static final int NO_NODE = KeeperException.Code.NONODE.intValue();

    /// All numbers from it on have the same length.
    private static final int FIRST_NUMBER = 1_000;

    private static long watchCount(ZooKeeperFixture server) throws Exception {
        return server.figure("zk_watch_count");
    }

    /// `-Dalthing.effort=17` sets a million. Those that exceed the client's part of the heap end
    /// its connection.
    @Test
    void manyWatchesAreSetAndRemoved() throws Exception {
        int batches = 2 * Integer.getInteger("althing.effort", 1);
        int perBatch = 30_000;
        long promisedCount = HeapShare.WATCHES.bytes() / 3 * 2 / 200;
        try (var server = new ZooKeeperFixture()) {
            var writer = server.client();
            int count = 0;
            try (var client = RawClient.connected(server.port())) {
                for (int batch = 0; batch < batches; batch++) {
                    String prefix = "/" + batch + "-";
                    List<String> paths = IntStream.range(0, perBatch)
                            .mapToObj(i -> prefix + i)
                            .toList();
                    client.send(-8, ZooDefs.OpCode.setWatches, new SetWatches(0, List.of(), paths, List.of()));
                    assertThat(client.header().getErr()).isZero();
                    count += perBatch;
                }
                assertThat(watchCount(server)).isEqualTo(count);
                writer.create("/1-3", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                assertThat(client.header().getXid()).isEqualTo(-1);
            } catch (EOFException _) {
                System.out.println("disconnected after " + count + " watches");
                assertThat(count + perBatch).isGreaterThan(Math.toIntExact(promisedCount));
            }
            assertThat(writer.exists("/", false)).isNotNull();
            long endNanos = System.nanoTime() + 60_000_000_000L;
            while (watchCount(server) > 0) {
                assertThat(System.nanoTime()).isLessThan(endNanos);
                LockSupport.parkNanos(1_000_000);
            }
        }
    }

    /// Long paths make the watches large, so that few of them reach the limit.
    @Test
    @Tag("extended")
    void aClientWithTooManyWatchesGetsAnErrorAndKeepsThem() throws Exception {
        String longName = "/" + "x".repeat(1_000_000);
        long countMax = HeapShare.WATCHES.bytes() / longName.length() + 2;
        byte[] request = RawClient.bytes(
                new RequestHeader(0, ZooDefs.OpCode.exists), new ExistsRequest(longName + FIRST_NUMBER, true));
        try (var server = new ZooKeeperFixture();
                var client = RawClient.connected(server.port())) {
            int count = 0;
            int error = NO_NODE;
            while (error == NO_NODE && count < countMax) {
                // To encode each request takes much longer. After the path there is one more byte.
                byte[] number = Integer.toString(FIRST_NUMBER + count).getBytes(StandardCharsets.US_ASCII);
                System.arraycopy(number, 0, request, request.length - 1 - number.length, number.length);
                client.sendFrame(request);
                error = client.header().getErr();
                count++;
            }
            assertThat(error).isEqualTo(KeeperException.Code.QUOTAEXCEEDED.intValue());
            client.send(count, ZooDefs.OpCode.exists, new ExistsRequest("/", false));
            assertThat(client.header().getErr()).as("without a watch").isZero();
            assertThat(server.client().exists("/", true))
                    .as("of another client")
                    .isNotNull();
            assertThat(watchCount(server)).isEqualTo(count);
        }
    }

    @Test
    @Tag("extended")
    void aClientThatDoesNotReadItsEventsIsDisconnected() throws Exception {
        String path = "/" + "x".repeat(10_000);
        int changesInOneRequest = 50;
        int requests = 70;
        try (var server = new ZooKeeperFixture();
                var client = RawClient.connected(server.port())) {
            var writer = server.client();
            writer.create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            client.send(1, ZooDefs.OpCode.addWatch, new AddWatchRequest(path, AddWatchMode.PERSISTENT.getMode()));
            assertThat(client.header().getErr()).isZero();
            var changes = new ArrayList<Op>();
            for (int i = 0; i < changesInOneRequest; i++) {
                changes.add(Op.setData(path, null, -1));
            }
            for (int i = 0; i < requests; i++) {
                writer.multi(changes);
            }
            assertThat(client.rest().length()).isLessThan(requests * changesInOneRequest * path.length());
        }
    }

    @Test
    void aTransactionOfManyChecksOfALongAclIsRefused() throws Exception {
        var acl = new ArrayList<>(ZooDefs.Ids.OPEN_ACL_UNSAFE);
        IntStream.range(1, 1_000)
                .forEach(user -> acl.add(new ACL(ZooDefs.Perms.ALL, new Id("digest", user + ":hash"))));
        try (var server = new ZooKeeperFixture()) {
            var client = server.client();
            client.create("/a", null, acl, CreateMode.PERSISTENT);
            assertThatThrownBy(() -> client.multi(Collections.nCopies(49_000, Op.check("/a", 0))))
                    .isInstanceOf(KeeperException.BadArgumentsException.class);
            assertThat(client.multi(Collections.nCopies(100, Op.check("/a", 0))))
                    .hasSize(100);
        }
    }

    @Test
    void queuedRequestsAreChargedToTheirConnection() throws Exception {
        byte[] data = new byte[1_000_000];
        try (var server = new ZooKeeperFixture();
                var client = RawClient.connected(server.port())) {
            var blocked = server.member.block();
            // The first request goes to the member.
            for (int i = 0; i < 3; i++) {
                client.send(i, ZooDefs.OpCode.setData, new SetDataRequest("/", data, -1));
            }
            long endNanos = System.nanoTime() + 60_000_000_000L;
            while (server.heldByConnections.get() < 2L * data.length) {
                assertThat(System.nanoTime()).isLessThan(endNanos);
                LockSupport.parkNanos(1_000_000);
            }
            blocked.release();
            for (int i = 0; i < 3; i++) {
                assertThat(client.header().getErr()).isZero();
            }
            assertThat(server.heldByConnections.get()).isLessThan(2L * data.length);
        }
    }
}
