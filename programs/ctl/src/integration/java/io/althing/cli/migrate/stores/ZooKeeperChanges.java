package io.althing.cli.migrate.stores;

import static io.althing.platform.differential.Differential.pick;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.platform.differential.Boundaries;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.jspecify.annotations.Nullable;

/// Generates changes of a ZooKeeper tree. Later changes update, delete and recreate the nodes of
/// earlier changes.
final class ZooKeeperChanges {
    /// The name of the only child of each container and TTL node. It keeps its parent from expiring.
    static final String KEEPER = "keeper";

    /// The name that this child has if it is ephemeral.
    static final String LOCK = "lock";

    /// The start of the names of those nodes that expire as soon as they have no child.
    static final String EXPIRING = "expiring-";

    /// The top-level node that has a quota.
    static final String TOP = "/app";

    private static final Set<KeeperException.Code> CONFLICTS =
            Set.of(KeeperException.Code.NONODE, KeeperException.Code.NODEEXISTS, KeeperException.Code.NOTEMPTY);

    private static final List<Id> IDS = List.of(
            new Id("world", "anyone"),
            new Id("auth", ""),
            new Id("digest", "用户 a:D/InIHSb7yEEbrWz8b9l71RjZJU="),
            new Id("ip", "10.1.2.3"),
            new Id("ip", "10.0.0.0/8"),
            new Id("sasl", "bob@EXAMPLE.COM"),
            new Id("x509", "CN=a b,O=c"));

    private final Random random;
    private final Boundaries boundaries;
    private final String root;
    private final List<String> paths = new ArrayList<>(List.of(TOP));
    private int serial;

    /// One or several requests, which can be sent to either system.
    interface Change {
        void send(ZooKeeper client) throws KeeperException, InterruptedException;
    }

    /// Creates a generator for the subtree [#TOP], or for the whole tree if `root` is empty.
    ZooKeeperChanges(Random random, String root) {
        this.random = random;
        this.boundaries = new Boundaries(random);
        this.root = root;
    }

    /// Sends changes, and skips those that do not fit the current tree.
    static void send(List<Change> changes, ZooKeeper client) throws KeeperException, InterruptedException {
        for (Change change : changes) {
            try {
                change.send(client);
            } catch (KeeperException e) {
                if (!CONFLICTS.contains(e.code())) {
                    throw e;
                }
            }
        }
    }

    /// Creates [#TOP] with a quota, and a node beside it whose name begins in the same way.
    static void createTop(ZooKeeper client) throws KeeperException, InterruptedException {
        String quota = "/zookeeper/quota" + TOP;
        for (String path : List.of(TOP, TOP + "-other", quota)) {
            client.create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        for (String file : List.of("limits:count=100000,bytes=-1", "stats:count=0,bytes=0")) {
            String[] parts = file.split(":", -1);
            client.create(
                    quota + "/zookeeper_" + parts[0],
                    parts[1].getBytes(UTF_8),
                    ZooDefs.Ids.OPEN_ACL_UNSAFE,
                    CreateMode.PERSISTENT);
        }
    }

    /// Draws changes.
    ///
    /// @param isWatched whether each change of an ACL is followed by a write of the node's data. A
    ///     watch of ZooKeeper reports only that write.
    List<Change> next(int count, boolean isWatched) {
        return Stream.generate(() -> change(isWatched)).limit(count).toList();
    }

    private Change change(boolean isWatched) {
        String path = paths.get(random.nextInt(paths.size()));
        String parent = random.nextInt(8) == 0 ? root : path;
        String child = parent + "/" + name();
        byte[] data = data();
        List<ACL> acl = acl();
        Op create = Op.create(path, data, acl, CreateMode.PERSISTENT);
        return switch (random.nextInt(path.equals(TOP) ? 2 : 0, 20)) {
            case 0 -> client -> client.delete(path, -1);
            case 1 -> client -> client.multi(List.of(Op.delete(path, -1), create));
            case 2, 3, 4 -> client -> client.setData(path, data, -1);
            case 5 -> {
                // The way back raises a version or a sequence number by at most 200 in one transaction.
                List<Op> step = random.nextBoolean()
                        ? List.of(Op.setData(path, null, -1))
                        : List.of(Op.create(path + "/t", null, acl, CreateMode.PERSISTENT), Op.delete(path + "/t", -1));
                List<Op> steps = Collections.nCopies(pick(random, 1, 2, 3, 200, 201), step).stream()
                        .flatMap(List::stream)
                        .toList();
                yield client -> client.multi(steps);
            }
            case 6, 7 ->
                client -> {
                    client.setACL(path, acl, -1);
                    if (isWatched) {
                        client.setData(path, data, -1);
                    }
                };
            case 8, 9 -> {
                CreateMode mode = pick(
                        random,
                        CreateMode.PERSISTENT_SEQUENTIAL,
                        CreateMode.EPHEMERAL,
                        CreateMode.EPHEMERAL_SEQUENTIAL);
                String unique = child + "#" + serial++;
                yield client -> client.create(unique, data, acl, mode);
            }
            case 10 -> temporary(parent, data, acl);
            default -> {
                paths.add(child);
                yield client -> client.create(child, data, acl, CreateMode.PERSISTENT);
            }
        };
    }

    /// Creates a container, or a node with the shortest or the longest TTL.
    private Change temporary(String parent, byte @Nullable [] data, List<ACL> acl) {
        long ttlMillis = pick(random, 0L, 1L, (1L << 40) - 1);
        String path = parent + "/" + (ttlMillis > 1 ? "lasting-" : EXPIRING) + serial++;
        boolean hasLock = random.nextInt(3) == 0;
        CreateMode childMode = hasLock ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT;
        List<Op> both = List.of(
                ttlMillis == 0
                        ? Op.create(path, data, acl, CreateMode.CONTAINER)
                        : Op.create(path, data, acl, CreateMode.PERSISTENT_WITH_TTL, ttlMillis),
                Op.create(path + "/" + (hasLock ? LOCK : KEEPER), null, acl, childMode));
        return client -> client.multi(both);
    }

    /// ZooKeeper allows no slashes, control characters or surrogates in a name.
    private String name() {
        String name = random.nextInt(8) == 0
                ? pick(random, "...", ".a", "zookeeper_stats", "config", "\u00a0", "\ud7ff", "\uf900", "\uffef")
                : boundaries.sometimes(boundaries.text(), () -> boundaries.text(255));
        return name.isEmpty() ? "0000000001" : name.replaceAll("[/\\n😀]", "!");
    }

    private byte @Nullable [] data() {
        return random.nextInt(8) == 0 ? null : MigrationCases.value(random, 64 << 10, 256 << 10, 1_000_000);
    }

    /// The list is mutable, because ZooKeeper's client calls `contains(null)` on it.
    private List<ACL> acl() {
        List<ACL> acl = new ArrayList<>();
        for (int i = pick(random, 1, 1, 2, 5); i > 0; i--) {
            acl.add(new ACL(pick(random, 0, 31, random.nextInt(32)), IDS.get(random.nextInt(IDS.size()))));
        }
        return acl;
    }
}
