package io.althing.golden;

import static io.althing.store.data.Bytes.utf8;

import io.althing.feature.zookeeper.state.AclEntry;
import io.althing.feature.zookeeper.state.Identity;
import io.althing.feature.zookeeper.state.NodeKind;
import io.althing.feature.zookeeper.state.SessionAttachment;
import io.althing.feature.zookeeper.state.TreeOperation;
import io.althing.feature.zookeeper.state.TreeOperation.CheckVersion;
import io.althing.feature.zookeeper.state.TreeOperation.Create;
import io.althing.feature.zookeeper.state.TreeOperation.Delete;
import io.althing.feature.zookeeper.state.TreeOperation.SetAcl;
import io.althing.feature.zookeeper.state.TreeOperation.SetData;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import io.althing.feature.zookeeper.state.ZooKeeperRequest.AttachSession;
import io.althing.feature.zookeeper.state.ZooKeeperRequest.BeginImport;
import io.althing.feature.zookeeper.state.ZooKeeperRequest.CloseSession;
import io.althing.feature.zookeeper.state.ZooKeeperRequest.CreateSession;
import io.althing.feature.zookeeper.state.ZooKeeperRequest.DeleteDue;
import io.althing.feature.zookeeper.state.ZooKeeperRequest.DeleteImported;
import io.althing.feature.zookeeper.state.ZooKeeperRequest.ImportNodes;
import io.althing.feature.zookeeper.state.ZooKeeperRequest.ImportedNode;
import io.althing.feature.zookeeper.state.ZooKeeperRequest.Write;
import io.althing.feature.zookeeper.state.ZooKeeperResponse;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import java.util.List;

/// Every operation and table of the feature `zookeeper`.

record ZooKeeperScenario(Recording log) {
    private static final Bytes PASSWORD = utf8("example password");
    private static final List<AclEntry> OPEN = List.of(AclEntry.ANYONE);

    void run() {
        write(new BeginImport(1L << 32, "snapshot.100000000"));
        write(new ImportNodes(List.of(imported("/imported"), imported("/deleted"))));
        write(new DeleteImported(List.of("/deleted")));

        SessionAttachment first = attach(new CreateSession(Recording.LONG, PASSWORD, "192.0.2.1:1"));
        SessionAttachment kept = attach(new AttachSession(first.session(), PASSWORD, "192.0.2.1:2"));
        write(kept, create("/app", NodeKind.PERSISTENT), create("/app/deleted", NodeKind.CONTAINER));
        write(kept, new Create("/app/lock-", null, OPEN, NodeKind.EPHEMERAL, true, 0));
        write(kept, new Create("/ttl", utf8("data"), OPEN, NodeKind.TTL, false, Recording.LONG.toMillis()));
        write(kept, new CheckVersion("/app", 0), new SetData("/app", utf8("large ".repeat(500)), 0));
        write(kept, new SetAcl("/imported", List.of(new AclEntry(AclEntry.READ, "ip", "192.0.2.0/24")), -1));
        write(kept, new Delete("/app/deleted", 0));

        SessionAttachment closed = attach(new CreateSession(Recording.LONG, PASSWORD, "192.0.2.2:1"));
        write(closed, create("/app/closed", NodeKind.EPHEMERAL));
        var lock = new Write(closed, List.of(), false, List.of(create("/app/lock", NodeKind.EPHEMERAL)));
        write(new ZooKeeperRequest.ForceRelease("/app/lock", ((ZooKeeperResponse.Done) write(lock)).zxid()));
        write(new DeleteDue());
        write(new CloseSession(closed));
    }

    private ModuleResponse write(ZooKeeperRequest request) {
        return log.write(ZooKeeperModule.MACHINE, request).response();
    }

    private void write(SessionAttachment session, TreeOperation... operations) {
        var identities = List.of(new Identity("ip", "192.0.2.1"));
        write(new Write(session, identities, operations.length > 1, List.of(operations)));
    }

    private SessionAttachment attach(ZooKeeperRequest request) {
        return ((ZooKeeperResponse.Attached) write(request)).session();
    }

    private static Create create(String path, NodeKind kind) {
        return new Create(path, utf8("data"), OPEN, kind, false, 0);
    }

    private static ImportedNode imported(String path) {
        return new ImportedNode(path, utf8("data"), OPEN, NodeKind.PERSISTENT, 0, 1, 2, 3, 4, 5, 6, 7, 8);
    }
}
