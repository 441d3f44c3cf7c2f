package io.althing.feature.zookeeper.simulation;

import io.althing.feature.zookeeper.state.AclEntry;
import io.althing.feature.zookeeper.state.Identity;
import io.althing.feature.zookeeper.state.NodeKind;
import io.althing.feature.zookeeper.state.NodeStat;
import io.althing.feature.zookeeper.state.TreeEvent;
import io.althing.feature.zookeeper.state.TreeOperation;
import io.althing.feature.zookeeper.state.Znode;
import io.althing.feature.zookeeper.state.ZooKeeperError;
import io.althing.feature.zookeeper.state.ZooKeeperResponse;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// A reference model of ZooKeeper's tree, written from ZooKeeper's documentation and independently
/// of the state machine. It does not model invalid paths or the nodes below `/zookeeper`.
final class TreeModel {
    static final String ROOT = "/";

    /// @param created how many children were ever created
    /// @param deleted how many children were ever deleted
    private record Node(
            @Nullable Bytes data,
            List<AclEntry> acl,
            NodeKind kind,
            long ttlMillis,
            long owner,
            long czxid,
            long mzxid,
            long ctimeMillis,
            long mtimeMillis,
            int version,
            int aversion,
            int created,
            int deleted,
            long pzxid) {
        Node withData(@Nullable Bytes newData, long zxid, long timeMillis) {
            return new Node(
                    newData,
                    acl,
                    kind,
                    ttlMillis,
                    owner,
                    czxid,
                    zxid,
                    ctimeMillis,
                    timeMillis,
                    version + 1,
                    aversion,
                    created,
                    deleted,
                    pzxid);
        }

        Node withAcl(List<AclEntry> newAcl) {
            return new Node(
                    data,
                    newAcl,
                    kind,
                    ttlMillis,
                    owner,
                    czxid,
                    mzxid,
                    ctimeMillis,
                    mtimeMillis,
                    version,
                    aversion + 1,
                    created,
                    deleted,
                    pzxid);
        }

        Node withChildren(int newCreated, int newDeleted, long zxid) {
            return new Node(
                    data,
                    acl,
                    kind,
                    ttlMillis,
                    owner,
                    czxid,
                    mzxid,
                    ctimeMillis,
                    mtimeMillis,
                    version,
                    aversion,
                    newCreated,
                    newDeleted,
                    zxid);
        }

        /// Returns the node as clients see it. The root has one extra child, `/zookeeper`, which is
        /// not counted in `created`.
        Znode view(boolean isRoot) {
            int reserved = isRoot ? 1 : 0;
            int length = data == null ? 0 : data.length();
            return new Znode(
                    data,
                    acl,
                    kind,
                    kind == NodeKind.TTL ? ttlMillis : 0,
                    new NodeStat(
                            czxid,
                            mzxid,
                            ctimeMillis,
                            mtimeMillis,
                            version,
                            created + deleted - reserved,
                            aversion,
                            owner,
                            length,
                            created - deleted + reserved,
                            pzxid));
        }
    }

    /// Thrown when an operation fails. Earlier operations may already have changed the model.
    private static final class Refusal extends Exception {
        private static final long serialVersionUID = 1L;

        final ZooKeeperError error;

        Refusal(ZooKeeperError error) {
            super(error.name());
            this.error = error;
        }
    }

    private final TreeMap<String, Node> nodes;
    private final List<TreeEvent> events = new ArrayList<>();
    private long zxid;
    private Map<String, Long> observedMillis = Map.of();
    private @Nullable Long entryMillis;
    private boolean isChanged;

    private TreeModel(SortedMap<String, Node> nodes) {
        this.nodes = new TreeMap<>(nodes);
    }

