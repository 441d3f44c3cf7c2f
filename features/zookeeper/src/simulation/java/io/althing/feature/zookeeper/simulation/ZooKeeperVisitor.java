package io.althing.feature.zookeeper.simulation;

import io.althing.feature.zookeeper.state.AclEntry;
import io.althing.feature.zookeeper.state.NodeKind;
import io.althing.feature.zookeeper.state.TreeOperation;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import io.althing.feature.zookeeper.state.ZooKeeperResponse;
import io.althing.simulation.workload.Visit;
import io.althing.simulation.workload.Visitor;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.stream.Stream;

/// Abandons a session with an ephemeral node in a container, and a node with a time to live.
final class ZooKeeperVisitor implements Visitor {

    @Override
    public void visit(Visit visit) {

        var create = new ZooKeeperRequest.CreateSession(Visit.TTL, Bytes.utf8("password"), "192.0.2.1:1");
        if (visit.write(ZooKeeperModule.MACHINE, create) instanceof ZooKeeperResponse.Attached attached) {
            String path = "/" + visit.name("lock");
            Stream.of(
                            node(path, NodeKind.CONTAINER, 0),
                            node(path + "/owner", NodeKind.EPHEMERAL, 0),
                            node(path + "-ttl", NodeKind.TTL, 60_000))
                    .forEach(operation -> visit.write(
                            ZooKeeperModule.MACHINE,
                            new ZooKeeperRequest.Write(attached.session(), List.of(), false, List.of(operation))));
        }
    }

    private static TreeOperation node(String path, NodeKind kind, long ttlMillis) {
        return new TreeOperation.Create(path, Bytes.utf8("data"), List.of(AclEntry.ANYONE), kind, false, ttlMillis);
    }
}
