package io.althing.cli.migrate.zookeeper;

import io.althing.api.v1.MigrationItem;
import io.althing.api.v1.Znode;
import io.althing.api.v1.ZnodeStat;
import io.althing.cli.migrate.engine.Items;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.engine.Waits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;

/// Copies znodes from the cluster back to ZooKeeper, after the clients have switched. Each
/// transaction checks the version of the migration's own znode, which has the marks of
/// [io.althing.cli.migrate.engine.History]. So it fails if another process has taken the migration
/// over.
///
/// ZooKeeper's API cannot set a zxid, a version or a sequence number. Each of them only grows by
/// one with a write. So this class repeats writes that change nothing else, and clients do not see
/// these numbers go back after a rollback.
final class TreeWrites {
    private static final int NODES_MAX = 100;

    /// ZooKeeper's default limit for a request is 1 MiB.
    private static final int BYTES_MAX = 256 << 10;

    /// The steps by which one write raises a version or a sequence number. The rest is deferred.
    private static final int STEPS_MAX = 200;

    /// A version or sequence number that is further behind is left as it is.
    private static final int GAP_MAX = 100_000;

    private static final Set<KeeperException.Code> RACES = Set.of(
            KeeperException.Code.NONODE,
            KeeperException.Code.NODEEXISTS,
            KeeperException.Code.NOTEMPTY,
            KeeperException.Code.BADVERSION,
            KeeperException.Code.NOCHILDRENFOREPHEMERALS);

    private final Ensemble ensemble;
    private final String folderPath;
    private final String fencePath;
    private final String fillerPath;

    /// The version of the node with the marks, when this follower has last read or written it.
    private int fenceVersion;

    private String marks = "";

    TreeWrites(Ensemble ensemble, String migration) {
        this.ensemble = ensemble;
        this.folderPath = "/" + MigrationSource.OWN_NAME + "-" + migration;
        this.fencePath = folderPath + "/" + MigrationSource.OWN_NAME + "-fence";
        this.fillerPath = folderPath + "/" + MigrationSource.OWN_NAME + "-filler";
    }

    /// Returns the number that the next sequential child of a node gets.
    static int sequenceNumber(MigrationItem item) {
        ZnodeStat stat = item.getZnode().getStat();
        return (stat.getCversion() + stat.getNumChildren()) >>> 1;
    }

