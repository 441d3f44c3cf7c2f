package io.althing.feature.zookeeper.service;

import io.althing.api.v1.HeldLock;
import io.althing.api.v1.HeldLockKind;
import io.althing.api.v1.LockClaim;
import io.althing.feature.zookeeper.state.AclCheck;
import io.althing.feature.zookeeper.state.AclEntry;
import io.althing.feature.zookeeper.state.NodeKind;
import io.althing.feature.zookeeper.state.Znode;
import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperError;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import io.althing.feature.zookeeper.state.ZooKeeperSession;
import io.althing.platform.activity.NameKind;
import io.althing.platform.lock.ForcedRelease;
import io.althing.platform.lock.LockPage;
import io.althing.platform.lock.LockReader;
import io.althing.platform.lock.LockSource;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.search.NameSource;
import io.althing.platform.state.Row;
import io.althing.platform.state.Slice;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Recognises the locks of ZooKeeper's recipes, as Curator, kazoo and other libraries write them.
/// In most recipes, each claimant creates an ephemeral child with a sequence number, and the child
/// with the lowest number holds the lock.
public final class ZnodeLocks implements LockSource {
    private static final HeldLockKind KIND = HeldLockKind.newBuilder()
            .setKind("zookeeper")
            .setConvention("An ephemeral node counts as a lock if it is named as in the recipes of Curator, kazoo or"
                    + " ZooKeeper itself, or if its path has a word such as lock or leader.")
            .setMissingWaiters("Clients that wait for a lock which is one node are not stored.")
            .build();

    private static final int SEQUENCE_DIGITS = 10;
    private static final Pattern SEQUENTIAL = Pattern.compile("\\d{10}$");
    private static final Pattern READER = Pattern.compile("(__READ__|__rlock__|[/-]read-)\\d{10}$");
    private static final Pattern CANDIDATE = Pattern.compile("(latch-|[/-]n_|candidate[-_]?|leader[-_]?)\\d{10}$");
    private static final Pattern WRITER = Pattern.compile("((?<![bc])lock[-_]*|__WRIT__|[/-]write-|/x-\\d+-)\\d{10}$");

    /// Curator's semaphore has its holders below `leases`, and a mutex for its waiters at `locks`.
    private static final Pattern CURATOR_LEASE = Pattern.compile("/leases/[^/]*lease-\\d{10}$");

    /// A child of kazoo's semaphore. The waiters are in a mutex whose path has [#KAZOO_QUEUE] added.
    private static final Pattern KAZOO_LEASE = Pattern.compile("/[0-9a-f]{32}$");

    private static final String KAZOO_QUEUE = "-__lock__";

    /// An ephemeral node.
    private record Claim(String path, long session, long revision) {
        String sequence() {
            return path.substring(path.length() - SEQUENCE_DIGITS);
        }
    }

    @Override
    public HeldLockKind kind() {
        return KIND;
    }

    private static ZnodeTree tree(LockReader reader) {
        return new ZnodeTree(reader.scope().keys(ZooKeeperModule.NUMBER));
    }

    private static String parentOf(String path) {
        return path.substring(0, Math.max(1, path.lastIndexOf('/')));
    }

    private static boolean has(Pattern pattern, String path) {
        return pattern.matcher(path).find();
    }

    private static boolean isQueued(String path) {
        return has(SEQUENTIAL, path)
                && (has(WRITER, path)
                        || has(READER, path)
                        || has(CANDIDATE, path)
                        || LockReader.suggestsLock(path)
                        || LockReader.suggestsLock(parentOf(path)));
    }

    @Override
    public void list(LockReader reader, LockPage page) {
        String folder = page.prefix().substring(0, Math.max(0, page.prefix().lastIndexOf('/')));
        ZnodeTree tree = tree(reader);
        page.scan(ZnodeTree.rowsOfNodes(folder), tree.keys(), row -> {
            if (row.lease() != 0 && nameOf(tree, ZnodeTree.pathOf(row)) instanceof String name) {
                page.addNamed(this, Bytes.utf8(name));
            }
        });
    }

