package io.althing.feature.zookeeper.state;

import static io.althing.feature.zookeeper.state.TreeTables.NODES;
import static io.althing.feature.zookeeper.state.TreeTables.SESSIONS;

import io.althing.feature.zookeeper.state.TreeTables.DueNode;
import io.althing.feature.zookeeper.state.TreeTables.NodeKey;
import io.althing.platform.state.Empty;
import io.althing.platform.state.Row;
import io.althing.platform.state.Slice;
import io.althing.platform.state.Timer;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the tree in one state of the store. Does not check ACLs: see [AclCheck].
public record ZnodeTree(KeyspaceView keys) {
    /// One page of the list of sessions.
    ///
    /// @param token the token that requests the next page; empty on the last page
    public record SessionPage(List<ZooKeeperSession> sessions, String token) {}

    /// Returns the zxid of the latest change of the tree, or 0 if there was none.
    public long zxid() {
        long revision = lastChangeRevision();
        return revision == 0 ? 0 : revision + zxidOffset();
    }

    /// Returns the store's revision at the latest change of the tree, or 0 if there was none. It
    /// does not load the events of that change, which can be many.
    public long lastChangeRevision() {
        var last = TreeTables.LAST_EVENTS.all().first(keys);
        return last == null ? 0 : last.modRevision();
    }

    /// Returns the number that is added to a revision to get its zxid.
    public long zxidOffset() {
        return Objects.requireNonNullElse(TreeTables.ZXID_OFFSET.get(keys, Empty.VALUE), 0L);
    }

    public @Nullable Znode find(String path) {
        var node = node(path);
        return node == null
                ? null
                : new Znode(
                        data(path, node),
                        node.acl(),
                        node.kind(),
                        node.ttlMillis(),
                        node.stat(childCounts(path, node)));
    }

    /// Reads a node, except for large data, so that a later [#find] can use the store's cache.
    public void preload(String path) {
        if (node(path) instanceof NodeRecord node) {
            childCounts(path, node);
        }
    }

    /// Returns the ACL of a node without loading its data; null if there is no such node.
    public @Nullable List<AclEntry> acl(String path) {
        return node(path) instanceof NodeRecord node ? node.acl() : null;
    }

    @Nullable
    NodeRecord node(String path) {
        var node = NODES.get(keys, NodeKey.of(path));
        return node == null && ZnodePaths.isReserved(path) ? NodeRecord.reserved(path) : node;
    }

    @Nullable
    Bytes data(String path, NodeRecord node) {
        return node.content().isLarge()
                ? TreeTables.LARGE_DATA.get(keys, path)
                : node.content().inline();
    }

    ChildCounts childCounts(String path, NodeRecord node) {
        return TreeTables.CHILD_COUNTS.get(keys, path) instanceof ChildCounts counts
                ? counts
                : new ChildCounts(0, ZnodePaths.reservedChildren(path).size(), node.czxid());
    }

    /// Returns the sorted names (not paths) of a node's children. The cost does not depend on the
    /// number of deeper nodes.
    public List<String> children(String path) {
        return childrenAfter(path, "").toList();
    }

    /// Returns the sorted names of a node's children that sort after `name`.
    public Stream<String> childrenAfter(String path, String name) {
        var rows = TreeTables.children(path).after(TreeTables.asParent(path), name);
        Stream<String> names = rows.scan(keys).map(row -> row.key().name());
        List<String> reserved = ZnodePaths.reservedChildren(path);
        return reserved.isEmpty()
                ? names
                : merged(names.iterator(), reserved.stream().filter(each -> each.compareTo(name) > 0));
    }

    /// Merges a few names into sorted ones lazily. Sorting them together would load all names.
    private static Stream<String> merged(Iterator<String> many, Stream<String> few) {
        var next = new PriorityQueue<>(few.toList());
        return Stream.<Optional<String>>generate(() -> {
                    if (many.hasNext()) {
                        next.add(many.next());
                    }
                    return Optional.ofNullable(next.poll());
                })
                .takeWhile(Optional::isPresent)
                .map(Optional::get);
    }

    /// Returns how many nodes there are below a path.
    public int descendantCount(String path) {
        int reserved = 0;
        for (String child : ZnodePaths.reservedChildren(path)) {
            reserved += 1
                    + ZnodePaths.reservedChildren(TreeTables.asParent(path) + "/" + child)
                            .size();
        }
        return reserved
                + TreeTables.children(path).count(keys)
                + TreeTables.grandchildren(path).count(keys);
    }

    /// Returns the paths of a session's ephemeral nodes, in order.
    public List<String> ephemerals(long session) {
        return NODES.attachedTo(keys, session).stream()
                .map(NodeKey::path)
                .sorted()
                .toList();
    }

    public @Nullable ZooKeeperSession session(long id) {
        var row = SESSIONS.row(keys, id);
        return row == null ? null : session(row);
    }

    /// Returns the paths that complete a prefix, for the search. An empty prefix returns the paths
    /// of all nodes. Any other prefix returns the paths that begin with it and have no further
    /// slash. The root and the other reserved nodes are never returned.
    public Stream<String> paths(String prefix) {
        int slash = prefix.lastIndexOf('/');
        if (slash < 0 && !prefix.isEmpty()) {
            return Stream.empty();
        }
        var nodes =
                slash < 0 ? NODES.all() : NODES.startingWith(prefix.substring(0, slash), prefix.substring(slash + 1));
        return nodes.scan(keys)
                .map(row -> row.key().path())
                .filter(path -> path.length() > 1 && !ZnodePaths.isReserved(path));
    }

