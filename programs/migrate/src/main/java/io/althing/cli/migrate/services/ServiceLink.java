package io.althing.cli.migrate.services;

import io.althing.api.v1.Migration;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.migrate.engine.ClusterCalls;
import io.althing.cli.migrate.engine.Findings;
import io.althing.cli.migrate.engine.Findings.Level;
import io.althing.cli.migrate.engine.Ledger;
import io.althing.cli.migrate.engine.Transfer;
import io.althing.cli.migrate.live.SourceKind;
import io.althing.cli.migrate.live.SourceSystem;
import io.althing.cli.migrate.services.Snapshot.Pair;
import io.althing.cli.terminal.EscapedText;
import io.althing.client.Althing;
import io.althing.client.kv.Bytes;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/// Checks and compares the two registries of a migration of services.
final class ServiceLink implements SourceKind.Link {
    private final RegistrySystem system;
    private final SourceSystem.Location location;
    private final Althing althing;
    private final BridgedRegistry source;
    private final ClusterRegistry cluster;
    private long compared;

    ServiceLink(RegistrySystem system, SourceSystem.Location location, Althing althing, CommonOptions options) {
        // Several clusters can have a migration with this name from the same source.
        String mark = location.migration() + "."
                + Long.toHexString(althing.maintenance().status().await().clusterId());
        var scope = new BridgeScope(mark, location.prefix(), system.keep());
        this.system = system;
        this.location = location;
        this.althing = althing;
        this.source = system.open(location.address(), scope, options);
        this.cluster = new ClusterRegistry(althing, system, scope);
    }

    private static List<String> servers(String addresses) {
        return List.of(addresses.split(",", -1));
    }

    /// Reads both registries, and tries each server of the source if necessary.
    private Snapshot read(BiConsumer<String, String> omissions) throws IOException {
        for (int left = servers(location.address()).size() - 1; ; left--) {
            try {
                return Snapshot.read(source, cluster, omissions);
            } catch (IOException e) {
                if (left == 0) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void check(Findings findings, boolean hasBegun) throws IOException {
        Snapshot snapshot = read((reason, example) -> {
            synchronized (findings) {
                findings.add(Level.WARNING, reason, example);
            }
        });
        if (servers(location.address()).size() == 1) {
            findings.add(Level.WARNING, "the follower cannot fail over: give several servers in --from");
        }
        describe(snapshot.towardsCluster(), "the cluster", findings);
        describe(snapshot.towardsSource(), system.title, findings);
        findings.add(
                Level.NOTE,
                "instances that are registered on both sides, and need no copy: "
                        + snapshot.counts().getOnBothSides());
        findings.add(Level.NOTE, system.limits());
    }

    private static void describe(Collection<Pair> pairs, String side, Findings findings) {
        pairs.stream()
                .filter(pair -> pair.original() != null)
                .forEach(pair -> findings.add(
                        Level.NOTE,
                        "instances would be copied to " + side,
                        pair.endpoint().toString()));
    }

    @Override
    public void requireBeginning(boolean isReplacing) throws IOException {
        for (Migration other : ClusterCalls.of(althing.migrations()).all()) {
            if (other.getKind().equals(system.kind())
                    && !Collections.disjoint(servers(other.getSource()), servers(location.address()))
                    && (location.prefix().startsWith(other.getPrefix())
                            || other.getPrefix().startsWith(location.prefix()))) {
                throw CommandFailure.failed("the migration " + other.getName()
                        + " copies some of these services: choose another prefix, or finish it");
            }
        }
        read((_, _) -> {});
    }

    @Override
    public Transfer transfer(Ledger ledger) {
        return new ServiceTransfer(ledger, source, cluster, system.keep(), system.interval());
    }

    @Override
    public Map<String, String> differences(Migration migration) throws IOException {
        Snapshot snapshot = read((_, _) -> {});
        compared = snapshot.instances();
        Map<String, String> lines = snapshot.differences();
        lines.replaceAll((_, line) -> EscapedText.escaped(Bytes.of(line)));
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
