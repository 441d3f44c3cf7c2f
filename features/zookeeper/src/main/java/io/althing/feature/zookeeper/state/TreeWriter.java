package io.althing.feature.zookeeper.state;

import static io.althing.feature.zookeeper.state.ZnodePaths.sequenceNumber;

import io.althing.feature.zookeeper.state.NodeRecord.Content;
import io.althing.feature.zookeeper.state.TreeTables.DueNode;
import io.althing.feature.zookeeper.state.TreeTables.NodeKey;
import io.althing.platform.state.Empty;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Applies the changes of one request to the tree. Each operation performs its checks before it
/// changes anything. The checks are in the same order as in ZooKeeper, so clients receive the same
/// errors.
final class TreeWriter {
    @Limit(of = "time to live of a node", per = Limit.Per.REQUEST, unit = Limit.Unit.MILLISECONDS)
    private static final long TTL_MILLIS_MAX = (1L << 40) - 1;

    /// The maximum number of bytes that one request writes. Each change of a node writes its ACL
    /// and its data again, so without this limit a short transaction could exhaust a member's
    /// memory.
    @Limit(of = "data and ACLs that one ZooKeeper transaction writes", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    private static final long WRITTEN_BYTES_MAX = 16 << 20;

    private static final int DUE_NODES_MAX = 1_000;

    /// One request stops deleting due nodes once the deleted paths have this many characters in
    /// total.
    private static final int DUE_CHARACTERS_MAX = 64 << 10;

    /// The result of [#dueMillis] for a node that is not scheduled for deletion.
    static final long NEVER = -1;

    private final Workspace keys;
    private final ZnodeTree tree;
    final Quotas quotas;
    private final ClusterTime time;
    final long zxid;
    final List<TreeEvent> events = new ArrayList<>(1);

    /// Whether the revision already had changes, such as those of an earlier request of the same
    /// batch.
    private final boolean sharesRevision;

    private boolean hasChanges;
    private long writtenBytes;

    TreeWriter(Workspace keys) {
        this.keys = keys;
        this.tree = new ZnodeTree(keys);
        this.quotas = new Quotas(keys, tree);
        this.time = keys.time();
        this.sharesRevision = keys.revision() == keys.nextRevision();
        this.zxid = tree.zxidOffset() + keys.nextRevision();
    }

    /// Returns a writer for the start of an import. Its changes, and all later changes, get zxids
    /// greater than `lastZxid`. Therefore the clients of the imported tree never see the zxid
    /// decrease.
    static TreeWriter after(long lastZxid, Workspace keys) {
        boolean isLater = lastZxid > new ZnodeTree(keys).zxidOffset();
        if (isLater) {
            TreeTables.ZXID_OFFSET.put(keys, Empty.VALUE, lastZxid);
        }
        var writer = new TreeWriter(keys);
        writer.hasChanges = isLater;
        return writer;
    }

    /// Finishes the request: if the tree has changed, writes the events of all operations.
    ///
    /// @return the zxid of the latest change of the tree
    long end() {
        if (!hasChanges) {
            return tree.zxid();
        }
        var last = sharesRevision ? TreeTables.LAST_EVENTS.row(keys, Empty.VALUE) : null;
        if (last != null && last.modRevision() == keys.nextRevision()) {
            // An earlier request of the same batch, or an ended lease, has changed the tree in this revision.
            events.addAll(0, last.value().events());
        }
        TreeTables.LAST_EVENTS.put(keys, Empty.VALUE, new TreeEvents(zxid, events));
        return zxid;
    }

    /// Executes one operation for a client with the given session and identities.
    ///
    /// @throws RefusedException if the operation fails; the operation has then changed nothing
    ZooKeeperResponse.OperationResult execute(TreeOperation operation, long session, List<Identity> identities) {
        return switch (operation) {
            case TreeOperation.Create create -> create(create, session, identities);
            case TreeOperation.Delete delete -> delete(delete, identities);
            case TreeOperation.SetData setData -> setData(setData, identities);
            case TreeOperation.SetAcl setAcl -> setAcl(setAcl, identities);
            case TreeOperation.CheckVersion check -> {
                var node = existing(validPath(check.path()));
                requirePermission(node, AclEntry.READ, identities);
                nextVersion(node.content().version(), check.version());
                yield new ZooKeeperResponse.OperationResult(check.path(), null);
            }
        };
    }

    private ZooKeeperResponse.OperationResult create(
            TreeOperation.Create create, long session, List<Identity> identities) {
        require(create.kind() != NodeKind.EPHEMERAL || session != 0, ZooKeeperError.SESSION_EXPIRED);
        boolean hasTtl = create.kind() == NodeKind.TTL;
        require(
                !hasTtl || create.ttlMillis() > 0 && create.ttlMillis() <= TTL_MILLIS_MAX,
                ZooKeeperError.BAD_ARGUMENTS);
        String parentPath = parent(create.path());
        var acl = AclCheck.resolve(create.acl(), identities, keys);
        if (acl == null) {
            throw new RefusedException(ZooKeeperError.INVALID_ACL);
        }
        var parent = existing(parentPath);
        requirePermission(parent, AclEntry.CREATE, identities);
        var siblings = tree.childCounts(parentPath, parent);
        String path = create.isSequential()
                ? create.path() + sequenceNumber(afterLostWrites(siblings).created())
                : create.path();
        validPath(path);
        require(tree.node(path) == null, ZooKeeperError.NODE_EXISTS);
        require(parent.kind() != NodeKind.EPHEMERAL, ZooKeeperError.NO_CHILDREN_FOR_EPHEMERALS);
        long ttlMillis = create.kind() == NodeKind.TTL ? create.ttlMillis() : 0;
        var node = NodeRecord.created(zxid, time.dates().startOf(ttlMillis), create, acl, session)
                .timed(time);
        quotas.check(path, node.dataLength(), 1);

        var childCounts = new ChildCounts(0, 0, zxid);
        putWithData(path, node, create.data());
        schedule(path, NEVER, dueMillis(node, childCounts));
        putChildCounts(parentPath, parent, siblings, afterLostWrites(siblings).afterCreation(zxid));
        events.add(new TreeEvent(TreeEvent.Type.CREATED, path));
        quotas.add(path, node.dataLength(), 1);
        return new ZooKeeperResponse.OperationResult(path, node.stat(childCounts));
    }

    private ZooKeeperResponse.OperationResult delete(TreeOperation.Delete delete, List<Identity> identities) {
        String path = delete.path();
        String parentPath = parent(path);
        require(!ZnodePaths.isReserved(path), ZooKeeperError.BAD_ARGUMENTS);
        var parent = existing(parentPath);
        requirePermission(parent, AclEntry.DELETE, identities);
        var node = existing(path);
        nextVersion(node.content().version(), delete.version());
        var childCounts = tree.childCounts(path, node);
        require(childCounts.current() == 0, ZooKeeperError.NOT_EMPTY);
        remove(path, node, childCounts, parentPath, parent);
        return new ZooKeeperResponse.OperationResult(path, null);
    }

    private void remove(String path, NodeRecord node, ChildCounts childCounts, String parentPath, NodeRecord parent) {
        hasChanges = true;
        TreeTables.NODES.delete(keys, NodeKey.of(path));
        TreeTables.LARGE_DATA.delete(keys, path);
        TreeTables.CHILD_COUNTS.delete(keys, path);
        schedule(path, dueMillis(node, childCounts), NEVER);
        var siblings = tree.childCounts(parentPath, parent);
        putChildCounts(parentPath, parent, siblings, afterLostWrites(siblings).afterDeletion(zxid));
        events.add(new TreeEvent(TreeEvent.Type.DELETED, path));
        quotas.add(path, -node.dataLength(), -1);
    }

    private ZooKeeperResponse.OperationResult setData(TreeOperation.SetData setData, List<Identity> identities) {
        String path = validPath(setData.path());
        var node = existing(path);
        requirePermission(node, AclEntry.WRITE, identities);
        var data = setData.data();
        quotas.check(path, (data == null ? 0 : data.length()) - node.dataLength(), 0);
        return replaceData(path, node, data, setData.version());
    }

    ZooKeeperResponse.OperationResult replaceData(
            String path, NodeRecord node, @Nullable Bytes data, int expectedVersion) {
        int addedBytes = (data == null ? 0 : data.length()) - node.dataLength();
        int version = nextVersion(node.content().version(), expectedVersion);

        var changed = node.withContent(Content.of(zxid, time.dates().startOf(node.ttlMillis()), version, data))
                .timed(time);
        var childCounts = tree.childCounts(path, node);
        if (node.content().isLarge() || changed.content().isLarge()) {
            putWithData(path, changed, data);
        } else {
            put(path, changed);
        }
        schedule(path, dueMillis(node, childCounts), dueMillis(changed, childCounts));
        events.add(new TreeEvent(TreeEvent.Type.DATA_CHANGED, path));
        quotas.add(path, addedBytes, 0);
        return new ZooKeeperResponse.OperationResult(path, changed.stat(childCounts));
    }

    private ZooKeeperResponse.OperationResult setAcl(TreeOperation.SetAcl setAcl, List<Identity> identities) {
        String path = validPath(setAcl.path());
        var acl = AclCheck.resolve(setAcl.acl(), identities, keys);
        if (acl == null) {
            throw new RefusedException(ZooKeeperError.INVALID_ACL);
        }
        var node = existing(path);
        requirePermission(node, AclEntry.ADMIN, identities);
        var changed = node.withAcl(nextVersion(node.aversion(), setAcl.version()), acl);
        put(path, changed);
        return new ZooKeeperResponse.OperationResult(path, changed.stat(tree.childCounts(path, node)));
    }

    /// Deletes the ephemeral nodes of a session that ends.
    void deleteEphemerals(List<String> paths) {
        // The end of a session cannot be rejected as too expensive, so the work for each node must not depend on
        // the size of its parent's ACL.
        var parents = new TreeMap<String, NodeRecord>();
        quotas.addTogether(() -> paths.forEach(path -> {
            String parentPath = parent(path);
            var parent =
                    parents.computeIfAbsent(parentPath, each -> existing(each).withoutAclAndData());
            var node = existing(path);
            remove(path, node, tree.childCounts(path, node), parentPath, parent);
        }));
    }

    /// Deletes a limited number of empty containers and expired TTL nodes, and returns their paths.
    List<String> deleteDue() {
        var deleted = new ArrayList<String>();
        int characters = 0;
        for (String path : tree.dueNodes(time.millis(), DUE_NODES_MAX)) {
            if (characters >= DUE_CHARACTERS_MAX
                    || characters > 0 && keys.budget().isSpent()) {
                break;
            }
            delete(path);
            deleted.add(path);
            characters += path.length();
        }
        return deleted;
    }

    /// Deletes a node that exists and has no child.
    void delete(String path) {
        String parentPath = parent(path);
        var node = existing(path);
        remove(path, node, tree.childCounts(path, node), parentPath, existing(parentPath));
    }

    /// Deletes up to `limit` nodes of the tree, children before their parents. `/zookeeper` and the
    /// nodes below it are kept.
    ///
    /// @return the paths of the deleted nodes
    List<String> clear(int limit) {
        var deleted = new ArrayList<String>();
        while (deleted.size() < limit && (deleted.isEmpty() || !keys.budget().isSpent())) {
            String path = ZnodePaths.ROOT;
            for (var child = firstChild(path); child != null; child = firstChild(path)) {
                path = child;
            }
            if (path.equals(ZnodePaths.ROOT)) {
                break;
            }
            delete(path);
            deleted.add(path);
        }
        return deleted;
    }

    private @Nullable String firstChild(String path) {
        var first = TreeTables.children(path).first(keys);
        return first == null ? null : first.key().path();
    }

    /// Creates or replaces an imported node, keeping the zxids, times and versions that it had in
    /// the source tree.
    ///
    /// @throws RefusedException if the parent does not exist yet, or if a zxid of the node is not
    ///     lower than the zxid of this change
    ZooKeeperResponse.OperationResult restore(ZooKeeperRequest.ImportedNode imported) {
        return restore(imported, 0);
    }

    /// Restores a node as an ephemeral node of `owner`, unless `owner` is 0.
    ZooKeeperResponse.OperationResult restore(ZooKeeperRequest.ImportedNode imported, long owner) {
        String path = validPath(imported.path());
        long latest = Math.max(Math.max(imported.czxid(), imported.mzxid()), imported.pzxid());
        require(latest < zxid, ZooKeeperError.BAD_ARGUMENTS);
        require(imported.kind() == NodeKind.PERSISTENT || !ZnodePaths.isReserved(path), ZooKeeperError.BAD_ARGUMENTS);
        var before = tree.node(path);
        var node = NodeRecord.imported(imported, owner, keys.auth()).timed(time);
        if (before == null) {
            String parentPath = parent(path);
            var parent = existing(parentPath);
            require(parent.kind() != NodeKind.EPHEMERAL, ZooKeeperError.NO_CHILDREN_FOR_EPHEMERALS);
            var siblings = tree.childCounts(parentPath, parent);
            var after = new ChildCounts(siblings.created(), siblings.current() + 1, siblings.pzxid());
            putChildCounts(parentPath, parent, siblings, after);
        }
        var children = before == null ? new ChildCounts(0, 0, node.czxid()) : tree.childCounts(path, before);
        var newChildren = new ChildCounts(imported.createdChildren(), children.current(), imported.pzxid());
        putWithData(path, node, imported.data());
        TreeTables.CHILD_COUNTS.put(keys, path, newChildren);
        schedule(path, before == null ? NEVER : dueMillis(before, children), dueMillis(node, newChildren));
        events.add(new TreeEvent(before == null ? TreeEvent.Type.CREATED : TreeEvent.Type.DATA_CHANGED, path));
        quotas.add(path, node.dataLength() - (before == null ? 0 : before.dataLength()), before == null ? 1 : 0);
        return new ZooKeeperResponse.OperationResult(path, node.stat(newChildren));
    }

    /// Deletes an imported node that no longer exists in the source tree. The parent keeps its
    /// `pzxid`, because the parent's metadata is imported separately.
    ///
    /// @throws RefusedException if the node has children or is reserved
    ZooKeeperResponse.OperationResult deleteImported(String path) {
        var node = tree.node(path);
        if (node != null) {
            require(!ZnodePaths.isReserved(path), ZooKeeperError.BAD_ARGUMENTS);
            require(tree.childCounts(path, node).current() == 0, ZooKeeperError.NOT_EMPTY);
            String parentPath = parent(path);
            var parent = existing(parentPath);
            var before = tree.childCounts(parentPath, parent);
            delete(path);
            var after = tree.childCounts(parentPath, parent);
            putChildCounts(
                    parentPath, parent, after, new ChildCounts(after.created(), after.current(), before.pzxid()));
        }
        return new ZooKeeperResponse.OperationResult(path, null);
    }

    /// Writes the row of a node, and enforces [#WRITTEN_BYTES_MAX]. The limit can be exceeded only
    /// after earlier operations of the same transaction, which is then rolled back.
    void put(String path, NodeRecord node) {
        writtenBytes += node.dataLength();
        node.ownAcl()
                .forEach(entry ->
                        writtenBytes += entry.scheme().length() + entry.id().length());
        require(writtenBytes <= WRITTEN_BYTES_MAX, ZooKeeperError.BAD_ARGUMENTS);
        hasChanges = true;
        TreeTables.NODES.put(keys, NodeKey.of(path), node, node.owner());
    }

    void putWithData(String path, NodeRecord node, @Nullable Bytes data) {
        put(path, node);
        if (data != null && node.content().isLarge()) {
            TreeTables.LARGE_DATA.put(keys, path, data, node.owner());
        } else {
            TreeTables.LARGE_DATA.delete(keys, path);
        }
    }

    /// Skips the sequence numbers that a primary may have issued before a standby took over.
    ChildCounts afterLostWrites(ChildCounts counts) {
        long modRevision = Math.max(0, counts.pzxid() - (zxid - keys.nextRevision()));
        return new ChildCounts(
                keys.lostWrites().skipSmall(counts.created(), modRevision), counts.current(), counts.pzxid());
    }

    void putChildCounts(String path, NodeRecord node, ChildCounts before, ChildCounts after) {
        TreeTables.CHILD_COUNTS.put(keys, path, after);
        schedule(path, dueMillis(node, before), dueMillis(node, after));
    }

    /// Returns the time at which a container or TTL node is to be deleted if it does not change
    /// again, or [#NEVER]. A container that never had a child is not deleted, because its creator
    /// is about to add the first child.
    static long dueMillis(NodeRecord node, ChildCounts childCounts) {
        if (childCounts.current() > 0) {
            return NEVER;
        }
        return switch (node.kind()) {
            case PERSISTENT, EPHEMERAL -> NEVER;
            case CONTAINER -> childCounts.created() == 0 ? NEVER : 0;
            case TTL -> node.ttlEndMillis();
        };
    }

    void schedule(String path, long beforeMillis, long afterMillis) {
        if (beforeMillis == afterMillis) {
            return;
        }
        if (beforeMillis != NEVER) {
            TreeTables.DUE_NODES.delete(keys, new DueNode(beforeMillis, path));
        }
        if (afterMillis != NEVER) {
            TreeTables.DUE_NODES.add(keys, new DueNode(afterMillis, path));
        }
    }

    /// Returns the path of the parent. It does not validate the last name in the path, because
    /// ZooKeeper looks up the parent before it validates that name.
    static String parent(String path) {
        int slash = path.lastIndexOf('/');
        require(slash >= 0 && path.indexOf('\0') < 0, ZooKeeperError.BAD_ARGUMENTS);
        return slash == 0 ? ZnodePaths.ROOT : path.substring(0, slash);
    }

    private static String validPath(String path) {
        require(ZnodePaths.isValidPath(path), ZooKeeperError.BAD_ARGUMENTS);
        return path;
    }

    NodeRecord existing(String path) {
        @Nullable NodeRecord node = tree.node(path);
        if (node == null) {
            throw new RefusedException(ZooKeeperError.NO_NODE);
        }
        return node;
    }

    private void requirePermission(NodeRecord node, int permission, List<Identity> identities) {
        keys.budget().step(AclCheck.steps(node.acl(), identities));
        require(AclCheck.isAllowed(node.acl(), permission, identities, keys.auth()), ZooKeeperError.NO_AUTH);
    }

    /// Checks that the version is the expected one, and returns the next version. The version -1 is
    /// skipped, because as an expected version it means "any version".
    static int nextVersion(int version, int expected) {
        require(expected == TreeOperation.ANY_VERSION || expected == version, ZooKeeperError.BAD_VERSION);
        return version + 1 == TreeOperation.ANY_VERSION ? 0 : version + 1;
    }

    static void require(boolean holds, ZooKeeperError otherwise) {
        if (!holds) {
            throw new RefusedException(otherwise);
        }
    }

    /// Thrown when an operation fails with one of ZooKeeper's errors.
    static final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final ZooKeeperError error;

        RefusedException(ZooKeeperError error) {
            super(error.name(), null, false, false);
            this.error = error;
        }

        ZooKeeperError error() {
            return error;
        }
    }
}