    /// Returns the tree of a new cluster.
    static TreeModel empty() {
        Node root =
                new Node(Bytes.EMPTY, List.of(AclEntry.ANYONE), NodeKind.PERSISTENT, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
        return new TreeModel(new TreeMap<>(Map.of(ROOT, root)));
    }

    /// Returns a copy of this model, which one request with the given zxid then changes.
    TreeModel next(long newZxid) {
        TreeModel copy = new TreeModel(nodes);
        copy.zxid = newZxid;
        return copy;
    }

    /// Returns whether this model has changed since [#next] created it.
    boolean isChanged() {
        return isChanged;
    }

    /// Returns the changes that were made since [#next] created this model.
    List<TreeEvent> events() {
        return Collections.unmodifiableList(events);
    }

    /// Returns all nodes, keyed by path.
    SortedMap<String, Znode> view() {
        TreeMap<String, Znode> view = new TreeMap<>();
        nodes.forEach((path, node) -> view.put(path, node.view(path.equals(ROOT))));
        return view;
    }

    /// Executes the operations in order. If one fails, this model is left partly changed and must
    /// be discarded.
    ///
    /// @param times the modification times that the real nodes have, keyed by path
    ZooKeeperResponse execute(
            List<TreeOperation> operations, Map<String, Long> times, long session, List<Identity> identities) {
        observedMillis = times;
        entryMillis = null;
        List<ZooKeeperResponse.OperationResult> results = new ArrayList<>();
        for (TreeOperation operation : operations) {
            try {
                results.add(execute(operation, session, identities));
            } catch (Refusal e) {
                return new ZooKeeperResponse.Failed(e.error, results.size());
            }
        }
        return new ZooKeeperResponse.Done(zxid, results);
    }

    private ZooKeeperResponse.OperationResult execute(TreeOperation operation, long session, List<Identity> identities)
            throws Refusal {
        String path = operation.path();
        switch (operation) {
            case TreeOperation.Create create -> path = create(create, session, identities);
            case TreeOperation.Delete delete -> {
                allow(node(parent(path)), AclEntry.DELETE, identities);
                expect(node(path).version, delete.version());
                require(children(path).isEmpty(), ZooKeeperError.NOT_EMPTY);
                remove(path);
                return new ZooKeeperResponse.OperationResult(path, null);
            }
            case TreeOperation.SetData setData -> {
                Node node = node(path);
                allow(node, AclEntry.WRITE, identities);
                expect(node.version, setData.version());
                nodes.put(path, node.withData(setData.data(), zxid, timeOf(path, node.kind)));
                change(new TreeEvent(TreeEvent.Type.DATA_CHANGED, path));
            }
            case TreeOperation.SetAcl setAcl -> {
                List<AclEntry> acl = resolve(setAcl.acl(), identities);
                Node node = node(path);
                allow(node, AclEntry.ADMIN, identities);
                expect(node.aversion, setAcl.version());
                nodes.put(path, node.withAcl(acl));
                isChanged = true;
            }
            case TreeOperation.CheckVersion check -> {
                Node node = node(path);
                allow(node, AclEntry.READ, identities);
                expect(node.version, check.version());
                return new ZooKeeperResponse.OperationResult(path, null);
            }
        }
        return new ZooKeeperResponse.OperationResult(
                path, node(path).view(path.equals(ROOT)).stat());
    }

    /// Returns the time that a written node must have. All nodes that one log entry writes have the
    /// same time, except for TTL nodes. While the cluster delays the effect of a clock jump, a TTL
    /// node gets an adjusted time, so that it still lives for its whole TTL.
    private long timeOf(String path, NodeKind kind) {
        Long observed = observedMillis.get(path);
        if (observed == null || kind == NodeKind.TTL) {
            return observed == null ? 0 : observed;
        }
        if (entryMillis == null) {
            entryMillis = observed;
        }
        return entryMillis;
    }

    /// Creates a node and returns its path, including the number of a sequential node.
    private String create(TreeOperation.Create create, long session, List<Identity> identities) throws Refusal {
        List<AclEntry> acl = resolve(create.acl(), identities);
        String parentPath = parent(create.path());
        Node parent = node(parentPath);
        allow(parent, AclEntry.CREATE, identities);
        String path = create.isSequential() ? create.path() + "%010d".formatted(parent.created) : create.path();
        require(!nodes.containsKey(path), ZooKeeperError.NODE_EXISTS);
        require(parent.kind != NodeKind.EPHEMERAL, ZooKeeperError.NO_CHILDREN_FOR_EPHEMERALS);
        long timeMillis = timeOf(path, create.kind());
        long owner = create.kind() == NodeKind.EPHEMERAL ? session : 0;
        nodes.put(
                path,
                new Node(
                        create.data(),
                        acl,
                        create.kind(),
                        create.ttlMillis(),
                        owner,
                        zxid,
                        zxid,
                        timeMillis,
                        timeMillis,
                        0,
                        0,
                        0,
                        0,
                        zxid));
        nodes.put(parentPath, parent.withChildren(parent.created + 1, parent.deleted, zxid));
        change(new TreeEvent(TreeEvent.Type.CREATED, path));
        return path;
    }

    private void remove(String path) throws Refusal {
        nodes.remove(path);
        Node parent = node(parent(path));
        nodes.put(parent(path), parent.withChildren(parent.created, parent.deleted + 1, zxid));
        change(new TreeEvent(TreeEvent.Type.DELETED, path));
    }

    private void change(TreeEvent event) {
        events.add(event);
        isChanged = true;
    }

    /// Deletes the ephemeral nodes of a session.
    void endSession(long session) {
        List<String> ephemeral = new ArrayList<>();
        nodes.forEach((path, node) -> {
            if (node.owner == session) {
                ephemeral.add(path);
            }
        });
        removeAll(ephemeral);
    }

    /// Deletes the given nodes if they are due for deletion, and returns the paths of the deleted
    /// nodes.
    ///
    /// @param ageMillis returns the time since the change with a zxid
    List<String> deleteDue(List<String> paths, LongUnaryOperator ageMillis) {
        List<String> due = paths.stream().filter(path -> isDue(path, ageMillis)).toList();
        removeAll(due);
        return due;
    }

    private boolean isDue(String path, LongUnaryOperator ageMillis) {
        Node node = nodes.get(path);
        if (node == null || !children(path).isEmpty()) {
            return false;
        }
        return node.kind == NodeKind.CONTAINER && node.created > 0
                || node.kind == NodeKind.TTL && node.ttlMillis < ageMillis.applyAsLong(node.mzxid);
    }

    private void removeAll(List<String> paths) {
        try {
            for (String path : paths) {
                remove(path);
            }
        } catch (Refusal e) {
            throw new IllegalStateException(e);
        }
    }

    private List<String> children(String path) {
        return nodes.keySet().stream()
                .filter(each -> !each.equals(ROOT) && parent(each).equals(path))
                .toList();
    }

    static String parent(String path) {
        int slash = path.lastIndexOf('/');
        return slash == 0 ? ROOT : path.substring(0, slash);
    }

    private Node node(String path) throws Refusal {
        Node node = nodes.get(path);
        if (node == null) {
            throw new Refusal(ZooKeeperError.NO_NODE);
        }
        return node;
    }

    private static void allow(Node node, int permission, List<Identity> identities) throws Refusal {
        require(
                node.acl.stream()
                        .anyMatch(entry -> (entry.permissions() & permission) > 0
                                && (entry.scheme().equals("world")
                                        || identities.contains(new Identity(entry.scheme(), entry.id())))),
                ZooKeeperError.NO_AUTH);
    }

    private static void expect(int version, int expected) throws Refusal {
        require(expected == TreeOperation.ANY_VERSION || expected == version, ZooKeeperError.BAD_VERSION);
    }

    /// Replaces `auth` by the identities of the client.
    private static List<AclEntry> resolve(List<AclEntry> acl, List<Identity> identities) throws Refusal {
        List<AclEntry> resolved = new ArrayList<>();
        for (AclEntry entry : acl) {
            if (entry.scheme().equals("auth")) {
                identities.forEach(each -> resolved.add(new AclEntry(entry.permissions(), each.scheme(), each.id())));
            } else {
                resolved.add(entry);
            }
        }
        require(!resolved.isEmpty(), ZooKeeperError.INVALID_ACL);
        return resolved;
    }

    private static void require(boolean holds, ZooKeeperError otherwise) throws Refusal {
        if (!holds) {
            throw new Refusal(otherwise);
        }
    }
}
