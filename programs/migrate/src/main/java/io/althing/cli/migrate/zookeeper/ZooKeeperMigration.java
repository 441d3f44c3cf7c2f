package io.althing.cli.migrate.zookeeper;

import io.althing.cli.command.Argument;
import io.althing.cli.migrate.Inventory;
import io.althing.cli.migrate.MigrateCommand;
import io.althing.cli.migrate.engine.Part;
import io.althing.cli.migrate.engine.Part.Match;
import io.althing.client.Althing;
import io.althing.client.admin.Znode;
import io.althing.client.admin.Znodes;
import io.althing.client.error.NotFoundException;
import io.althing.client.rpc.Answer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The command `migrate from zookeeper`. It copies the znodes of a data directory.
public final class ZooKeeperMigration extends MigrateCommand {
    private static final String SYSTEM = "/zookeeper";

    private final Argument<Path> logs =
            option("--log-dir", "DIR", "dataLogDir of the server, if it has one", Path.class);

    public ZooKeeperMigration() {
        this(
                "zookeeper",
                "Copy the tree of ZooKeeper 3.5 to 3.9, with data, ACLs and Stat."
                        + " --replace deletes the cluster's tree first.");
    }

    private ZooKeeperMigration(String name, String description) {
        super(name, "", "dataDir of a ZooKeeper server that is stopped, or a copy of it", description);
    }

    /// Returns the command under the name `zk import`.
    public static ZooKeeperMigration asImport() {
        return new ZooKeeperMigration("import", "Another name for `migrate from zookeeper`.");
    }

    /// Returns the command with `--compare`, under the name `zk verify`.
    public static ZooKeeperMigration asVerify() {
        var command = new ZooKeeperMigration("verify", "Another name for `migrate from zookeeper --compare`.");
        command.compareOnly();
        return command;
    }

    @Override
    protected String effectOfReplace() {
        return "deletes the cluster's whole tree, also the nodes that the source lacks, after saving a snapshot";
    }

    @Override
    protected void readFile(Path file, Althing althing, Inventory inventory) throws IOException {
        var source = ZooKeeperDataDirectory.read(file, logs.isPresent() ? logs.get() : file);
        if (!source.hasLogs()) {
            inventory.omit(
                    "changes after the snapshot",
                    "zxid 0x" + Long.toHexString(source.zxid()),
                    "there is no transaction log; if zoo.cfg sets dataLogDir, name it with --log-dir");
        }
        List<Znode> nodes = new ArrayList<>();
        for (Znode node : source.nodes()) {
            if (node.kind() == Znode.Kind.EPHEMERAL) {
                inventory.omit("ephemeral nodes", node.path(), "their clients create them again");
            } else if (!node.path().equals(SYSTEM + "/config")) {
                nodes.add(node);
            }
        }
        Znodes cluster = althing.znodes();
        var expiring = new ExpiringNodes(nodes, Instant.now());
        inventory.add(Part.of(
                        "znodes",
                        nodes,
                        Znode::path,
                        batch -> compare(batch, cluster, expiring),
                        batch -> expiring.write(batch, cluster))
                .inBatchesOf(
                        500,
                        node -> 150L + node.stat().dataLength() + node.path().length())
                .preparedBy(isReplacing -> {
                    // This deletes the whole tree. An old node below a replaced parent could get its sequence number
                    // again.
                    for (boolean hasMore = isReplacing || isEmpty(cluster); hasMore; ) {
                        hasMore = cluster.beginImport(source.description()).await() > 0;
                    }
                }));
        inventory.mention("sessions", "clients open new sessions");
    }

    private static boolean isEmpty(Znodes cluster) {
        try (Stream<Znode> all = cluster.children("/", true)) {
            return all.allMatch(
                    each -> each.kind() == Znode.Kind.EPHEMERAL || each.path().equals(SYSTEM));
        }
    }

    private List<Match> compare(List<Znode> batch, Znodes cluster, ExpiringNodes expiring) {
        List<Answer<Znode>> answers =
                batch.stream().map(node -> cluster.get(node.path())).toList();
        return IntStream.range(0, batch.size())
                .mapToObj(i -> compare(batch.get(i), answers.get(i), cluster, expiring))
                .toList();
    }

    private Match compare(Znode node, Answer<Znode> answer, Znodes cluster, ExpiringNodes expiring) {
        try {
            Znode copy = answer.await();
            long pzxidGrowth = copy.stat().pzxid() - node.stat().pzxid();
            if (essence(node).equals(essence(copy))
                    && (pzxidGrowth == 0 || pzxidGrowth > 0 && expiring.hasDueChild(node))) {
                return Match.EQUAL;
            }
        } catch (NotFoundException _) {
            boolean hasExpired = isComparing() ? expiring.isDue(node) : expiring.isDueAndWritten(node);
            return hasExpired ? Match.EQUAL : Match.MISSING;
        }
        // Every tree has these nodes, so a difference in them does not mean that the cluster has other data.
        boolean isBuiltIn = node.path().equals("/")
                ? isEmpty(cluster)
                : List.of(SYSTEM, SYSTEM + "/quota").contains(node.path());
        return Match.of(!isBuiltIn, false);
    }

    /// Returns what must be equal on both sides. Each cluster computes the use of its quotas
    /// itself.
    private static List<?> essence(Znode node) {
        Znode.Stat stat = node.stat();
        return List.of(
                node.path().endsWith("/zookeeper_stats") ? "" : node.data(),
                node.acl(),
                stat.version(),
                stat.aversion(),
                stat.createdChildren(),
                stat.created(),
                stat.modified(),
                stat.czxid(),
                stat.mzxid());
    }
}
