package io.althing.cli.migrate.zookeeper;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import io.althing.api.v1.Znode;
import io.althing.api.v1.ZnodeAcl;
import io.althing.api.v1.ZnodeStat;
import io.althing.cli.migrate.engine.Items;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.engine.Waits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/// A session with a ZooKeeper ensemble, which is opened again when it has expired. Thread-safe.
final class Ensemble implements AutoCloseable {
    /// The ACL entry that marks a persistent node as a stand-in. It grants nothing. An ephemeral
    /// node would not do, because it would end with the follower's session.
    static final ACL STAND_IN = new ACL(0, new Id("digest", MigrationSource.OWN_NAME + ":stand-in"));

    private static final int SESSION_MILLIS = 20_000;

    /// The children of one node come in one response.
    private static final int RESPONSE_BYTES_MAX = 256 << 20;

    /// One request reads nodes until their paths and data have this size.
    private static final int GROUP_BYTES = 256 << 10;

    /// A server passes each request of a connection through two threads before it reads the next
    /// one. On a busy machine, one session therefore gets only about 3,000 responses a second.
    private static final int SESSIONS_MAX = 8;

    private static final int SHARE_NODES_MIN = 125;

    /// What ZooKeeper shows instead of a password hash if the client lacks the ADMIN permission.
    private static final String HIDDEN = ":x";

    private final String hosts;
    private final List<String> logins;
    private final Duration timeout;
    private final AtomicLong zxid = new AtomicLong();

    @GuardedBy("this")
    private @Nullable Session session;

    /// More sessions, which only read ACLs.
    @GuardedBy("this")
    private final List<Ensemble> helpers = new ArrayList<>();

    /// One request, or several.
    interface Call<T> {
        T run(ZooKeeper client) throws KeeperException, InterruptedException, IOException;
    }

    /// What a request for the ACL shows of a node.
    private record Head(String path, List<ACL> acl, int dataBytes, long czxid) {}

    // ZooKeeper's own `close` throws InterruptedException.
    @SuppressWarnings("try")
    private static final class Session extends ZooKeeper {
        Session(String hosts, Watcher watcher, ZKClientConfig config) throws IOException {
            super(hosts, SESSION_MILLIS, watcher, config);
        }

        long lastZxid() {
            return cnxn.getLastZxid();
        }
    }

    Ensemble(String hosts, List<String> logins, Duration timeout) {
        this.hosts = hosts;
        this.logins = logins;
        this.timeout = timeout;
    }

    private synchronized Session session() throws IOException {
        if (session == null || !session.getState().isAlive()) {
            var config = new ZKClientConfig();
            config.setProperty("jute.maxbuffer", Integer.toString(RESPONSE_BYTES_MAX));
            session = new Session(hosts, _ -> {}, config);
            for (String login : logins) {
                int colon = login.indexOf(':');
                session.addAuthInfo(
                        login.substring(0, colon), login.substring(colon + 1).getBytes(StandardCharsets.UTF_8));
            }
        }
        for (long began = System.nanoTime(); !session.getState().isConnected(); Waits.pause(Duration.ofMillis(10))) {
            if (Waits.hasPassed(timeout, began)) {
                throw new IOException("no server of the ZooKeeper ensemble " + hosts + " responds");
            }
        }
        return session;
    }

    <T> T call(Call<T> call) throws IOException {
        Session current = session();
        try {
            return call.run(current);
        } catch (KeeperException e) {
            throw failure(e);
        } catch (InterruptedException _) {
            throw Waits.interrupted();
        } finally {
            // Not the maximum, because a restored ensemble has a lower zxid.
            zxid.set(current.lastZxid());
        }
    }

    private IOException failure(KeeperException e) {
        return new IOException(
                "ZooKeeper at " + hosts + ": " + e.getMessage()
                        + (e.code() == KeeperException.Code.NOAUTH
                                ? "; give --from-auth with a login that has all permissions, such as super"
                                : ""),
                e);
    }

    /// Returns the zxid of the last response.
    long zxid() {
        return zxid.get();
    }

    /// Completes the future of an asynchronous request. A missing node gives an empty result.
    <T> void complete(CompletableFuture<Optional<T>> future, int code, String path, Supplier<T> result) {
        KeeperException.Code known = KeeperException.Code.get(code);
        if (known == KeeperException.Code.OK || known == KeeperException.Code.NONODE) {
            future.complete(known == KeeperException.Code.OK ? Optional.of(result.get()) : Optional.empty());
        } else {
            future.completeExceptionally(failure(KeeperException.create(known, path)));
        }
    }

    /// Lets the server catch up with its leader. The future completes after the events of all
    /// earlier changes were delivered, because one thread delivers events and responses in order.
    Future<Optional<String>> sync(ZooKeeper client) {
        var synced = new CompletableFuture<Optional<String>>();
        client.sync("/", (code, path, _) -> complete(synced, code, path, () -> path), null);
        return synced;
    }

