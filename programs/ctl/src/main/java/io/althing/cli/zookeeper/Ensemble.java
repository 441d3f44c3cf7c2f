package io.althing.cli.zookeeper;

import io.althing.client.admin.Znode;
import io.althing.client.kv.Bytes;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/// Reads the tree of a running ZooKeeper ensemble. Container nodes and TTL nodes are reported as
/// persistent, because a ZooKeeper client cannot tell them apart.
final class Ensemble implements ZnodeSource {
    static final String HIDES_KINDS = "a running ZooKeeper does not show which nodes are containers or have a TTL, so"
            + " their copies would never be deleted: copy its data directory";

    private static final int SESSION_MILLIS = 10_000;

    /// The maximum number of nodes that are read concurrently.
    private static final int READERS = 128;

    /// The text that ZooKeeper shows in an ACL instead of a password hash if the client lacks the
    /// ADMIN permission.
    private static final String HIDDEN = ":x";

    private final String hosts;
    private final ZooKeeper zooKeeper;
    private final EnsembleChanges changes;
    private final ExecutorService readers =
            Executors.newFixedThreadPool(READERS, Thread.ofVirtual().factory());

    private Ensemble(String hosts, ZooKeeper zooKeeper, EnsembleChanges changes) {
        this.hosts = hosts;
        this.zooKeeper = zooKeeper;
        this.changes = changes;
    }

    /// Connects to an ensemble.
    ///
    /// @param hosts the connect string, as for any ZooKeeper client
    /// @param logins the credentials, each as `scheme:id`, such as `digest:user:password`
    /// @throws EnsembleLostException if no server responds in time
    static Ensemble connect(String hosts, List<String> logins, Duration timeout) throws IOException {
        EnsembleChanges changes = new EnsembleChanges();
        Ensemble ensemble = new Ensemble(hosts, new ZooKeeper(hosts, SESSION_MILLIS, changes), changes);
        for (String login : logins) {
            int colon = login.indexOf(':');
            ensemble.zooKeeper.addAuthInfo(
                    login.substring(0, colon), login.substring(colon + 1).getBytes(StandardCharsets.UTF_8));
        }
        if (!changes.awaitConnection(timeout)) {
            ensemble.close();
            throw new EnsembleLostException(hosts, null);
        }
        return ensemble;
    }

    /// Sets a recursive watch on the whole tree, so that the ensemble reports its changes.
    ///
    /// @return false if the ensemble does not support such watches because it is older than 3.6
    boolean watch() throws IOException {
        return request(ROOT, () -> {
            try {
                zooKeeper.addWatch(ROOT, AddWatchMode.PERSISTENT_RECURSIVE);
                return true;
            } catch (KeeperException.UnimplementedException _) {
                return false;
            }
        });
    }

    EnsembleChanges changes() {
        return changes;
    }

    @Override
    public String description() {
        return "ZooKeeper ensemble " + hosts;
    }

    @Override
    public Optional<Znode> find(String path) throws IOException {
        return request(path, () -> {
            try {
                Stat stat = new Stat();
                byte[] data = zooKeeper.getData(path, false, stat);
                List<Znode.Acl> acl = ZooKeeperRecords.acl(zooKeeper.getACL(path, null));
                if (acl.stream().anyMatch(each -> each.id().endsWith(HIDDEN))) {
                    throw new IOException("the ACL of " + path + " hides password hashes: give --from-auth with a"
                            + " login that has the permission ADMIN, such as super");
                }
                boolean isEphemeral = stat.getEphemeralOwner() != 0;
                return Optional.of(new Znode(
                        path,
                        Optional.ofNullable(data).map(Bytes::of),
                        acl,
                        isEphemeral ? Znode.Kind.EPHEMERAL : Znode.Kind.PERSISTENT,
                        Duration.ZERO,
                        ZooKeeperRecords.stat(stat)));
            } catch (KeeperException.NoNodeException _) {
                return Optional.empty();
            }
        });
    }

    @Override
    public List<Znode> allChildren(String path) throws IOException {
        List<Callable<Optional<Znode>>> reads = names(path).stream()
                .sorted()
                .map(name -> ZnodeSource.path(path, name))
                .filter(child -> !child.equals(CONFIG))
                .map(child -> (Callable<Optional<Znode>>) () -> find(child))
                .toList();
        return request(path, () -> {
            List<Znode> found = new ArrayList<>();
            for (Future<Optional<Znode>> each : readers.invokeAll(reads)) {
                each.get().ifPresent(found::add);
            }
            return found;
        });
    }

    private List<String> names(String path) throws IOException {
        return request(path, () -> {
            try {
                return zooKeeper.getChildren(path, false);
            } catch (KeeperException.NoNodeException _) {
                return List.of();
            }
        });
    }

    private <T> T request(String path, Callable<T> request) throws IOException {
        try {
            return request.call();
        } catch (KeeperException.NoAuthException e) {
            throw new IOException("you may not read " + path + ": give --from-auth", e);
        } catch (KeeperException.ConnectionLossException | KeeperException.SessionExpiredException e) {
            throw new EnsembleLostException(hosts, e);
        } catch (KeeperException e) {
            throw new IOException(path + " cannot be read: " + e.code(), e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while reading " + path);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
        } catch (IOException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("unexpected failure of a read", e);
        }
    }

    @Override
    public void close() {
        readers.shutdownNow();
        try {
            zooKeeper.close();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