    /// Returns the paths of a node and of all its descendants, as a lazy stream.
    public Stream<String> pathsBelow(String path) {
        var deeper =
                NODES.startingWith(path + "/").scan(keys).map(row -> row.key().path());
        return Stream.concat(Stream.concat(paths(path).limit(1), paths(path + "/")), deeper);
    }

    /// Returns whether there is a session with this id and password.
    public boolean hasSession(long id, Bytes password) {
        return SESSIONS.get(keys, id) instanceof SessionRecord session
                && session.password().equals(password);
    }

    public List<ZooKeeperSession> sessions() {
        return SESSIONS.all().scan(keys).map(ZnodeTree::session).toList();
    }

    /// Returns one page of at most `limit` sessions.
    ///
    /// @param token the token of the previous page; empty for the first page
    public SessionPage sessions(String token, int limit) {
        var page = SESSIONS.all().afterToken(keys, token).page(keys, limit, _ -> true);
        return new SessionPage(page.rows().stream().map(ZnodeTree::session).toList(), page.token());
    }

    private static ZooKeeperSession session(Row<Long, SessionRecord> row) {
        SessionRecord record = row.value();
        return new ZooKeeperSession(
                new SessionAttachment(row.key(), record.attachment()), record.timeoutMillis(), record.client());
    }

    /// Returns the paths of at most `limit` container and TTL nodes that are due for deletion at
    /// the given time.
    public List<String> dueNodes(long timeMillis, int limit) {
        return TreeTables.DUE_NODES.all().before(timeMillis).keys(keys, limit).stream()
                .map(DueNode::path)
                .toList();
    }

    /// Returns the rows of all nodes. The row of a parent comes before those of its children.
    public static KeyRange rowsOfNodes() {
        return NODES.all().range();
    }

    /// Returns the path of the node whose content or counters a row has; null for other rows.
    public static @Nullable String pathOf(Bytes row) {
        if (NODES.has(row)) {
            return NODES.keyOf(row).path();
        }
        return TreeTables.CHILD_COUNTS.has(row) ? TreeTables.CHILD_COUNTS.keyOf(row) : null;
    }

    /// Returns the steady time after which [#dueNodes] has a node, or [Long#MAX_VALUE] for never.
    public long nextDueMillis() {
        return Timer.nextMillis(TreeTables.DUE_NODES, keys);
    }

    /// Returns the rows of the nodes whose parent's path begins with a prefix. The row of an
    /// ephemeral node has a lease.
    public static Slice<?, ?> rowsOfNodes(String prefixOfParent) {
        return NODES.startingWith(prefixOfParent);
    }

    /// Returns the rows of a node's direct children.
    public static Slice<?, ?> rowsOfChildren(String path) {
        return TreeTables.children(path);
    }

    /// Returns the path of the node in a row of [#rowsOfNodes(String)] or [#rowsOfChildren].
    public static String pathOf(Row<?, ?> row) {
        return ((NodeKey) row.key()).path();
    }

    public static Bytes storedKey(String path) {
        return NODES.bytesOf(NodeKey.of(path));
    }

    /// Returns the ACL in a stored version of a node.
    public static List<AclEntry> aclOf(KeyValue version) {
        return NODES.rowOf(version).value().acl();
    }

    /// Decodes a stored version of a node, without the counts of its children. Its data is null if
    /// the data was large and can no longer be found.
    public Znode nodeOf(KeyValue version) {
        NodeRecord node = NODES.rowOf(version).value();
        Bytes data = node.content().isLarge()
                ? largeData(NODES.keyOf(version.key()).path(), node, version.modRevision())
                : node.content().inline();
        return new Znode(data, node.acl(), node.kind(), node.ttlMillis(), node.stat(new ChildCounts(0, 0, 0)));
    }

    private @Nullable Bytes largeData(String path, NodeRecord node, long revision) {
        var row = TreeTables.LARGE_DATA.version(keys, path, revision);
        if (row == null) {
            // This version has changed only the ACL.
            long offset = TreeTables.ZXID_OFFSET.get(keys, Empty.VALUE) instanceof Long known ? known : 0;
            long written = node.content().mzxid() - offset;
            row = written > 0 && written < revision ? TreeTables.LARGE_DATA.version(keys, path, written) : null;
        }
        return row == null ? null : row.value();
    }

    /// Returns disjoint ranges that include the rows of the nodes whose paths have a prefix.
    public static List<KeyRange> rangesOfNodes(String prefix) {
        int slash = prefix.lastIndexOf('/');
        if (slash < 0) {
            return prefix.isEmpty() ? List.of(TreeTables.NODES.all().range()) : List.of();
        }
        // A row's key is its parent and its name, so the deeper nodes are not next to the nearest ones.
        return List.of(
                TreeTables.NODES
                        .startingWith(prefix.substring(0, slash), prefix.substring(slash + 1))
                        .range(),
                TreeTables.NODES.startingWith(prefix).range());
    }

    /// Returns the rows with the data that is too large for the rows of the nodes themselves.
    public static List<KeyRange> rangesOfLargeData(String prefix) {
        return List.of(TreeTables.LARGE_DATA.startingWith(prefix).range());
    }

    /// Returns the path of the node to which a row of these ranges belongs.
    public static String pathOfRow(Bytes row) {
        return TreeTables.NODES.has(row) ? TreeTables.NODES.keyOf(row).path() : TreeTables.LARGE_DATA.keyOf(row);
    }
}