    /// Reads the ACLs of those nodes that exist. All requests are in flight at once.
    private List<Head> heads(List<String> paths) throws IOException {
        return call(client -> {
            Future<?> synced = sync(client);
            List<Future<Optional<Head>>> heads = new ArrayList<>();
            for (String path : paths) {
                var head = new CompletableFuture<Optional<Head>>();
                client.getACL(
                        path,
                        null,
                        (code, _, _, acl, stat) -> complete(
                                head, code, path, () -> new Head(path, acl, stat.getDataLength(), stat.getCzxid())),
                        null);
                heads.add(head);
            }
            Waits.result(synced);
            // Responses come in order, so this thread is woken once, and not for each response.
            List<Head> found = new ArrayList<>();
            for (var head : heads.reversed()) {
                Waits.result(head).ifPresent(found::add);
            }
            return found;
        });
    }

    private synchronized Ensemble helper(int number) {
        while (helpers.size() <= number) {
            helpers.add(new Ensemble(hosts, logins, timeout));
        }
        return helpers.get(number);
    }

    /// Reads nodes. Each ACL needs a request of its own, so many are spread over several sessions.
    /// Their responses have the sizes of the data, which is then read with few, bounded requests.
    List<MigrationItem> read(List<String> paths) throws IOException {
        List<Callable<List<Head>>> shares = new ArrayList<>();
        for (List<String> share :
                Items.split(paths, Math.max(SHARE_NODES_MIN, Math.ceilDiv(paths.size(), SESSIONS_MAX)))) {
            // The first share also lets this session's server catch up before the data is read.
            Ensemble reader = shares.isEmpty() ? this : helper(shares.size() - 1);
            shares.add(() -> reader.heads(share));
        }
        List<Head> heads =
                Waits.all(shares, SESSIONS_MAX).stream().flatMap(List::stream).toList();
        return call(client -> {
            Map<String, MigrationItem> found = new HashMap<>();
            List<Head> group = new ArrayList<>();
            long bytes = 0;
            for (Head head : heads) {
                group.add(head);
                bytes += head.dataBytes() + 3L * head.path().length();
                if (bytes >= GROUP_BYTES) {
                    readData(client, group, found);
                    group.clear();
                    bytes = 0;
                }
            }
            readData(client, group, found);
            return paths.stream()
                    .map(path -> found.get(path) instanceof MigrationItem item
                            ? item
                            : Items.absent(ByteString.copyFromUtf8(path)))
                    .toList();
        });
    }

    private static void readData(ZooKeeper client, List<Head> heads, Map<String, MigrationItem> found)
            throws KeeperException, InterruptedException, IOException {
        List<OpResult> results = heads.isEmpty()
                ? List.of()
                : client.multi(
                        heads.stream().map(head -> Op.getData(head.path())).toList());
        for (int i = 0; i < heads.size(); i++) {
            Head head = heads.get(i);
            if (results.get(i) instanceof OpResult.GetDataResult data) {
                // If the ACL is that of an earlier node with this path, the node was absent between the two reads.
                if (head.czxid() == data.getStat().getCzxid()) {
                    found.put(head.path(), item(node(head.path(), data.getData(), data.getStat()), head.acl()));
                }
            } else if (results.get(i) instanceof OpResult.ErrorResult error
                    && error.getErr() != KeeperException.Code.NONODE.intValue()) {
                throw KeeperException.create(KeeperException.Code.get(error.getErr()), head.path());
            }
        }
    }

    private static Znode.Builder node(String path, byte @Nullable [] data, Stat stat) {
        var node = Znode.newBuilder()
                .setPath(path)
                .setStat(ZnodeStat.newBuilder()
                        .setCzxid(stat.getCzxid())
                        .setMzxid(stat.getMzxid())
                        .setCtime(stat.getCtime())
                        .setMtime(stat.getMtime())
                        .setVersion(stat.getVersion())
                        .setCversion(stat.getCversion())
                        .setAversion(stat.getAversion())
                        .setEphemeralOwner(stat.getEphemeralOwner())
                        .setDataLength(stat.getDataLength())
                        .setNumChildren(stat.getNumChildren())
                        .setPzxid(stat.getPzxid()));
        return data == null ? node : node.setData(ByteString.copyFrom(data));
    }

    private static MigrationItem item(Znode.Builder node, List<ACL> acl) throws IOException {
        var hold = node.getStat().getEphemeralOwner() == 0 ? MigrationItem.Hold.FREE : MigrationItem.Hold.OWNED;
        for (ACL entry : acl) {
            Id id = entry.getId();
            if (entry.getPerms() == 0 && id.getId().startsWith(MigrationSource.OWN_NAME + ":")) {
                hold = MigrationItem.Hold.STAND_IN;
            } else if (id.getScheme().equals("digest") && id.getId().endsWith(HIDDEN)) {
                throw new IOException("the ACL of " + node.getPath()
                        + " hides password hashes: give --from-auth with a login that has the permission"
                        + " ADMIN, such as super");
            } else {
                node.addAcl(ZnodeAcl.newBuilder()
                        .setPermissions(entry.getPerms())
                        .setScheme(id.getScheme())
                        .setId(id.getId()));
            }
        }
        return MigrationItem.newBuilder()
                .setName(node.getPathBytes())
                .setHold(hold)
                .setZnode(node)
                .build();
    }

    @Override
    public synchronized void close() {
        helpers.forEach(Ensemble::close);
        try {
            if (session != null) {
                session.close();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
