package io.althing.protocol.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.zookeeper.state.SessionAttachment;
import io.althing.feature.zookeeper.state.TreeOperation;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Reads from a member that has not applied a write of another client yet.
@Timeout(120)
class LinearizableReadsTest {
    /// Returns the version of the root that the client reads.
    private static int readBehindWrite(ZooKeeperFixture server, ZooKeeper client) throws Exception {
        var change = new TreeOperation.SetData("/", null, TreeOperation.ANY_VERSION);
        var write = new ZooKeeperRequest.Write(SessionAttachment.NONE, List.of(), false, List.of(change));
        var blocked = server.member.block();
        server.member.write(write.command(), _ -> {});
        var version = new CompletableFuture<Integer>();
        client.exists("/", false, (_, _, _, stat) -> version.complete(stat == null ? -1 : stat.getVersion()), null);
        while (!version.isDone() && server.figure("zk_outstanding_requests") == 0) {
            LockSupport.parkNanos(1_000_000);
        }
        blocked.release();
        return version.get();
    }

    @Test
    void withTheOptionEachReadWaitsForEarlierWrites() throws Exception {
        try (var server = new ZooKeeperFixture(Map.of(ZooKeeperProtocolModule.LINEARIZABLE_READS, "true"))) {
            var client = server.client();
            assertThat(readBehindWrite(server, client)).isEqualTo(1);
            assertThat(readBehindWrite(server, client)).isEqualTo(2);
        }
    }

    @Test
    void withoutItAReadReturnsWhatTheMemberHasApplied() throws Exception {
        try (var server = new ZooKeeperFixture()) {
            assertThat(readBehindWrite(server, server.client())).isZero();
        }
    }
}
