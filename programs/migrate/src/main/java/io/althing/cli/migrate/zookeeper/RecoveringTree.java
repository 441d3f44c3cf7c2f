package io.althing.cli.migrate.zookeeper;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.jute.InputArchive;
import org.apache.zookeeper.KeeperException.NoNodeException;
import org.apache.zookeeper.KeeperException.NodeExistsException;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.DataTree;
import org.jspecify.annotations.Nullable;

/// ZooKeeper's tree, corrected for the replay of transactions that its snapshot already contains.
///
/// A snapshot is *fuzzy*: the server goes on changing the tree while it writes one. In two cases,
/// the replay of ZooKeeper 3.9.6 does not restore the tree that the server had:
///
/// - A snapshot begins with a numbered table of ACLs, so its nodes can have newer numbers that the
///   table lacks. The replay then fails (ZOOKEEPER-4689). This class keeps each node's ACL by value.
/// - If a node was deleted and created again, the replay deletes the new node, but not its children.
///   It then takes these for existing, and never links them to their parent. This class replaces a
///   node that exists when its creation is replayed.
final class RecoveringTree extends DataTree {
    private final Map<String, List<ACL>> acls;

    RecoveringTree() {
        // The constructor of DataTree already sets an ACL.
        acls = new HashMap<>();
        super();
    }

    /// Returns the paths of all nodes, with parents before their children.
    List<String> paths() {
        List<String> paths = new ArrayList<>(List.of("/"));
        for (int i = 0; i < paths.size(); i++) {
            String parent = paths.get(i);
            getNode(parent).getChildren().stream()
                    .sorted()
                    .forEach(name -> paths.add((parent.equals("/") ? "" : parent) + "/" + name));
        }
        return paths;
    }

    /// Returns the ACL of a node, unless neither the snapshot nor a transaction had it.
    Optional<List<ACL>> acl(String path) {
        return Optional.ofNullable(acls.get(path));
    }

    @Override
    public void deserialize(InputArchive archive, String tag) throws IOException {
        super.deserialize(archive, tag);
        acls.clear();
        for (String path : paths()) {
            try {
                acls.put(path, super.getACL(getNode(path)));
            } catch (RuntimeException _) {
                // The ACL is newer than the table, so a transaction of the log sets it.
            }
        }
    }

    @Override
    public void createNode(
            String path,
            byte[] data,
            List<ACL> acl,
            long ephemeralOwner,
            int parentCVersion,
            long zxid,
            long time,
            @Nullable Stat outputStat)
            throws NoNodeException, NodeExistsException {
        // This loses nothing: all that happened to the node and below it follows in the log.
        if (getNode(path) != null) {
            deleteNode(path, zxid);
        }
        super.createNode(path, data, acl, ephemeralOwner, parentCVersion, zxid, time, outputStat);
        acls.put(path, acl);
    }

    @Override
    public Stat setACL(String path, List<ACL> acl, int version) throws NoNodeException {
        Stat stat = super.setACL(path, acl, version);
        acls.put(path, acl);
        return stat;
    }

    /// The replay calls this only to decide who may see the event of a watch, and here are no watches.
    @Override
    public List<ACL> getACL(DataNode node) {
        return List.of();
    }
}
