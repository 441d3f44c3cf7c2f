package io.althing.feature.registry.service.datacenter;

import io.althing.api.v1.InstanceId;
import io.althing.api.v1.ReadRegistryRequest;
import io.althing.api.v1.ReadRegistryResponse;
import io.althing.client.error.AlthingException;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.datacenter.CopyComparison;
import io.althing.feature.registry.state.datacenter.Datacenter;
import io.althing.feature.registry.state.datacenter.DatacentersView;
import io.althing.feature.registry.state.datacenter.RegistryExport;
import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.node.Member;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps the copy of one registry equal to its source, while this member leads. Used by one thread.
///
/// The stored [Datacenter] says which revision of the source the copy has, so the next leader
/// continues from there.
final class DatacenterFollower {
    private static final System.Logger LOG = System.getLogger(DatacenterFollower.class.getName());

    /// How often the log notes that a copy is current although nothing has changed.
    private static final long CONFIRMATION_MILLIS = 10_000;

    /// Changes that come in quick succession share an entry of the log.
    private static final long CHANGES_PAUSE_MILLIS = 100;

    private static final long RETRY_MILLIS = 1_000;
    private static final long PROBLEM_MILLIS = 60_000;
    private static final int PROBLEM_LENGTH_MAX = 500;

    private final String name;
    private final Member member;
    private final Source source;
    private final CopyWriter writer;

    /// The list that is being read; null if changes are.
    private @Nullable PartialList list;

    /// With which permissions this member has read the last list, so that the source sends another
    /// one after a change.
    private long permissions;

    private long problemMillis;

    /// Reads from the other cluster.
    @FunctionalInterface
    interface Source {
        /// @throws AlthingException if the cluster did not respond, or refused the request
        ReadRegistryResponse read(ReadRegistryRequest request);
    }

    /// @param cluster and revision of the first page
    /// @param beginMillis when it was current
    private record PartialList(
            long cluster,
            long revision,
            long permissions,
            long beginMillis,
            InstanceId next,
            CopyComparison comparison) {}

    /// @param name of the other data centre
    DatacenterFollower(String name, Member member, Source source) {
        this.name = name;
        this.member = member;
        this.source = source;
        this.writer = new CopyWriter(member);
    }

    /// Forgets what it did as the leader.
    void reset() {
        list = null;
        permissions = 0;
    }

