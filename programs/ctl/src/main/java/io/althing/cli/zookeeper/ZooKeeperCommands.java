package io.althing.cli.zookeeper;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.Subcommand;
import io.althing.cli.migrate.zookeeper.ZooKeeperMigration;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.admin.Znode;
import io.althing.client.admin.ZooKeeperSession;
import io.althing.client.kv.Bytes;
import picocli.CommandLine;

/// Commands for the tree that ZooKeeper's clients see. Those that exist in ZooKeeper's own command
/// line have the same names.
public final class ZooKeeperCommands {
    static final String PATH = "PATH";

    private ZooKeeperCommands() {}

    public static CommandLine of() {
        return CommandGroup.of(
                Subcommand.of("ls", Ls::new, "Show the children of a node."),
                Subcommand.of("get", Get::new, "Show the data of a node."),
                Subcommand.of("stat", Stat::new, "Show the attributes of a node, with ZooKeeper's names."),
                Subcommand.of("create", ZnodeWriteCommands.Create::new, "Create a node. It belongs to no session."),
                Subcommand.of("set", ZnodeWriteCommands.Set::new, "Replace the data of a node."),
                Subcommand.of("rm", ZnodeWriteCommands.Rm::new, "Delete a node without children."),
                Subcommand.of("rmr", ZnodeWriteCommands.Rmr::new, "Delete a node and everything below it."),
                Subcommand.of("sessions", Sessions::new, "Show the sessions of ZooKeeper's clients."),
                ZooKeeperMigration.asImport(),
                ZooKeeperMigration.asVerify());
    }

    private static final class Ls extends ClusterCommand {
        private final Argument<String> path = optionalParameter(PATH, "/ by default", "/");

        @Override
        protected void execute(Althing althing) {
            listing(althing.znodes().children(path.get(), true))
                    .column("NAME", ZnodeFormat::name)
                    .column("CHILDREN", node -> node.stat().childCount())
                    .column("BYTES", node -> node.stat().dataLength())
                    .fields("version")
                    .column("MODIFIED", node -> node.stat().modified())
                    .printOr(path + " has no children");
        }
    }

    private static final class Get extends ClusterCommand {
        private final Argument<String> path = parameter(PATH);
        private final Argument<Boolean> isRaw = flag("--raw", "write only the unchanged bytes of the data");

        @Override
        protected void execute(Althing althing) {
            if (isRaw.get() && commonOptions.isStructured()) {
                throw CommandFailure.misused("--raw writes only the data: omit -o");
            }
            Znode node = althing.znodes().get(path.get()).await();
            byte[] data = node.data().orElse(Bytes.EMPTY).toArray();
            if (commonOptions.isStructured()) {
                commonOptions.print(Json.from(node).with("data", node.data()).with("acl", node.acl()));
            } else if (isRaw.get()) {
                commonOptions.terminal().out().write(data, 0, data.length);
            } else if (node.data().isEmpty()) {
                commonOptions.printNote(path + " has no data");
            } else {
                commonOptions.print(EscapedText.lines(Bytes.of(data)));
            }
        }
    }

    private static final class Stat extends ClusterCommand {
        private final Argument<String> path = parameter(PATH);

        @Override
        protected void execute(Althing althing) {
            Znode node = althing.znodes().get(path.get()).await();
            commonOptions.print(String.join("\n", ZnodeFormat.lines(node)), Json.from(node));
        }
    }

    private static final class Sessions extends ClusterCommand {
        @Override
        protected void execute(Althing althing) {
            listing(althing.znodes().sessions())
                    .fields("session", "client")
                    .column("TIMEOUT", each -> each.timeout().toMillis() + " ms")
                    .column("EPHEMERAL NODES", ZooKeeperSession::ephemeralsTotal)
                    .print();
        }
    }
}
