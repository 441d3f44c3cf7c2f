package io.althing.cli.shard;

import io.althing.api.v1.ListKeyTransactionsResponse;
import io.althing.api.v1.OpenKeyTransaction;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.terminal.DurationText;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import java.time.Duration;
import java.util.HexFormat;
/// Shows who waits for whom, and the keys with most conflicts.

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
        ListKeyTransactionsResponse list = althing.shards().admin().transactions(cluster);
        if (commonOptions.isStructured()) {
            list.getTransactionsList()
                    .forEach(open -> commonOptions.print(Json.object(
                            "transaction",
                            shortId(open.getTransaction().getId()),
                            "label",
                            open.getLabel(),
                            "user",
                            open.getUser(),
                            "since_millis",
                            open.getSinceMillis(),
                            "locks",
                            open.getLockCount(),
                            "state",
                            state(open))));
            list.getConflictsList()
                    .forEach(key -> commonOptions.print(Json.object(
                            "key",
                            key.getKey(),
                            "sharded",
                            key.getSharded(),
                            "conflicts",
                            key.getConflicts(),
                            "last_millis",
                            key.getLastMillis())));
            return;
        }
        if (list.getTransactionsCount() == 0) {
            commonOptions.print(
                    "No transaction holds or awaits a lock. Optimistic ones have none before their commit.");
        } else {
            try (TextTable table = commonOptions.table("TRANSACTION", "LABEL", "USER", "AGE", "LOCKS", "STATE")) {
                list.getTransactionsList()
                        .forEach(open -> table.row(
                                shortId(open.getTransaction().getId()),
                                EscapedText.cell(open.getLabel()),
                                EscapedText.cell(open.getUser()),
                                age(list, open.getSinceMillis()),
                                EscapedText.cell(String.join(", ", open.getLockedKeysList()))
                                        + (open.getLockCount() > open.getLockedKeysCount() ? ", ..." : ""),
                                EscapedText.cell(state(open))));
            }
        }
        if (list.getConflictsCount() > 0) {
            commonOptions.print("");
            try (TextTable table = commonOptions.table("KEY", "CONFLICTS", "LAST")) {
                list.getConflictsList()
                        .forEach(key -> table.row(
                                EscapedText.cell(key.getKey()) + (key.getSharded() ? " (sharded)" : ""),
                                Long.toString(key.getConflicts()),
                                age(list, key.getLastMillis()) + " ago"));
            }
        }
    }

    private static String age(ListKeyTransactionsResponse list, long millis) {
        return DurationText.of(Duration.ofMillis(Math.max(0, list.getTimeMillis() - millis)));
    }

    /// As in the message of a deadlock.
    private static String shortId(long id) {
        return HexFormat.of().toHexDigits(id).substring(0, 6);
    }

    private static String state(OpenKeyTransaction open) {
        if (!open.getPrimaryCluster().isEmpty()) {
            return "prewritten; " + open.getPrimaryCluster() + " decides";
        }
        return open.getWaitsFor() == 0
                ? "runs"
                : "waits for " + open.getWaitsForKey() + ", held by " + shortId(open.getWaitsFor());
    }
}
