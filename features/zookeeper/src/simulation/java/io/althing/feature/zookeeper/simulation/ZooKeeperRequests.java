package io.althing.feature.zookeeper.simulation;

import io.althing.feature.zookeeper.state.AclEntry;
import io.althing.feature.zookeeper.state.Identity;
import io.althing.feature.zookeeper.state.NodeKind;
import io.althing.feature.zookeeper.state.SessionAttachment;
import io.althing.feature.zookeeper.state.TreeOperation;
import io.althing.feature.zookeeper.state.Znode;
import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Generates one client's random changes of a small tree. The changes are based on a member's
/// state, so many of them succeed. That state may be out of date, so some of them fail.
final class ZooKeeperRequests {
    private static final int CHILDREN_MAX = 5;
    private static final int PATH_LENGTH_MAX = 24;
    private static final String ROOT = "/";
    private static final List<String> NAMES = List.of("a", "b", "c", "d");

    private final RandomGenerator random;
    private final String client;
    private final List<Identity> identities;
    private long lastValue;

    ZooKeeperRequests(int client, RandomGenerator random) {
        this.client = "client " + client;
        this.random = random;
        this.identities = List.of(new Identity("digest", "user" + client % 2 + ":secret"));
    }

    /// Returns a random path. It is usually the path of an existing node, and sometimes a path that
    /// may not exist.
    String path(ZnodeTree tree) {
        String path = existing(tree);
        return path.equals(ROOT) || random.nextInt(8) == 0 ? child(path, name()) : path;
    }

    private String existing(ZnodeTree tree) {
        String path = ROOT;
        while (true) {
            List<String> children = children(tree, path);
            if (children.isEmpty() || random.nextInt(3) == 0) {
                return path;
            }
            path = child(path, children.get(random.nextInt(children.size())));
        }
    }

    private static List<String> children(ZnodeTree tree, String path) {
        return tree.children(path).stream()
                .filter(name -> !name.equals("zookeeper"))
                .toList();
    }

    private static String child(String parent, String name) {
        return parent.equals(ROOT) ? ROOT + name : parent + "/" + name;
    }

    private String name() {
        return NAMES.get(random.nextInt(NAMES.size()));
    }

    ZooKeeperRequest write(ZnodeTree tree, SessionAttachment session) {
        boolean isTransaction = random.nextInt(4) == 0;
        int count = isTransaction ? random.nextInt(1, 5) : 1;
        List<TreeOperation> operations = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            operations.add(operation(tree));
        }
        return new ZooKeeperRequest.Write(session, identities, isTransaction, operations);
    }

    private TreeOperation operation(ZnodeTree tree) {
        String path = path(tree);
        return switch (random.nextInt(12)) {
            case 0, 1, 2, 3, 4, 5 -> create(tree);
            case 6, 7 -> new TreeOperation.SetData(path, data(), version(tree.find(path)));
            case 8, 9 -> new TreeOperation.Delete(path, version(tree.find(path)));
            case 10 -> new TreeOperation.SetAcl(path, acl(), TreeOperation.ANY_VERSION);
            default -> new TreeOperation.CheckVersion(path, version(tree.find(path)));
        };
    }

    /// Returns the creation of a random node. To keep the tree small, it returns a deletion instead
    /// if the chosen parent has many children or a long path.
    private TreeOperation create(ZnodeTree tree) {
        String parent = existing(tree);
        List<String> siblings = children(tree, parent);
        if (siblings.size() >= CHILDREN_MAX || parent.length() >= PATH_LENGTH_MAX) {
            String path = siblings.isEmpty() ? parent : child(parent, siblings.getFirst());
            return new TreeOperation.Delete(path, TreeOperation.ANY_VERSION);
        }
        boolean isSequential = random.nextInt(3) == 0;
        NodeKind kind = NodeKind.values()[random.nextInt(NodeKind.values().length)];
        return new TreeOperation.Create(
                child(parent, isSequential ? "n" : name()),
                data(),
                acl(),
                kind,
                isSequential,
                kind == NodeKind.TTL ? random.nextLong(1, 3_000) : 0);
    }

    private @Nullable Bytes data() {
        return switch (random.nextInt(6)) {
            case 0 -> null;
            case 1 -> Bytes.EMPTY;
            default -> Bytes.utf8(client + " writes " + ++lastValue);
        };
    }

    private int version(@Nullable Znode node) {
        return node == null || random.nextBoolean()
                ? TreeOperation.ANY_VERSION
                : node.stat().version();
    }

    /// Returns a random ACL. Usually it is open to all; sometimes it allows other users only to
    /// read.
    private List<AclEntry> acl() {
        return random.nextInt(8) == 0
                ? List.of(new AclEntry(AclEntry.ALL, "auth", ""), new AclEntry(AclEntry.READ, "world", "anyone"))
                : List.of(AclEntry.ANYONE);
    }
}
