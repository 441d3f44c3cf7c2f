package io.althing.cli.migrate.zookeeper;

import io.althing.client.admin.Znode;
import io.althing.client.kv.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.EphemeralType;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.server.persistence.TxnLog;
import org.apache.zookeeper.server.util.ZxidUtils;
import org.apache.zookeeper.txn.TxnHeader;

/// Reads the tree from the data directory of a ZooKeeper server, using ZooKeeper's own classes. It
/// loads the newest valid snapshot and replays the transactions after it, without writing to the
/// directory. The tree must fit into memory, as it does in ZooKeeper.
///
/// @param zxid the id of the last transaction in the tree
/// @param hasLogs whether there was a transaction log. Without one, the tree is only as new as its snapshot.
record ZooKeeperDataDirectory(Path directory, RecoveringTree tree, long zxid, boolean hasLogs) {
    /// The subfolder of a data directory in which ZooKeeper keeps its files. Its name is the
    /// version of the file format.
    private static final String FILES = "version-2";

    static {
        // Without this property, ZooKeeper mistakes TTL nodes for ephemeral nodes.
        System.setProperty("zookeeper.extendedTypesEnabled", "true");
        // The digest is not needed here. It only detects differences between servers.
        System.setProperty("zookeeper.digest.enabled", "false");
        // In a snapshot, this zxid follows the digest. With the digest disabled, ZooKeeper would misread the digest
        // as the zxid and report the snapshot as damaged. The tree itself has its own checksum.
        System.setProperty("zookeeper.serializeLastProcessedZxid.enabled", "false");
    }

    /// Loads the tree from the files of a ZooKeeper server.
    ///
    /// @param data the data directory, or its subfolder `version-2`
    /// @param logs the directory of the transaction logs, which is usually the same directory
    /// @throws IOException if a directory cannot be read, has damaged files or lacks a log; the
    ///     message says which
    static ZooKeeperDataDirectory read(Path data, Path logs) throws IOException {
        Path snapshots = files(data);
        var tree = new RecoveringTree();
        Map<Long, Integer> sessions = new ConcurrentHashMap<>();
        long snapshotZxid = new FileSnap(snapshots.toFile()).deserialize(tree, sessions);
        if (snapshotZxid < 0) {
            throw new IOException("there is no snapshot in " + snapshots);
        }
        Path logFiles = files(logs);
        long zxid = applyLogs(tree, logFiles, snapshotZxid);
        for (String path : tree.paths()) {
            if (tree.acl(path).isEmpty()) {
                throw new IOException("the ACL of " + path + " was set in a transaction log that is not in " + logFiles
                        + ". Name the server's dataLogDir with --log-dir, or use the directory of another server");
            }
        }
        boolean hasLogs = FileTxnLog.getLogFiles(logFiles.toFile().listFiles(), 0).length > 0;
        return new ZooKeeperDataDirectory(data, tree, zxid, hasLogs);
    }

    private static Path files(Path directory) throws IOException {
        Path inner = directory.resolve(FILES);
        Path files = Files.isDirectory(inner) ? inner : directory;
        if (!Files.isDirectory(files) || !Files.isReadable(files)) {
            throw new IOException("there is no directory " + directory + " that you may read");
        }
        return files;
    }

    /// Applies the transactions after the snapshot, and returns the zxid of the last one. A log
    /// that ends in the middle of a transaction is not an error, because ZooKeeper never confirmed
    /// that transaction.
    private static long applyLogs(RecoveringTree tree, Path logs, long snapshotZxid) throws IOException {
        long zxid = snapshotZxid;
        TxnHeader header;
        try (FileTxnLog log = new FileTxnLog(logs.toFile());
                TxnLog.TxnIterator transactions = log.read(snapshotZxid + 1)) {
            header = transactions.getHeader();
            while (header != null && !hasGap(zxid, header.getZxid())) {
                // The snapshot may contain some of these transactions. The tree corrects for that.
                tree.processTxn(header, transactions.getTxn());
                zxid = header.getZxid();
                header = transactions.next() ? transactions.getHeader() : null;
            }
        } catch (IOException e) {
            throw new IOException(
                    "a transaction log in " + logs + " is damaged after zxid 0x" + Long.toHexString(zxid) + ": "
                            + e.getMessage(),
                    e);
        }
        if (header != null) {
            throw new IOException("the logs in " + logs + " lack the transactions between zxid 0x"
                    + Long.toHexString(zxid) + " and 0x" + Long.toHexString(header.getZxid())
                    + ". Add the missing log file, or use the directory of another server");
        }
        return zxid;
    }

    /// Returns whether transactions are missing between two zxids. The counter in a zxid rises by 1
    /// with each transaction, also with a failed one, and begins at 1 in each epoch. The zxids do not
    /// tell how many transactions an epoch had, so a missing end of an epoch cannot be seen.
    private static boolean hasGap(long zxid, long next) {
        boolean beginsEpoch = ZxidUtils.getCounterFromZxid(next) == 1;
        return next > zxid + 1 && !beginsEpoch;
    }

    String description() {
        return "data directory " + directory + " up to zxid 0x" + Long.toHexString(zxid);
    }

    /// Returns all nodes, with parents before their children.
    List<Znode> nodes() {
        return tree.paths().stream().map(this::znode).toList();
    }

    private Znode znode(String path) {
        DataNode node = tree.getNode(path);
        long owner = node.stat.getEphemeralOwner();
        EphemeralType type = EphemeralType.get(owner);
        Stat stat = new Stat();
        node.copyStat(stat);
        return new Znode(
                path,
                Optional.ofNullable(node.getData()).map(Bytes::of),
                tree.acl(path).orElseThrow().stream()
                        .map(each -> new Znode.Acl(
                                each.getPerms(),
                                each.getId().getScheme(),
                                each.getId().getId()))
                        .toList(),
                switch (type) {
                    case VOID -> Znode.Kind.PERSISTENT;
                    case NORMAL -> Znode.Kind.EPHEMERAL;
                    case CONTAINER -> Znode.Kind.CONTAINER;
                    case TTL -> Znode.Kind.TTL;
                },
                type == EphemeralType.TTL ? Duration.ofMillis(type.getValue(owner)) : Duration.ZERO,
                stat(stat));
    }

    static Znode.Stat stat(Stat stat) {
        return new Znode.Stat(
                stat.getCzxid(),
                stat.getMzxid(),
                Instant.ofEpochMilli(stat.getCtime()),
                Instant.ofEpochMilli(stat.getMtime()),
                stat.getVersion(),
                stat.getCversion(),
                stat.getAversion(),
                stat.getEphemeralOwner(),
                stat.getDataLength(),
                stat.getNumChildren(),
                stat.getPzxid());
    }
}
