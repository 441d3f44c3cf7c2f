package io.althing.cli.shard;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.error.AlthingException;
import io.althing.client.error.NotFoundException;
import io.althing.client.keys.ShardAdmin;
import io.althing.client.keys.ShardLayout;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Keys;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/// The `shards` commands. They manage the map that assigns key ranges to clusters, and read and
/// write sharded keys.
public final class ShardCommands {
    private ShardCommands() {}

    public static CommandLine of(Terminal terminal) {
        return CommandGroup.of(
                new ShowMap(terminal),
                new Add(terminal),
                new Move(terminal),
                new Read(terminal),
                new Write(terminal),
                new Remove(terminal),
                new CleanUp(terminal));
    }

    private static String cell(Bytes key, String whenEmpty) {
        return key.isEmpty() ? whenEmpty : EscapedText.cell(key);
    }

    private static final class ShowMap extends ClusterCommand {
        ShowMap(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("list", "Show the clusters, and the ranges of keys that each of them has.");
        }

        @Override
        protected void execute(Althing althing) {
            ShardAdmin admin = althing.shards().admin();
            ShardLayout map = admin.map();
            if (map.endpoints().isEmpty()) {
                commonOptions.printNote(
                        map.name().isEmpty()
                                ? "This cluster has no map of sharded keys. 'ctl shards add' creates one."
                                : "This is the cluster " + map.name()
                                        + " of a map that another cluster keeps: ask that one.");
            } else if (commonOptions.isStructured()) {
                map.endpoints()
                        .forEach((cluster, endpoints) -> commonOptions.print(
                                Json.object("cluster", cluster, "endpoints", String.join(",", endpoints))));
                map.ranges().forEach(range -> print("cluster", range));
                map.moving().ifPresent(range -> print("moving_to", range));
            } else {
                printTables(admin, map);
            }
        }

        private void print(String name, ShardLayout.Assignment range) {
            var json = Json.object(name, range.cluster());
            Json.add(json, "from", range.from());
            Json.add(json, "to", range.to());
            commonOptions.print(json);
        }

        private void printTables(ShardAdmin admin, ShardLayout map) {
            try (TextTable table = commonOptions.table("CLUSTER", "ENDPOINTS", "KEYS")) {
                map.endpoints()
                        .forEach((cluster, endpoints) -> table.row(
                                cluster + (cluster.equals(map.name()) ? " (keeps the map)" : ""),
                                EscapedText.cell(String.join(",", endpoints)),
                                keyCount(admin, cluster)));
            }
            commonOptions.print("");
            try (TextTable table = commonOptions.table("FROM", "TO", "CLUSTER")) {
                map.ranges()
                        .forEach(range -> table.row(
                                cell(range.from(), "(start)"),
                                cell(range.to(), "(end)"),
                                range.cluster().isEmpty() ? "(none)" : range.cluster()));
            }
            map.moving()
                    .ifPresent(range ->
                            commonOptions.print("\nKeys from " + cell(range.from(), "the start") + " on are moving to "
                                    + range.cluster() + ". If 'ctl shards move' was interrupted, run it again."));
        }

        private static String keyCount(ShardAdmin admin, String cluster) {
            try {
                return Long.toString(admin.keyCount(cluster));
            } catch (AlthingException e) {
                return "unknown: " + e.getMessage();
            }
        }
    }

    private static final class Add extends ClusterCommand {
        private String name = "";
        private String endpoints = "";

        Add(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("add", "Add a cluster to the map, or change its endpoints. The first call creates the map.");
            arguments.parameter("NAME", value -> name = value);
            arguments.parameter(
                    "ENDPOINTS",
                    "of its members as all clients reach them, with commas between",
                    value -> endpoints = value);
        }

        @Override
        protected void execute(Althing althing) {
            althing.shards().admin().addCluster(name, List.of(endpoints.split(",", -1)));
            commonOptions.print(
                    "The map has the cluster " + name + ". 'ctl shards move " + name + "' gives it keys.",
                    "cluster",
                    name);
        }
    }