    /// Returns the name of the lock that an ephemeral node may claim, or null if it claims none.
    private static @Nullable String nameOf(ZnodeTree tree, String path) {
        String parent = parentOf(path);
        if (has(CURATOR_LEASE, path)) {
            return parentOf(parent);
        } else if (isQueued(path)) {
            return semaphoreOf(tree, parent) instanceof String semaphore ? semaphore : parent;
        } else if (has(KAZOO_LEASE, path) && permitsOf(tree, parent) > 0) {
            return parent;
        }
        return LockReader.suggestsLock(path) ? path : null;
    }

    /// Returns the semaphore whose waiters are in the mutex at a path, or null if there is none.
    private static @Nullable String semaphoreOf(ZnodeTree tree, String path) {
        if (path.endsWith(KAZOO_QUEUE)) {
            String semaphore = path.substring(0, path.length() - KAZOO_QUEUE.length());
            return permitsOf(tree, semaphore) > 0 ? semaphore : null;
        }
        boolean isOfCurator = path.endsWith("/locks")
                && ZnodeTree.rowsOfChildren(parentOf(path) + "/leases").first(tree.keys()) instanceof Row<?, ?> row
                && has(CURATOR_LEASE, ZnodeTree.pathOf(row));
        return isOfCurator ? parentOf(path) : null;
    }

    /// Returns the permits of kazoo's semaphore, which are the data of its node; otherwise 0.
    private static int permitsOf(ZnodeTree tree, String path) {
        String data = tree.find(path) instanceof Znode node && node.data() != null ? LockReader.text(node.data()) : "";
        return data.matches("\\d{1,9}") ? Integer.parseInt(data) : 0;
    }

    @Override
    public List<HeldLock> find(LockReader reader, Bytes name) {
        String path = NameSource.text(name);
        if (!path.startsWith("/")) {
            return List.of();
        }
        ZnodeTree tree = tree(reader);
        List<Claim> leases = queue(reader, path + "/leases", each -> has(CURATOR_LEASE, each));
        if (!leases.isEmpty()) {
            List<Claim> waiting = queue(reader, path + "/locks", ZnodeLocks::isQueued);
            // The holder of the mutex creates its lease, and keeps the mutex until a permit is free.
            boolean isLastWaiting = !waiting.isEmpty()
                    && leases.size() > 1
                    && leases.getLast().session == waiting.getFirst().session
                    && leases.getLast().revision > waiting.getFirst().revision;
            var lock = LockReader.lock(this, name, "semaphore");
            return describe(reader, lock, leases.subList(0, leases.size() - (isLastWaiting ? 1 : 0)), waiting);
        }
        List<Claim> queue = queue(reader, path, ZnodeLocks::isQueued);
        if (!queue.isEmpty()) {
            int holders = LockReader.holdersIn(queue, each -> has(READER, each.path));
            var lock = LockReader.lock(this, name, recipeOf(queue));
            return describe(reader, lock, queue.subList(0, holders), queue.subList(holders, queue.size()));
        }
        leases = children(reader, path, each -> has(KAZOO_LEASE, each));
        if (!leases.isEmpty() && permitsOf(tree, path) > 0) {
            var lock = LockReader.lock(this, name, "semaphore").setPermits(permitsOf(tree, path));
            return describe(reader, lock, leases, queue(reader, path + KAZOO_QUEUE, ZnodeLocks::isQueued));
        }
        if (LockReader.suggestsLock(path)
                && isVisible(reader, path)
                && tree.find(path) instanceof Znode node
                && node.kind() == NodeKind.EPHEMERAL) {
            var lock = LockReader.lock(this, name, "ephemeral node").setHasUnknownWaiters(true);
            var holder =
                    new Claim(path, node.stat().ephemeralOwner(), node.stat().czxid() - tree.zxidOffset());
            return describe(reader, lock, List.of(holder), List.of());
        }
        return List.of();
    }

    private static String recipeOf(List<Claim> queue) {
        if (queue.stream().anyMatch(each -> has(READER, each.path) || each.path.contains("__WRIT__"))) {
            return "read-write lock";
        }
        return has(CANDIDATE, queue.getFirst().path) ? "election" : "mutex";
    }

