package io.althing.feature.zookeeper.state;

import io.althing.platform.state.StandInLeases;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;

/// Executes a [ZooKeeperRequest.CopyNodes]. A migration reads the nodes of the source at
/// different moments, so a child can arrive before its parent. Such a node is deferred.
final class NodeCopy {
    private final Workspace keys;
    private final ZnodeTree tree;
    private final TreeWriter writer;
    private final List<ZooKeeperResponse.OperationResult> deferred = new ArrayList<>();

    private NodeCopy(long lastZxid, Workspace keys) {
        this.keys = keys;
        this.tree = new ZnodeTree(keys);
        this.writer = TreeWriter.after(lastZxid < keys.revision() ? 0 : lastZxid + 1 - keys.nextRevision(), keys);
    }

    static ZooKeeperResponse execute(ZooKeeperRequest.CopyNodes request, Workspace keys) {
        var copy = new NodeCopy(request.lastZxid(), keys);
        long lease = request.lease();
        try {
            TreeWriter.require(StandInLeases.mayBeLease(lease) && keys.hasLease(lease), ZooKeeperError.SESSION_EXPIRED);
            request.deleted().forEach(copy::delete);
            request.released().stream()
                    .filter(path -> copy.ownerOf(path) == lease)
                    .forEach(copy::delete);
            copy.putAll(request.nodes());
            request.standIns().forEach(node -> copy.put(node, lease));
            request.held().stream()
                    .filter(node -> copy.ownerOf(node.path()) != 0)
                    .forEach(node -> copy.put(node, copy.ownerOf(node.path())));
        } catch (TreeWriter.RefusedException e) {
            return new ZooKeeperResponse.Failed(e.error(), 0);
        }
        return new ZooKeeperResponse.Done(copy.writer.end(), copy.deferred);
    }

    private long ownerOf(String path) {
        return tree.node(path) instanceof NodeRecord node ? node.owner() : 0;
    }

    private boolean hasChildren(String path) {
        return tree.node(path) instanceof NodeRecord node
                && tree.childCounts(path, node).current() > 0;
    }

    private void defer(String path) {
        deferred.add(new ZooKeeperResponse.OperationResult(path, null));
    }

    private void delete(String path) {
        if (hasChildren(path)) {
            defer(path);
        } else {
            writer.deleteImported(path);
        }
    }

    /// Puts nodes in their order. New siblings that follow each other are written together.
    private void putAll(List<ZooKeeperRequest.ImportedNode> nodes) {
        for (int from = 0, to = 0; from < nodes.size(); from = to) {
            while (to < nodes.size()
                    && (to == from
                            || isLaterSibling(
                                    nodes.get(to).path(), nodes.get(to - 1).path()))
                    && ZnodePaths.isValidPath(nodes.get(to).path())
                    && tree.node(nodes.get(to).path()) == null) {
                to++;
            }
            if (to > from && acceptsChildren(TreeWriter.parent(nodes.get(from).path()))) {
                restoreNew(nodes.subList(from, to));
            } else {
                to = Math.max(to, from + 1);
                nodes.subList(from, to).forEach(node -> put(node, 0));
            }
        }
    }

    /// Restores nodes that do not exist yet, and that have the same parent and different names. It
    /// does the work for the parent once, and writes no counts for a node that never had a child.
    private void restoreNew(List<ZooKeeperRequest.ImportedNode> siblings) {
        for (var each : siblings) {
            TreeWriter.require(
                    Math.max(Math.max(each.czxid(), each.mzxid()), each.pzxid()) < writer.zxid,
                    ZooKeeperError.BAD_ARGUMENTS);
        }
        String parentPath = TreeWriter.parent(siblings.getFirst().path());
        var parent = writer.existing(parentPath);
        TreeWriter.require(parent.kind() != NodeKind.EPHEMERAL, ZooKeeperError.NO_CHILDREN_FOR_EPHEMERALS);
        var before = tree.childCounts(parentPath, parent);
        var after = new ChildCounts(before.created(), before.current() + siblings.size(), before.pzxid());
        writer.putChildCounts(parentPath, parent, before, after);
        for (var each : siblings) {
            var node = NodeRecord.imported(each, 0, keys.auth()).timed(keys.time());
            var counts = new ChildCounts(each.createdChildren(), 0, each.pzxid());
            if (node.content().isLarge()) {
                writer.putWithData(each.path(), node, each.data());
            } else {
                writer.put(each.path(), node);
            }
            if (!counts.equals(new ChildCounts(0, 0, node.czxid()))) {
                TreeTables.CHILD_COUNTS.put(keys, each.path(), counts);
            }
            writer.schedule(each.path(), TreeWriter.NEVER, TreeWriter.dueMillis(node, counts));
            writer.events.add(new TreeEvent(TreeEvent.Type.CREATED, each.path()));
            writer.quotas.add(each.path(), node.dataLength(), 1);
        }
    }

    private static boolean isLaterSibling(String path, String earlier) {
        int slash = earlier.lastIndexOf('/');
        return path.lastIndexOf('/') == slash
                && path.regionMatches(0, earlier, 0, slash)
                && path.compareTo(earlier) > 0;
    }

    private boolean acceptsChildren(String path) {
        return tree.node(path) instanceof NodeRecord node && node.owner() == 0;
    }

    private void put(ZooKeeperRequest.ImportedNode node, long owner) {
        String path = node.path();
        TreeWriter.require(
                ZnodePaths.isValidPath(path) && (owner == 0 || !ZnodePaths.isReserved(path)),
                ZooKeeperError.BAD_ARGUMENTS);
        String parent = path.substring(0, Math.max(1, path.lastIndexOf('/')));
        if (!acceptsChildren(parent)) {
            defer(parent);
            defer(path);
        } else if (owner != 0 && hasChildren(path)) {
            defer(path);
        } else {
            writer.restore(node, owner);
        }
    }
}
