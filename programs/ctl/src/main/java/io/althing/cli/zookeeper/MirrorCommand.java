package io.althing.cli.zookeeper;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.PermanenceOption;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.RefusedException;
import java.io.IOException;
import java.time.Duration;

/// The command `zk mirror`. It copies the tree of a running ensemble, and then keeps copying its
/// changes until it is stopped.
final class MirrorCommand extends MigrationCommand {
    private final ReplaceOption replaceOption = new ReplaceOption();
    private final PermanenceOption permanence = new PermanenceOption();
    private int periodSeconds = 60;

    MirrorCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        arguments.name(
                "mirror",
                "Copy the tree of a running ZooKeeper ensemble to the cluster, and then its changes, until Ctrl-C.",
                "Sessions and ephemeral nodes are not copied. Containers and nodes with a TTL become persistent,"
                        + " so the command needs --make-permanent.");
        replaceOption.declare(arguments);
        permanence.declare(arguments);
        arguments.option(
                "--compare-every",
                "SECONDS",
                "compare both trees in this interval, because ensembles do not report changes of ACLs; 60"
                        + " by default",
                int.class,
                value -> periodSeconds = value);
    }

    @Override
    void execute(Althing althing, ClusterTree cluster) throws IOException {
        if (periodSeconds < 1) {
            throw CommandFailure.misused("--compare-every must be at least 1 second, not " + periodSeconds);
        }
        boolean hasBegun = false;
        while (true) {
            try (Ensemble ensemble = sourceOptions.connect(commonOptions.timeout())) {
                if (!hasBegun) {
                    permanence.require(Ensemble.HIDES_KINDS);
                    replaceOption.begin(cluster, ensemble);
                    hasBegun = true;
                }
                follow(althing, ensemble, cluster);
            } catch (EnsembleLostException e) {
                if (!hasBegun) {
                    throw e;
                }
                commonOptions.printNote(e.getMessage() + "; connecting again");
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    /// Copies the whole tree and then follows its changes. Returns when changes may have been
    /// missed.
    private void follow(Althing althing, Ensemble ensemble, ClusterTree cluster)
            throws IOException, InterruptedException {
        boolean isWatched = ensemble.watch();
        ZnodeWriter writer = new ZnodeWriter(althing.znodes(), written -> {});
        Mirror mirror = new Mirror(ensemble, cluster, writer);
        long nodes = mirror.copyAll();
        commonOptions.print(
                "copied " + nodes + " nodes; following changes until Ctrl-C",
                "nodes",
                nodes,
                "written",
                writer.written());
        commonOptions.terminal().out().flush();
        if (!isWatched) {
            commonOptions.printNote(
                    "this ensemble is older than 3.6 and does not report changes: they are copied every "
                            + periodSeconds + " s");
        }
        try {
            mirror.follow(
                    Duration.ofSeconds(periodSeconds),
                    () -> commonOptions.print(
                            "copied changes: " + writer.written() + " nodes written, " + writer.deletions()
                                    + " deleted so far",
                            "written",
                            writer.written(),
                            "deleted",
                            writer.deletions()));
        } catch (NotFoundException | RefusedException _) {
            // Nodes were deleted or created again while others were read.
            commonOptions.printNote("the tree changed while it was read: comparing again");
        }
    }
}
