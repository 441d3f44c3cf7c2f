package io.althing.cli.shard;

import io.althing.api.mapping.Plural;
import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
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
import picocli.CommandLine;

/// The `shards` commands. They manage the map that assigns key ranges to clusters, and read and
/// write sharded keys.
public final class ShardCommands {
    private ShardCommands() {}

    public static CommandLine of() {
        return CommandGroup.of(
                Subcommand.of("list", ShowMap::new, "Show the clusters, and the ranges of keys that each of them has."),
                Subcommand.of(
                        "add",
                        Add::new,
                        "Add a cluster to the map, or change its endpoints. The first call creates the map."),
                Subcommand.of(
                        "move",
                        Move::new,
                        "Assign a range of keys to a cluster, and move its keys there while transactions run.",
                        "If this is interrupted, run it again: up to 1,000 keys are unavailable until then."),
                Subcommand.of("get", Read::new, "Read sharded keys at one snapshot."),
                Subcommand.of("put", Write::new, "Write sharded keys in one transaction."),
                Subcommand.of("del", Remove::new, "Delete a sharded key."),
                Subcommand.of(
                        "clean-up",
                        CleanUp::new,
                        "Finish the commits that dead clients have left, and free their memory."));
    }

    private static String cell(Bytes key, String whenEmpty) {
        return key.isEmpty() ? whenEmpty : EscapedText.cell(key);
    }

    private static final class ShowMap extends ClusterCommand {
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
                                Json.of("cluster", cluster).with("endpoints", String.join(",", endpoints))));
                map.ranges().forEach(range -> print("cluster", range));
                map.moving().ifPresent(range -> print("moving_to", range));
            } else {
                printTables(admin, map);
            }
        }

        private void print(String name, ShardLayout.Assignment range) {
            commonOptions.print(
                    Json.of(name, range.cluster()).with("from", range.from()).with("to", range.to()));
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
        private final Argument<String> name = parameter("NAME");
        private final Argument<String> endpoints =
                parameter("ENDPOINTS", "of its members as all clients reach them, with commas between");

        @Override
        protected void execute(Althing althing) {
            althing.shards()
                    .admin()
                    .addCluster(name.get(), List.of(endpoints.get().split(",", -1)));
            commonOptions.print(
                    "The map has the cluster " + name + ". 'ctl shards move " + name + "' gives it keys.",
                    "cluster",
                    name.get());
        }
    }

    private static final class Move extends ClusterCommand {
        private final Argument<String> cluster = parameter("CLUSTER");
        private final Argument<String> from =
                option("--from", "KEY", "the first key (default: the start)", String.class);
        private final Argument<String> to =
                option("--to", "KEY", "the first key that stays (default: no end)", String.class);
        private final Argument<Boolean> isAll = flag("--all", "move all keys");

        @Override
        protected void execute(Althing althing) {
            if (isAll.get() != (!from.isPresent() && !to.isPresent())) {
                throw new IllegalArgumentException("name the range with --from and --to, or give --all");
            }
            var keys = new AtomicLong();
            althing.shards()
                    .admin()
                    .move(
                            !from.isPresent() ? Bytes.EMPTY : commonOptions.bytes(from.get()),
                            !to.isPresent() ? Bytes.EMPTY : commonOptions.bytes(to.get()),
                            cluster.get(),
                            slice -> commonOptions.printNote(keys.addAndGet(slice.keyCount()) + " keys moved, up to "
                                    + cell(slice.range().to(), "the end")));
            commonOptions.print(
                    "The cluster " + cluster + " has the range.",
                    Json.of("cluster", cluster.get()).with("keys", keys.get()));
        }
    }

    private static final class Read extends ClusterCommand {
        private final Argument<String> key = parameter("KEY");
        private final Argument<Boolean> isPrefix = flag("--prefix", "all keys that begin with KEY");

        @Override
        protected void execute(Althing althing) {
            Keys keys = isPrefix.get()
                    ? Keys.prefix(commonOptions.bytes(key.get()))
                    : Keys.one(commonOptions.key(key.get()));
            List<KeyValue> found = althing.shards().transact(tx -> tx.scan(keys));
            if (found.isEmpty() && !isPrefix.get()) {
                throw new NotFoundException("there is no sharded key " + key, null);
            }
            for (KeyValue each : found) {
                if (commonOptions.isStructured()) {
                    commonOptions.print(Json.of(each, true));
                } else {
                    commonOptions.print((isPrefix.get() ? EscapedText.cell(each.key()) + " = " : "")
                            + EscapedText.lines(each.value()));
                }
            }
        }
    }

    private static final class Write extends ClusterCommand {
        private final Argument<List<String>> pairs = parameters("KEY VALUE", "one or more pairs");

        @Override
        protected void execute(Althing althing) {
            if (pairs.get().isEmpty() || pairs.get().size() % 2 != 0) {
                throw new IllegalArgumentException("give a value after each key");
            }
            int count = althing.shards().transact(tx -> {
                for (int i = 0; i < pairs.get().size(); i += 2) {
                    tx.put(
                            commonOptions.key(pairs.get().get(i)),
                            commonOptions.bytes(pairs.get().get(i + 1)));
                }
                return pairs.get().size() / 2;
            });
            commonOptions.print("Committed " + Plural.of(count, "key") + ".", "keys", count);
        }
    }

    private static final class Remove extends ClusterCommand {
        private final Argument<String> key = parameter("KEY");

        @Override
        protected void execute(Althing althing) {
            int count = althing.shards().transact(tx -> {
                boolean exists = tx.get(commonOptions.key(key.get())).isPresent();
                tx.delete(commonOptions.key(key.get()));
                return exists ? 1 : 0;
            });
            commonOptions.print("Deleted " + Plural.of(count, "key") + ".", "deleted", count);
        }
    }

    private static final class CleanUp extends ClusterCommand {
        @Override
        protected void execute(Althing althing) {
            int removed = althing.shards().admin().cleanUp();
            String noun = removed == 1 ? "lock or decision of a transaction" : "locks and decisions of transactions";
            commonOptions.print("Removed " + removed + " " + noun + ".", "removed", removed);
        }
    }
}
