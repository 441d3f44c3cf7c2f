package io.althing.cli.migrate.live;

import com.google.protobuf.ByteString;
import io.althing.api.v1.Migration;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.migrate.engine.ClusterCalls;
import io.althing.cli.migrate.engine.ClusterSide;
import io.althing.cli.migrate.engine.Findings;
import io.althing.cli.migrate.engine.Findings.Level;
import io.althing.cli.migrate.engine.Items;
import io.althing.cli.migrate.engine.Ledger;
import io.althing.cli.migrate.engine.MigrationSide;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.engine.Replication;
import io.althing.cli.migrate.engine.SideComparison;
import io.althing.cli.migrate.engine.SideComparison.Difference;
import io.althing.cli.migrate.engine.Sides;
import io.althing.cli.migrate.engine.Transfer;
import io.althing.cli.terminal.ByteSize;
import io.althing.client.Althing;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Connects the commands of a live migration to a [MigrationSource], which has keys, znodes or
/// configuration. It checks whether the migration can begin, creates the object that copies the
/// items, and compares the source with the cluster.
final class ItemLink implements SourceKind.Link {
    private static final int DIFFERENCES_MAX = 200_000;

    private final String kind;
    private final String prefix;
    private final MigrationSource source;
    private final Althing althing;
    private final ClusterCalls calls;
    private @Nullable List<ByteString> differing;
    private long compared;

    ItemLink(String kind, String prefix, MigrationSource source, Althing althing) {
        this.kind = kind;
        this.prefix = prefix;
        this.source = source;
        this.althing = althing;
        this.calls = ClusterCalls.of(althing.migrations());
    }

    @Override
    public void check(Findings findings, boolean hasBegun) throws IOException {
        if (!hasBegun) {
            ClusterSide.firstItem(calls, kind, prefix)
                    .ifPresent(item -> findings.add(
                            Level.WARNING,
                            "the cluster has " + Items.shown(item)
                                    + " already: `follow` needs --replace, which deletes such items"));
        }
        source.check(findings);
        if (source.planLock().isEmpty()) {
            findings.add(
                    Level.WARNING,
                    "this source cannot be made read-only: you must stop its writers, and switch with --when-idle");
        }
        long count = 0;
        long bytes = 0;
        try (MigrationSide.Scan scan = source.scan()) {
            for (List<MigrationItem> items = scan.next(); !items.isEmpty(); items = scan.next()) {
                for (MigrationItem item : items) {
                    source.inspect(item, findings);
                    bytes += item.getSerializedSize();
                    if (item.getHold() == MigrationItem.Hold.OWNED) {
                        findings.add(
                                Level.NOTE,
                                "items of leases or sessions get stand-ins, which end with them",
                                Items.shown(item.getName()));
                    }
                }
                count += items.size();
            }
        }
        findings.add(Level.NOTE, count + " items with " + ByteSize.of(bytes) + " would be copied");
        long quotaBytes = althing.maintenance().status().await().quotaBytes();
        if (quotaBytes > 0 && bytes > quotaBytes) {
            findings.add(
                    Level.ERROR,
                    "the data exceeds the cluster's quota of " + ByteSize.of(quotaBytes) + ": raise the quota");
        }
    }

    @Override
    public void requireBeginning(boolean isReplacing) throws IOException {
        try (MigrationSide.Scan scan = source.scan()) {
            scan.next();
        }
        if (!isReplacing && ClusterSide.firstItem(calls, kind, prefix).orElse(null) instanceof ByteString existing) {
            throw CommandFailure.failed("the cluster has " + Items.shown(existing)
                    + " already: give --prefix, or --replace to delete what the source does not have");
        }
    }

    @Override
    public Transfer transfer(Ledger ledger) {
        return new Replication(ledger, source);
    }

    @Override
    public Map<String, String> differences(Migration migration) throws IOException {
        var sides = new Sides(source, new ClusterSide(calls, () -> migration), Sides.isForward(migration.getPhase()));
        Map<String, String> lines = new TreeMap<>();
        List<ByteString> names = new ArrayList<>();
        // A copy that changes is on its way, so it is another difference than before.
        Consumer<Difference> add = each -> {
            String name = Items.shown(each.active().getName());
            lines.put(name + " " + each.passive().hashCode(), name + ": " + each.text());
            names.add(each.active().getName());
        };
        if (differing instanceof List<ByteString> known) {
            for (List<ByteString> some : Items.split(known, 500)) {
                sides.compare(some).forEach(add);
            }
        } else {
            try (var comparison = new SideComparison(sides, false)) {
                while (!comparison.isDone()) {
                    comparison.next().forEach(add);
                    if (names.size() > DIFFERENCES_MAX) {
                        throw new IOException("more than " + DIFFERENCES_MAX
                                + " items differ: wait until `ctl migrate status` shows the phase following");
                    }
                }
                compared = comparison.compared();
            }
        }
        differing = names;
        return lines;
    }

    @Override
    public long compared() {
        return compared;
    }

    @Override
    public void close() {
        source.close();
    }
}