    /// Creates a node that only the follower's login may change. The parent's ACL decides who may
    /// delete a node, so the fence has a parent of its own. A follower without a login works only
    /// where all clients may change the copied nodes themselves.
    private static void createOwn(ZooKeeper client, String path) throws KeeperException, InterruptedException {
        List<ACL> acl = new ArrayList<>(ZooDefs.Ids.CREATOR_ALL_ACL);
        acl.addAll(ZooDefs.Ids.READ_ACL_UNSAFE);
        try {
            client.create(path, new byte[0], acl, CreateMode.PERSISTENT);
        } catch (KeeperException.InvalidACLException _) {
            client.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
    }

    String mark() throws IOException {
        return ensemble.call(client -> {
            Waits.result(ensemble.sync(client));
            var stat = new Stat();
            byte[] stored = client.exists(fencePath, false) == null ? null : client.getData(fencePath, false, stat);
            fenceVersion = stat.getVersion();
            marks = stored == null ? "" : new String(stored, StandardCharsets.UTF_8);
            return marks;
        });
    }

    void replaceMark(String expected, String next) throws IOException {
        if (!expected.equals(marks)) {
            throw new IOException("ZooKeeper no longer has this follower's mark");
        }
        fenceVersion = ensemble.call(client -> {
            for (String path : expected.isEmpty() ? List.of(folderPath, fencePath, fillerPath) : List.<String>of()) {
                if (client.exists(path, false) == null) {
                    createOwn(client, path);
                }
            }
            return client.setData(fencePath, next.getBytes(StandardCharsets.UTF_8), fenceVersion)
                    .getVersion();
        });
        marks = next;
    }

    /// Runs a transaction. Returns false if the tree is not as the operations expect it.
    private boolean commit(List<Op> operations) throws IOException {
        return operations.isEmpty()
                || ensemble.call(client -> {
                    List<Op> all = new ArrayList<>(List.of(Op.check(fencePath, fenceVersion)));
                    all.addAll(operations);
                    try {
                        client.multi(all);
                        return true;
                    } catch (KeeperException e) {
                        if (e.getResults() == null || !RACES.contains(e.code())) {
                            throw e;
                        }
                        if (e.getResults().getFirst() instanceof OpResult.ErrorResult first && first.getErr() != 0) {
                            throw new IOException("another follower has written to ZooKeeper", e);
                        }
                        return false;
                    }
                });
    }

    private List<MigrationItem> current(List<MigrationItem> items) throws IOException {
        return ensemble.read(
                items.stream().map(item -> item.getName().toStringUtf8()).toList());
    }

    /// Writes nodes, and returns the paths that must be written again.
    Set<String> write(List<MigrationItem> items, MigrationSource.Guard guard) throws IOException {
        Set<String> deferred = new HashSet<>();
        for (List<MigrationItem> part : Items.split(items, NODES_MAX, BYTES_MAX)) {
            List<MigrationItem> before = current(part);
            guard.beforeReplacing(before);
            List<List<Op>> changes = IntStream.range(0, part.size())
                    .mapToObj(i -> operations(part.get(i), before.get(i), deferred))
                    .toList();
            List<Op> all = changes.stream().flatMap(List::stream).toList();
            boolean isDone = all.size() <= 2 * STEPS_MAX && commit(all);
            for (int i = 0; i < part.size(); i++) {
                String path = part.get(i).getName().toStringUtf8();
                if (isDone || commit(changes.get(i))) {
                    setAcl(part.get(i), before.get(i), deferred);
                } else {
                    deferred.addAll(List.of(path, TreeFeed.parent(path)));
                }
            }
        }
        raiseSequenceNumbers(
                items.stream().filter(item -> sequenceNumber(item) > 0).toList(), deferred);
        return deferred;
    }

    /// Returns whether a node stays, instead of being deleted or created.
    private static boolean isKept(MigrationItem item, MigrationItem before) {
        return !item.getAbsent()
                && !before.getAbsent()
                && !isReplaced(item, before)
                && before.getHold() == Items.holdOfCopy(item);
    }

    /// Returns whether the source's node is a leaf that an update would give a higher version than
    /// the cluster's. A client in the cluster has then deleted the node, and created it again.
    private static boolean isReplaced(MigrationItem item, MigrationItem before) {
        ZnodeStat old = before.getZnode().getStat();
        int wanted = item.getZnode().getStat().getVersion();
        long version = old.getVersion() + (hasSameData(item.getZnode(), before.getZnode()) ? 0L : 1L);
        return item.getHold() != MigrationItem.Hold.STAND_IN
                && old.getNumChildren() == 0
                && version > wanted
                && Math.max(wanted, sequenceNumber(item)) <= GAP_MAX;
    }

    private static List<Op> operations(MigrationItem item, MigrationItem before, Set<String> deferred) {
        String path = item.getName().toStringUtf8();
        Znode node = item.getZnode();
        byte[] data = node.hasData() ? node.getData().toByteArray() : null;
        boolean isKept = isKept(item, before);
        int version = before.getZnode().getStat().getVersion();
        List<Op> operations = new ArrayList<>();
        if (!isKept && item.getHold() == MigrationItem.Hold.STAND_IN) {
            return operations;
        }
        if (!isKept && !before.getAbsent()) {
            operations.add(Op.delete(path, version));
        }
        if (item.getAbsent()) {
            return operations;
        }
        int gap = node.getStat().getVersion() - (isKept ? version : 0);
        int steps = gap > GAP_MAX ? 0 : Math.clamp(gap, 0, STEPS_MAX);
        if (!isKept) {
            operations.add(Op.create(path, steps > 0 ? null : data, acl(item), CreateMode.PERSISTENT));
        }
        for (int i = 1; i < steps; i++) {
            operations.add(Op.setData(path, null, -1));
        }
        if (steps > 0 || isKept && !hasSameData(node, before.getZnode())) {
            operations.add(Op.setData(path, data, -1));
        }
        if (gap > STEPS_MAX && gap <= GAP_MAX) {
            deferred.add(path);
        }
        if (isKept && !operations.isEmpty()) {
            operations.addFirst(Op.check(path, version));
        }
        return operations;
    }

    static boolean hasSameData(Znode one, Znode other) {
        return one.hasData() == other.hasData() && one.getData().equals(other.getData());
    }

    private static List<ACL> acl(MigrationItem item) {
        List<ACL> acl = new ArrayList<>();
        item.getZnode()
                .getAclList()
                .forEach(each -> acl.add(new ACL(each.getPermissions(), new Id(each.getScheme(), each.getId()))));
        if (item.getHold() == MigrationItem.Hold.OWNED) {
            acl.add(Ensemble.STAND_IN);
        }
        return acl;
    }

    /// A transaction cannot change an ACL. So the ACL's version takes the place of the fence.
    private void setAcl(MigrationItem item, MigrationItem before, Set<String> deferred) throws IOException {
        if (isKept(item, before)
                && !item.getZnode().getAclList().equals(before.getZnode().getAclList())) {
            String path = item.getName().toStringUtf8();
            ensemble.call(client -> {
                try {
                    return client.setACL(
                                    path, acl(item), before.getZnode().getStat().getAversion())
                            != null;
                } catch (KeeperException.NoNodeException | KeeperException.BadVersionException _) {
                    return deferred.add(path);
                }
            });
        }
    }

    private void raiseSequenceNumbers(List<MigrationItem> parents, Set<String> deferred) throws IOException {
        List<MigrationItem> now = parents.isEmpty() ? List.of() : current(parents);
        for (int i = 0; i < parents.size(); i++) {
            String path = parents.get(i).getName().toStringUtf8();
            String child = (path.equals("/") ? "/" : path + "/") + MigrationSource.OWN_NAME;
            int gap = sequenceNumber(parents.get(i)) - sequenceNumber(now.get(i));
            List<Op> steps = new ArrayList<>();
            for (int step = 0; gap <= GAP_MAX && step < Math.min(gap, STEPS_MAX); step++) {
                steps.add(Op.create(child, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
                steps.add(Op.delete(child, -1));
            }
            if (!commit(steps) || gap > STEPS_MAX && gap <= GAP_MAX) {
                deferred.add(path);
            }
        }
    }

    void release(List<MigrationItem> items) throws IOException {
        for (MigrationItem now : current(items)) {
            Znode node = now.getZnode();
            if (now.getHold() == MigrationItem.Hold.STAND_IN) {
                // If this fails, the node has changed, and its event causes another attempt.
                commit(List.of(Op.delete(node.getPath(), node.getStat().getVersion())));
            }
        }
    }

    /// Uses up zxids.
    void fill(long count) throws IOException {
        ensemble.call(client -> {
            for (int i = 1; i < count; i++) {
                client.setData(fillerPath, null, -1, (_, _, _, _) -> {}, null);
            }
            return count > 0 && client.setData(fillerPath, null, -1) != null;
        });
    }

    void leave() throws IOException {
        for (String path : List.of(fencePath, fillerPath, folderPath)) {
            ensemble.call(client -> {
                if (client.exists(path, false) != null) {
                    client.delete(path, -1);
                }
                return path;
            });
        }
    }
}
