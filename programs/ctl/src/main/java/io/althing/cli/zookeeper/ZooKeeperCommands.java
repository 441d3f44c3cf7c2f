package io.althing.cli.zookeeper;

import com.google.gson.JsonObject;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.migrate.zookeeper.ZooKeeperMigration;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.admin.Znode;
import io.althing.client.admin.ZooKeeperSession;
import io.althing.client.kv.Bytes;
import java.util.Iterator;
import java.util.stream.Stream;
import picocli.CommandLine;

/// Commands for the tree that ZooKeeper's clients see. Those that exist in ZooKeeper's own command
/// line have the same names.
public final class ZooKeeperCommands {
    static final String PATH = "PATH";

    private ZooKeeperCommands() {}

    public static CommandLine of(Terminal terminal) {
        return CommandGroup.of(
                new Ls(terminal),
                new Get(terminal),
                new Stat(terminal),
                new ZnodeWriteCommands.Create(terminal),
                new ZnodeWriteCommands.Set(terminal),
                new ZnodeWriteCommands.Rm(terminal),
                new ZnodeWriteCommands.Rmr(terminal),
                new Sessions(terminal),
                ZooKeeperMigration.asImport(terminal),
                ZooKeeperMigration.asVerify(terminal));
    }

    private static final class Ls extends ClusterCommand {
        private String path = "/";

        Ls(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("ls", "Show the children of a node.");
            arguments.parameter(PATH, "/ by default", value -> path = value).arity("0..1");
        }

        @Override
        protected void execute(Althing althing) {
            try (Stream<Znode> children = althing.znodes().children(path, true)) {
                if (commonOptions.isStructured()) {
                    children.forEach(each -> commonOptions.print(ZnodeFormat.stat(each)));
                    return;
                }
                Iterator<Znode> each = children.iterator();
                if (!each.hasNext()) {
                    commonOptions.printNote(path + " has no children");
                    return;
                }
                try (TextTable textTable = commonOptions.table("NAME", "CHILDREN", "BYTES", "VERSION", "MODIFIED")) {
                    each.forEachRemaining(child -> textTable.row(ZnodeFormat.cells(child)));
                }
            }
        }
    }

    private static final class Get extends ClusterCommand {
        private String path = "";
        private boolean isRaw;

        Get(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("get", "Show the data of a node.");
            arguments.parameter(PATH, value -> path = value);
            arguments.flag("--raw", "write only the unchanged bytes of the data", value -> isRaw = value);
        }

        @Override
        protected void execute(Althing althing) {
            if (isRaw && commonOptions.isStructured()) {
                throw CommandFailure.misused("--raw writes only the data: omit -o");
            }
            Znode node = althing.znodes().get(path).await();
            byte[] data = node.data().orElse(Bytes.EMPTY).toArray();
            if (commonOptions.isStructured()) {
                JsonObject out = ZnodeFormat.stat(node);
                node.data().ifPresent(bytes -> Json.add(out, "data", bytes));
                out.add("acl", ZnodeFormat.acl(node));
                commonOptions.print(out);
            } else if (isRaw) {
                commonOptions.terminal().out().write(data, 0, data.length);
            } else if (node.data().isEmpty()) {
                commonOptions.printNote(path + " has no data");
            } else {
                commonOptions.print(EscapedText.lines(Bytes.of(data)));
            }
        }
    }

    private static final class Stat extends ClusterCommand {
        private String path = "";

        Stat(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("stat", "Show the attributes of a node, with ZooKeeper's names.");
            arguments.parameter(PATH, value -> path = value);
        }

        @Override
        protected void execute(Althing althing) {
            Znode node = althing.znodes().get(path).await();
            if (commonOptions.isStructured()) {
                commonOptions.print(ZnodeFormat.stat(node));
            } else {
                ZnodeFormat.lines(node).forEach(commonOptions::print);
            }
        }
    }

    private static final class Sessions extends ClusterCommand {
        Sessions(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("sessions", "Show the sessions of ZooKeeper's clients.");
        }

        @Override
        protected void execute(Althing althing) {
            try (Stream<ZooKeeperSession> sessions = althing.znodes().sessions()) {
                if (commonOptions.isStructured()) {
                    sessions.forEach(each -> commonOptions.print(json(each)));
                    return;
                }
                try (TextTable textTable = commonOptions.table("SESSION", "CLIENT", "TIMEOUT", "EPHEMERAL NODES")) {
                    sessions.forEach(each -> textTable.row(
                            ZnodeFormat.hexadecimal(each.id()),
                            EscapedText.cell(each.client()),
                            each.timeout().toMillis() + " ms",
                            String.valueOf(each.ephemeralsTotal())));
                }
            }
        }

        private static JsonObject json(ZooKeeperSession session) {
            return Json.object(
                    "session",
                    ZnodeFormat.hexadecimal(session.id()),
                    "client",
                    session.client(),
                    "timeoutMillis",
                    session.timeout().toMillis(),
                    "ephemerals",
                    session.ephemerals(),
                    "ephemeralsTotal",
                    session.ephemeralsTotal());
        }
    }
}
