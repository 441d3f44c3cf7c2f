package io.althing.cli.migrate.services;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Copies the instances of two registries in both directions, one pass after the other.
///
/// A pass writes only after it has read both sides completely. So a registry that does not respond
/// never looks empty, and copies are renewed only while their originals can be seen.
final class Bridge {
    static final String OTHER_COPIES = "the copies of other migrations are not copied again";

    private final BridgedRegistry source;
    private final BridgedRegistry cluster;
    private final Copier intoSource;
    private final Copier intoCluster;

    /// The result of a pass.
    ///
    /// @param snapshot what the registries had before the pass wrote
    /// @param isComplete false if writes were left for a later pass
    /// @param problems a line for each instance whose copy cannot be written
    record Pass(Snapshot snapshot, boolean isComplete, List<String> problems) {}

    Bridge(BridgedRegistry source, BridgedRegistry cluster, Duration keep, LongSupplier clockNanos) {
        this.source = source;
        this.cluster = cluster;
        this.intoSource = new Copier(source, keep, clockNanos);
        this.intoCluster = new Copier(cluster, keep, clockNanos);
    }

    /// Reads both registries.
    ///
    /// @param omissions as for [BridgedRegistry#read]; several threads may call it
    Snapshot read(BiConsumer<String, String> omissions) throws IOException {
        List<Registration> inCluster = read(cluster, omissions, intoCluster, intoSource);
        source.expect(inCluster.stream().map(each -> each.endpoint().service()).collect(Collectors.toSet()));
        return new Snapshot(read(source, omissions, intoSource, intoCluster), inCluster);
    }

    Snapshot read() throws IOException {
        return read((_, _) -> {});
    }

    private static List<Registration> read(
            BridgedRegistry registry, BiConsumer<String, String> omissions, Copier into, Copier outOf)
            throws IOException {
        try {
            return registry.read(omissions);
        } catch (IOException e) {
            into.forget();
            outOf.holdOrphans();
            throw e;
        }
    }

    Pass pass() throws IOException {
        Snapshot snapshot = read();
        Copier.Result forward;
        Copier.Result back;
        try {
            forward = intoCluster.copy(snapshot.towardsCluster());
        } finally {
            // A registry that can be read but not written must not stop the copies in the other registry.
            back = intoSource.copy(snapshot.towardsSource());
        }
        return new Pass(
                snapshot,
                forward.isComplete() && back.isComplete(),
                Stream.concat(forward.problems().stream(), back.problems().stream())
                        .toList());
    }

    /// Removes all copies from both registries.
    void removeCopies() throws IOException {
        Snapshot snapshot = read();
        for (Registration each : snapshot.source()) {
            if (each.isCopy()) {
                source.remove(each);
            }
        }
        for (Registration each : snapshot.cluster()) {
            if (each.isCopy()) {
                cluster.remove(each);
            }
        }
    }
}