    private static List<Claim> queue(LockReader reader, String parent, Predicate<String> isClaim) {
        return children(reader, parent, isClaim).stream()
                .sorted(Comparator.comparing(Claim::sequence))
                .toList();
    }

    /// Returns the ephemeral children that are claims, if the caller may list the children.
    private static List<Claim> children(LockReader reader, String parent, Predicate<String> isClaim) {
        if (!isVisible(reader, parent)) {
            return List.of();
        }
        Slice<?, ?> rows = ZnodeTree.rowsOfChildren(parent);
        KeyspaceView keys = tree(reader).keys();
        var access = TreeAccess.of(reader.scope().store(), reader.scope().caller());
        reader.charge(rows.count(keys));
        return rows.scan(keys)
                .filter(row -> row.lease() != 0)
                .map(row -> new Claim(ZnodeTree.pathOf(row), row.lease(), row.createRevision()))
                .filter(claim -> isClaim.test(claim.path) && access.hasRole(claim.path))
                .toList();
    }

    private static boolean isVisible(LockReader reader, String path) {
        return TreeAccess.of(reader.scope().store(), reader.scope().caller()).hasRole(path)
                && allows(reader, path, AclEntry.READ);
    }

    /// Returns whether a node's ACL gives the caller a permission. No ACL keeps a team's
    /// administrators from the team's locks, because a client may have set one that only it passes.
    private static boolean allows(LockReader reader, String path, int permission) {
        var access = TreeAccess.of(reader.scope().store(), reader.scope().caller());
        List<AclEntry> acl = tree(reader).acl(path);
        return acl != null
                && (AclCheck.isAllowed(acl, permission, access.identities(), access.auth())
                        || access.auth().teams().administeredBy(access.caller()).stream()
                                .anyMatch(team -> (path + "/").startsWith("/" + team.name() + "/")));
    }

    private static List<HeldLock> describe(
            LockReader reader, HeldLock.Builder lock, List<Claim> holders, List<Claim> waiting) {
        boolean isSemaphore = lock.getRecipe().equals("semaphore");
        return List.of(reader.withClaims(
                lock, holders, waiting, each -> claim(reader, each).setShared(isSemaphore || has(READER, each.path))));
    }

    private static LockClaim.Builder claim(LockReader reader, Claim claim) {
        ZnodeTree tree = tree(reader);
        var message = LockClaim.newBuilder()
                .setOwner(LockReader.text(Bytes.utf8(claim.path)))
                .setSession("0x" + Long.toHexString(claim.session))
                .setClient(reader.writerOf(ZooKeeperModule.NUMBER, ZnodeTree.storedKey(claim.path), claim.revision)
                        .setAddress(tree.session(claim.session) instanceof ZooKeeperSession own ? own.client() : ""));
        if (tree.find(claim.path) instanceof Znode node) {
            boolean isReadable = TreeAccess.of(
                            reader.scope().store(), reader.scope().caller())
                    .isInAcl(node);
            message.setId(node.stat().czxid() + ":" + claim.path)
                    .setToken(node.stat().czxid())
                    .setSinceMillis(node.stat().ctimeMillis())
                    .setLabel(isReadable && node.data() != null ? LockReader.text(node.data()) : "");
        }
        return message;
    }

    @Override
    public NameKind writtenKind() {
        return NameKind.ZNODE;
    }

    @Override
    public ReadPermission toRelease(Bytes name) {
        return ReadPermission.toWrite(name).or(ReadPermission.toWrite(Bytes.utf8(NameSource.text(name) + "/")));
    }

    @Override
    public CompletableFuture<Long> release(ForcedRelease release) {
        String path = release.holder().getId().split(":", 2)[1];
        if (!allows(release.reader(), parentOf(path), AclEntry.DELETE)) {
            throw ZnodesService.error(ZooKeeperError.NO_AUTH, path);
        }
        return release.write(
                new ZooKeeperRequest.ForceRelease(path, release.holder().getToken()).command());
    }
}
