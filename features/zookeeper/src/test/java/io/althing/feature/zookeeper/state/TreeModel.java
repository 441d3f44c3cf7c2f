package io.althing.feature.zookeeper.state;

import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The tree as a plain map, to compare with the state machine. One subtree, `/a`, may have hard
/// limits.
final class TreeModel {
    static final class Node implements Cloneable {
        @Nullable
        Bytes data = Bytes.EMPTY;

        List<AclEntry> acl = TreeFixture.OPEN;
        NodeKind kind = NodeKind.PERSISTENT;
        long ttlMillis;
        long owner;
        long czxid;
        long mzxid;
        long pzxid;
        long ctimeMillis;
        long mtimeMillis;
        int version;
        int aversion;
        int createdChildren;
        int deletedChildren;

        int size() {
            return data == null ? 0 : data.length();
        }

        Node copy() {
            try {
                return (Node) clone();
            } catch (CloneNotSupportedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    static final class Failure extends RuntimeException {
        private static final long serialVersionUID = 1L;
        final ZooKeeperError error;

        Failure(ZooKeeperError error) {
            this.error = error;
        }
    }

    TreeMap<String, Node> nodes = new TreeMap<>(Map.of("/", new Node()));
    final Set<Long> sessions = new TreeSet<>();
    int countLimit = Integer.MAX_VALUE;
    int bytesLimit = Integer.MAX_VALUE;

    List<String> children(String path) {
        String prefix = path.equals("/") ? "/" : path + "/";
        return nodes.keySet().stream()
                .filter(each -> each.startsWith(prefix) && each.length() > prefix.length())
                .map(each -> each.substring(prefix.length()))
                .filter(name -> name.indexOf('/') < 0)
                .toList();
    }

    List<String> below(String path) {
        return nodes.keySet().stream()
                .filter(each -> each.equals(path) || each.startsWith(path + "/"))
                .toList();
    }

    int bytesBelow(String path) {
        return below(path).stream().mapToInt(each -> nodes.get(each).size()).sum();
    }

    NodeStat stat(String path) {
        Node node = nodes.get(path);
        // The only reserved child of the root that counts.
        int reserved = path.equals("/") ? 1 : 0;
        return new NodeStat(
                node.czxid,
                node.mzxid,
                node.ctimeMillis,
                node.mtimeMillis,
                node.version,
                node.createdChildren + node.deletedChildren - reserved,
                node.aversion,
                node.owner,
                node.size(),
                children(path).size() + reserved,
                node.pzxid);
    }

    List<String> due(long timeMillis) {
        var due = new ArrayList<String>();
        nodes.forEach((path, node) -> {
            boolean isDue = switch (node.kind) {
                case CONTAINER -> node.createdChildren > 0;
                case TTL -> timeMillis - node.mtimeMillis > node.ttlMillis;
                default -> false;
            };
            if (isDue && children(path).isEmpty()) {
                due.add(path);
            }
        });
        return due;
    }

    private long timeMillis;

    /// Applies all operations, or none.
    ///
    /// @return the paths
    List<String> apply(ZooKeeperRequest.Write write, long nowMillis, long zxid) {
        timeMillis = nowMillis;
        var before = new TreeMap<String, Node>();
        nodes.forEach((path, node) -> before.put(path, node.copy()));
        try {
            return write.operations().stream()
                    .map(operation -> apply(operation, write, zxid))
                    .toList();
        } catch (Failure e) {
            nodes = before;
            throw e;
        }
    }

    private String apply(TreeOperation operation, ZooKeeperRequest.Write write, long zxid) {
        String path = operation.path();
        switch (operation) {
            case TreeOperation.Create create -> {
                return create(create, write, zxid);
            }
            case TreeOperation.Delete(var _, var version) -> {
                require(!path.equals("/"), ZooKeeperError.BAD_ARGUMENTS);
                allow(find(parent(path)), AclEntry.DELETE, write);
                expect(find(path).version, version);
                require(children(path).isEmpty(), ZooKeeperError.NOT_EMPTY);
                remove(path, zxid);
            }
            case TreeOperation.SetData(var _, var data, var version) -> {
                Node node = find(path);
                allow(node, AclEntry.WRITE, write);
                int added = (data == null ? 0 : data.length()) - node.size();
                require(
                        !isLimited(path) || added == 0 || bytesBelow("/a") + added <= bytesLimit,
                        ZooKeeperError.QUOTA_EXCEEDED);
                expect(node.version, version);
                node.data = data;
                node.version++;
                node.mzxid = zxid;
                node.mtimeMillis = timeMillis;
            }
            case TreeOperation.SetAcl(var _, var acl, var version) -> {
                var resolved = resolve(acl, write);
                Node node = find(path);
                allow(node, AclEntry.ADMIN, write);
                expect(node.aversion, version);
                node.acl = resolved;
                node.aversion++;
            }
            case TreeOperation.CheckVersion(var _, var version) -> {
                allow(find(path), AclEntry.READ, write);
                expect(find(path).version, version);
            }
        }
        return path;
    }

    private String create(TreeOperation.Create create, ZooKeeperRequest.Write write, long zxid) {
        var acl = resolve(create.acl(), write);
        Node parent = find(parent(create.path()));
        allow(parent, AclEntry.CREATE, write);
        String path = create.path() + (create.isSequential() ? "%010d".formatted(parent.createdChildren) : "");
        require(!nodes.containsKey(path), ZooKeeperError.NODE_EXISTS);
        require(parent.owner == 0, ZooKeeperError.NO_CHILDREN_FOR_EPHEMERALS);
        var node = new Node();
        node.data = create.data();
        require(
                !isLimited(path)
                        || below("/a").size() < countLimit
                                && (node.size() == 0 || bytesBelow("/a") + node.size() <= bytesLimit),
                ZooKeeperError.QUOTA_EXCEEDED);
        node.acl = acl;
        node.kind = create.kind();
        node.ttlMillis = create.ttlMillis();
        node.owner = create.kind() == NodeKind.EPHEMERAL ? write.session().session() : 0;
        node.czxid = zxid;
        node.mzxid = zxid;
        node.pzxid = zxid;
        node.ctimeMillis = timeMillis;
        node.mtimeMillis = timeMillis;
        parent.createdChildren++;
        parent.pzxid = zxid;
        nodes.put(path, node);
        return path;
    }

    void remove(String path, long zxid) {
        nodes.remove(path);
        Node parent = find(parent(path));
        parent.deletedChildren++;
        parent.pzxid = zxid;
    }

    void end(long session, long zxid) {
        sessions.remove(session);
        for (String path : ephemerals(session)) {
            remove(path, zxid);
        }
    }

    List<String> ephemerals(long session) {
        return nodes.keySet().stream()
                .filter(path -> nodes.get(path).owner == session)
                .toList();
    }

    static boolean isLimited(String path) {
        return path.equals("/a") || path.startsWith("/a/");
    }

    private static String parent(String path) {
        return path.lastIndexOf('/') == 0 ? "/" : path.substring(0, path.lastIndexOf('/'));
    }

    private Node find(String path) {
        Node node = nodes.get(path);
        require(node != null, ZooKeeperError.NO_NODE);
        return node;
    }

    /// ACLs here have one entry: for all clients, for the user `ann`, or for `auth`.
    private static List<AclEntry> resolve(List<AclEntry> acl, ZooKeeperRequest.Write write) {
        require(!acl.isEmpty(), ZooKeeperError.INVALID_ACL);
        var entry = acl.getFirst();
        if (!entry.scheme().equals("auth")) {
            return acl;
        }
        var user = write.identities().getLast();
        require(user.scheme().equals("digest"), ZooKeeperError.INVALID_ACL);
        return List.of(new AclEntry(entry.permissions(), "digest", user.id()));
    }

    private static void allow(Node node, int permission, ZooKeeperRequest.Write write) {
        var entry = node.acl.getFirst();
        boolean isMeant = entry.scheme().equals("world")
                || entry.id().equals(write.identities().getLast().id());
        boolean isSuper = write.identities().getLast().scheme().equals("super");
        require(isSuper || isMeant && (entry.permissions() & permission) != 0, ZooKeeperError.NO_AUTH);
    }

    private static void expect(int version, int expected) {
        require(expected == -1 || expected == version, ZooKeeperError.BAD_VERSION);
    }

    private static void require(boolean holds, ZooKeeperError error) {
        if (!holds) {
            throw new Failure(error);
        }
    }
}