    private static final class Move extends ClusterCommand {
        private String cluster = "";
        private @Nullable String from;
        private @Nullable String to;
        private boolean isAll;

        Move(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name(
                    "move",
                    "Assign a range of keys to a cluster, and move its keys there while transactions run.",
                    "If this is interrupted, run it again: up to 1,000 keys are unavailable until then.");
            arguments.parameter("CLUSTER", value -> cluster = value);
            arguments.option("--from", "KEY", "the first key (default: the start)", value -> from = value);
            arguments.option("--to", "KEY", "the first key that stays (default: no end)", value -> to = value);
            arguments.flag("--all", "move all keys", value -> isAll = value);
        }

        @Override
        protected void execute(Althing althing) {
            if (isAll != (from == null && to == null)) {
                throw new IllegalArgumentException("name the range with --from and --to, or give --all");
            }
            var keys = new AtomicLong();
            althing.shards()
                    .admin()
                    .move(
                            from == null ? Bytes.EMPTY : commonOptions.bytes(from),
                            to == null ? Bytes.EMPTY : commonOptions.bytes(to),
                            cluster,
                            slice -> commonOptions.printNote(keys.addAndGet(slice.keyCount()) + " keys moved, up to "
                                    + cell(slice.range().to(), "the end")));
            commonOptions.print("The cluster " + cluster + " has the range.", "cluster", cluster, "keys", keys.get());
        }
    }

    private static final class Read extends ClusterCommand {
        private String key = "";
        private boolean isPrefix;

        Read(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("get", "Read sharded keys at one snapshot.");
            arguments.parameter("KEY", value -> key = value);
            arguments.flag("--prefix", "all keys that begin with KEY", value -> isPrefix = value);
        }

        @Override
        protected void execute(Althing althing) {
            Keys keys = isPrefix ? Keys.prefix(commonOptions.bytes(key)) : Keys.one(commonOptions.key(key));
            List<KeyValue> found = althing.shards().transact(tx -> tx.scan(keys));
            if (found.isEmpty() && !isPrefix) {
                throw new NotFoundException("there is no sharded key " + key, null);
            }
            for (KeyValue each : found) {
                if (commonOptions.isStructured()) {
                    commonOptions.print(Json.of(each, true));
                } else {
                    commonOptions.print(
                            (isPrefix ? EscapedText.cell(each.key()) + " = " : "") + EscapedText.lines(each.value()));
                }
            }
        }
    }

    private static final class Write extends ClusterCommand {
        private List<String> pairs = List.of();

        Write(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("put", "Write sharded keys in one transaction.");
            arguments.parameters("KEY VALUE", "one or more pairs", value -> pairs = value);
        }

        @Override
        protected void execute(Althing althing) {
            if (pairs.isEmpty() || pairs.size() % 2 != 0) {
                throw new IllegalArgumentException("give a value after each key");
            }
            int count = althing.shards().transact(tx -> {
                for (int i = 0; i < pairs.size(); i += 2) {
                    tx.put(commonOptions.key(pairs.get(i)), commonOptions.bytes(pairs.get(i + 1)));
                }
                return pairs.size() / 2;
            });
            commonOptions.print("Committed " + count + " key(s).", "keys", count);
        }
    }

    private static final class Remove extends ClusterCommand {
        private String key = "";

        Remove(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("del", "Delete a sharded key.");
            arguments.parameter("KEY", value -> key = value);
        }

        @Override
        protected void execute(Althing althing) {
            int count = althing.shards().transact(tx -> {
                boolean exists = tx.get(commonOptions.key(key)).isPresent();
                tx.delete(commonOptions.key(key));
                return exists ? 1 : 0;
            });
            commonOptions.print("Deleted " + count + " key(s).", "deleted", count);
        }
    }

    private static final class CleanUp extends ClusterCommand {
        CleanUp(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("clean-up", "Finish the commits that dead clients have left, and free their memory.");
        }

        @Override
        protected void execute(Althing althing) {
            int removed = althing.shards().admin().cleanUp();
            commonOptions.print("Removed " + removed + " lock(s) and decision(s) of transactions.", "removed", removed);
        }
    }
}
