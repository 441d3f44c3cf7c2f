package io.althing.cli.shard;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.terminal.DurationText;
import io.althing.client.Althing;
import io.althing.client.keys.KeyContention;
import java.time.Duration;
import java.time.Instant;

/// The command `key-transactions`. It shows which transactions wait for which other transactions,
/// and the keys with the most conflicts.
public final class KeyTransactionsCommand extends ClusterCommand {
    private final Argument<String> cluster = option("--cluster", "NAME", "another cluster of the map of sharded keys");

    @Override
    protected void execute(Althing althing) {
        KeyContention list = althing.shards().admin().contention(cluster.get());
        if (commonOptions.isStructured()) {
            listing(list.transactions()).print();
            listing(list.conflicts()).print();
            return;
        }
        if (list.transactions().isEmpty()) {
            commonOptions.print(
                    "No transaction holds or awaits a lock. Optimistic ones have none before their commit.");
        } else {
            listing(list.transactions())
                    .fields("transaction", "label", "user")
                    .column("AGE", open -> age(list, open.since()))
                    .column(
                            "LOCKS",
                            open -> String.join(", ", open.lockedKeys())
                                    + (open.lockCount() > open.lockedKeys().size() ? ", ..." : ""))
                    .column("STATE", KeyTransactionsCommand::state)
                    .print();
        }
        if (!list.conflicts().isEmpty()) {
            commonOptions.print("");
            listing(list.conflicts())
                    .column("KEY", key -> key.key() + (key.isSharded() ? " (sharded)" : ""))
                    .fields("conflicts")
                    .column("LAST", key -> age(list, key.last()) + " ago")
                    .print();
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