    /// Reads once from the other cluster, which may take seconds, and writes what has changed.
    ///
    /// @return after how many milliseconds to call this again
    long step() throws InterruptedException {
        var found = new DatacentersView(member.store()).find(name);
        var known = found == null ? new Registered<>(Datacenter.unknown(name), 0, 0) : found;
        Datacenter before = known.value();
        long beginNanos = System.nanoTime();
        ReadRegistryResponse response;
        List<RegistryOperation> entries;
        try {
            response = source.read(request(before));
            check(response);
            entries = RegistryExport.decode(Bytes.wrap(response.getOperations().toByteArray()));
        } catch (AlthingException | IllegalArgumentException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException("this member stops");
            }
            return failed(known, String.valueOf(e.getMessage()));
        }
        long tookMicros = TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - beginNanos);
        long roundTripMicros = Math.max(1, tookMicros - TimeUnit.MILLISECONDS.toMicros(response.getWaitedMillis()));
        long currentMillis = System.currentTimeMillis() - TimeUnit.MICROSECONDS.toMillis(roundTripMicros);
        // The time that a response with much data takes is not the distance.
        Datacenter reached = new Datacenter(
                name,
                response.getCluster(),
                response.getRevision(),
                currentMillis,
                entries.isEmpty() || before.roundTripMicros() == 0 ? roundTripMicros : before.roundTripMicros(),
                "");
        return response.getIsList() ? addPage(known, reached, entries, response) : apply(known, reached, entries);
    }

    private ReadRegistryRequest request(Datacenter before) {
        PartialList partial = list;
        return partial == null
                ? ReadRegistryRequest.newBuilder()
                        .setKnownCluster(before.cluster())
                        .setKnownRevision(before.revision())
                        .setKnownPermissions(permissions)
                        .setWaitMillis(RemoteRegistry.WAIT.toMillis())
                        .build()
                : ReadRegistryRequest.newBuilder()
                        .setKnownCluster(partial.cluster())
                        .setKnownRevision(partial.revision())
                        .setAfter(partial.next())
                        .build();
    }

    /// @throws IllegalArgumentException with what the operator has to change
    private void check(ReadRegistryResponse response) {
        if (response.getCluster() == member.status().clusterId()) {
            throw new IllegalArgumentException("the endpoints are those of this cluster itself");
        }
        if (!response.getDatacenter().equals(name)) {
            throw new IllegalArgumentException("the cluster there is the data centre " + response.getDatacenter()
                    + ": start its members with --datacenter " + name + ", or follow it by its name");
        }
    }

    private long failed(Registered<Datacenter> known, String problem) throws InterruptedException {
        Datacenter before = known.value();
        long now = System.currentTimeMillis();
        if (before.problem().isEmpty() || now - problemMillis > PROBLEM_MILLIS) {
            problemMillis = now;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=datacenter_unreachable datacenter={0} problem=\"{1}\"",
                    name,
                    problem);
            String text = problem.substring(0, Math.min(problem.length(), PROBLEM_LENGTH_MAX));
            writer.write(known, before.withProblem(text), List.of());
        }
        return RETRY_MILLIS;
    }

    private long addPage(
            Registered<Datacenter> known,
            Datacenter reached,
            List<RegistryOperation> entries,
            ReadRegistryResponse response)
            throws InterruptedException {
        PartialList begun = list;
        if (begun != null && begun.cluster() != response.getCluster()) {
            // Another cluster is there now: this page is from the middle of its list.
            list = null;
            return 0;
        }
        if (begun == null) {
            begun = new PartialList(
                    reached.cluster(),
                    reached.revision(),
                    response.getPermissions(),
                    reached.currentMillis(),
                    InstanceId.getDefaultInstance(),
                    new CopyComparison());
        }
        var copy = RegistryLocation.copyOf(name).view(member.store());
        List<RegistryOperation> changes = new ArrayList<>(begun.comparison().changes(copy, entries));
        boolean isLast = !response.hasNext();
        if (isLast) {
            changes.addAll(begun.comparison().deletions(copy));
        }
        Datacenter after = isLast
                ? new Datacenter(
                        name, begun.cluster(), begun.revision(), begun.beginMillis(), reached.roundTripMicros(), "")
                : known.value();
        if (!isLast && changes.isEmpty() || writer.write(known, after, changes)) {
            list = isLast
                    ? null
                    : new PartialList(
                            begun.cluster(),
                            begun.revision(),
                            begun.permissions(),
                            begun.beginMillis(),
                            response.getNext(),
                            begun.comparison());
            if (isLast) {
                permissions = begun.permissions();
                LOG.log(
                        System.Logger.Level.INFO,
                        "event=datacenter_copied datacenter={0} revision={1}",
                        name,
                        Long.toString(begun.revision()));
            }
            return 0;
        }
        list = null;
        return RETRY_MILLIS;
    }

    private long apply(Registered<Datacenter> known, Datacenter reached, List<RegistryOperation> entries)
            throws InterruptedException {
        Datacenter before = known.value();
        var copy = RegistryLocation.copyOf(name).view(member.store());
        List<RegistryOperation> changes = new CopyComparison().changes(copy, entries);
        boolean isNews = !changes.isEmpty()
                || !before.problem().isEmpty()
                // Either way: the clock of the last leader may have been ahead.
                || Math.abs(reached.currentMillis() - before.currentMillis()) >= CONFIRMATION_MILLIS;
        if (isNews && !writer.write(known, reached, changes)) {
            return RETRY_MILLIS;
        }
        // The source may have changed only what is not copied. It responds with that at once until the copy is
        // confirmed at a later revision.
        return entries.isEmpty() && reached.revision() == before.revision() ? 0 : CHANGES_PAUSE_MILLIS;
    }
}
