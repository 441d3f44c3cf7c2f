package io.althing.cli.shard;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.terminal.DurationText;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.keys.KeyContention;
import java.time.Duration;
import java.time.Instant;

/// The command `key-transactions`. It shows which transactions wait for which other transactions,
/// and the keys with the most conflicts.
public final class KeyTransactionsCommand extends ClusterCommand {
    private String cluster = "";

    public KeyTransactionsCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        arguments.option("--cluster", "NAME", "another cluster of the map of sharded keys", value -> cluster = value);
    }

    @Override
    protected void execute(Althing althing) {
        KeyContention list = althing.shards().admin().contention(cluster);
        if (commonOptions.isStructured()) {
            list.transactions()
                    .forEach(open -> commonOptions.print(Json.object(
                            "transaction",
                            open.id(),
                            "label",
                            open.label(),
                            "user",
                            open.user(),
                            "since",
                            open.since(),
                            "locks",
                            open.lockCount(),
                            "waits_for_key",
                            open.waitsForKey(),
                            "waits_for",
                            open.waitsFor(),
                            "primary_cluster",
                            open.primaryCluster())));
            list.conflicts()
                    .forEach(key -> commonOptions.print(Json.object(
                            "key",
                            key.key(),
                            "sharded",
                            key.isSharded(),
                            "conflicts",
                            key.conflicts(),
                            "last",
                            key.last())));
            return;
        }
        if (list.transactions().isEmpty()) {
            commonOptions.print(
                    "No transaction holds or awaits a lock. Optimistic ones have none before their commit.");
        } else {
            try (TextTable table = commonOptions.table("TRANSACTION", "LABEL", "USER", "AGE", "LOCKS", "STATE")) {
                list.transactions()
                        .forEach(open -> table.row(
                                open.id(),
                                EscapedText.cell(open.label()),
                                EscapedText.cell(open.user()),
                                age(list, open.since()),
                                EscapedText.cell(String.join(", ", open.lockedKeys()))
                                        + (open.lockCount() > open.lockedKeys().size() ? ", ..." : ""),
                                EscapedText.cell(state(open))));
            }
        }
        if (!list.conflicts().isEmpty()) {
            commonOptions.print("");
            try (TextTable table = commonOptions.table("KEY", "CONFLICTS", "LAST")) {
                list.conflicts()
                        .forEach(key -> table.row(
                                EscapedText.cell(key.key()) + (key.isSharded() ? " (sharded)" : ""),
                                Long.toString(key.conflicts()),
                                age(list, key.last()) + " ago"));
            }
        }
    }

    private static String age(KeyContention list, Instant time) {
        return DurationText.of(time.isAfter(list.now()) ? Duration.ZERO : Duration.between(time, list.now()));
    }

    private static String state(KeyContention.Open open) {
        if (!open.primaryCluster().isEmpty()) {
            return "prewritten; " + open.primaryCluster() + " decides";
        }
        return open.waitsFor().isEmpty() ? "runs" : "waits for " + open.waitsForKey() + ", held by " + open.waitsFor();
    }
}
