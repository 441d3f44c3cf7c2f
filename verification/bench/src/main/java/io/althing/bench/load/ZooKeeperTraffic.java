package io.althing.bench.load;

import static io.althing.bench.harness.LoadSetting.KEYS;
import static io.althing.bench.harness.LoadSetting.OUTSTANDING;

import io.althing.bench.client.LoadSession;
import io.althing.bench.harness.Turn;
import io.althing.testkit.load.LoadDriver;
import io.althing.testkit.load.LoadDriver.Request;
import java.io.IOException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.SetDataRequest;

/// Requests of ZooKeeper's protocol.
final class ZooKeeperTraffic {
    private ZooKeeperTraffic() {}

    /// A server that has just started may accept a connection and never respond.
    static LoadSession session(Turn turn, int client) throws IOException {
        return turn.own(Turn.retry(() -> LoadSession.open(address(turn, client)).get(3, TimeUnit.SECONDS)));
    }

    private static String address(Turn turn, int client) {
        return turn.cluster().address("zookeeper", client);
    }

    private static CompletionStage<?> create(LoadSession session, String path, byte[] value, CreateMode mode) {
        return session.request(
                OpCode.create, new CreateRequest(path, value, ZooDefs.Ids.OPEN_ACL_UNSAFE, mode.toFlag()));
    }

    private static IntFunction<LoadSession> fill(Turn turn, String prefix) throws Exception {
        var sessions = turn.connections(i -> session(turn, i));
        LoadDriver.sendAll(
                turn.count(KEYS),
                turn.count(OUTSTANDING),
                (client, key) ->
                        create(sessions.apply(client), prefix + key, turn.randomValue(), CreateMode.PERSISTENT));
        return sessions;
    }

    static Request writes(Turn turn) throws Exception {
        var sessions = fill(turn, "/key-");
        var values = turn.connections(_ -> turn.randomValue());
        return client -> sessions.apply(client)
                .request(OpCode.setData, new SetDataRequest("/key-" + turn.randomKey(), values.apply(client), -1));
    }

    static Request reads(Turn turn) throws Exception {
        var sessions = fill(turn, "/read-");
        return client ->
                sessions.apply(client).request(OpCode.getData, new GetDataRequest("/read-" + turn.randomKey(), false));
    }

    static Request sessions(Turn turn) throws Exception {
        turn.connections(i -> session(turn, i));
        return client -> LoadSession.open(address(turn, client))
                .thenCompose(first -> create(
                                first, "/client-" + first.identity().id(), new byte[0], CreateMode.EPHEMERAL)
                        .thenCompose(_ -> {
                            first.disconnect();
                            return LoadSession.open(address(turn, client + 1), first.identity());
                        }))
                // The server may close the connection of an ended session before the response arrives.
                .thenCompose(second -> second.request(OpCode.closeSession).handle((_, _) -> true));
    }
}
