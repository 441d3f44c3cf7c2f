package io.althing.feature.registry.service.datacenter;

import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.feature.registry.state.RegistryResponse.Reason;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.datacenter.Datacenter;
import io.althing.feature.registry.state.datacenter.DatacenterRequest;
import io.althing.feature.registry.state.datacenter.DatacentersModule;
import io.althing.feature.registry.state.datacenter.DatacentersView;
import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.read.OwnState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Reads the local copies of other data centres' registries, and writes changes of them to the log.
/// Large changes are written as several consecutive entries.
record CopyWriter(ControllerContext context) {
    private static final System.Logger LOG = System.getLogger(CopyWriter.class.getName());

    /// The maximum number of operations in one log entry. Members can apply nothing else while they
    /// apply the entry.
    private static final int OPERATIONS_MAX = 500;

    private static final int BYTES_MAX = 256 << 10;
    private static final long FAILED = -1;

    /// Returns the stored state of a data centre. If none is stored, returns an empty state with
    /// the revision 0.
    Registered<Datacenter> find(String name) {
        return context.read(
                DatacentersModule.MACHINE,
                keys -> Objects.requireNonNullElse(
                        new DatacentersView(keys).find(name), new Registered<>(Datacenter.unknown(name), 0, 0)));
    }

    /// Computes the changes that a copy needs. This runs on another thread, because comparing a
    /// large copy would delay the health checks.
    CompletableFuture<List<RegistryOperation>> compare(
            String name, Function<RegistryView, List<RegistryOperation>> changes) {
        return context.offload(() -> OwnState.read(
                context.member(),
                DatacentersModule.NUMBER,
                keys -> changes.apply(RegistryLocation.copyOf(name).view(keys))));
    }

    /// Applies operations to a copy. Many operations are split into several log entries, and only
    /// the last entry stores `after` as the new state of the data centre.
    ///
    /// @param before the stored state that the operations are based on
    /// @return false if the cluster cannot write now, or if `before` is outdated because another
    ///     leader has changed the copy. The caller must then read the state again. The future fails
    ///     if this cluster has no space for the operations
    CompletableFuture<Boolean> write(
            Registered<Datacenter> before, Datacenter after, List<RegistryOperation> operations) {
        return write(before.value(), before.changeRevision(), after, operations);
    }

    private CompletableFuture<Boolean> write(
            Datacenter before, long ifRevision, Datacenter after, List<RegistryOperation> operations) {
        int end = endOfPart(operations);
        List<RegistryOperation> rest = operations.subList(end, operations.size());
        return writePart(rest.isEmpty() ? after : before, ifRevision, operations.subList(0, end))
                .thenCompose(revision -> revision == FAILED || rest.isEmpty()
                        ? CompletableFuture.completedFuture(revision != FAILED)
                        : write(before, revision, after, rest));
    }

    private static int endOfPart(List<RegistryOperation> operations) {
        int bytes = 0;
        int end = 0;
        while (end < operations.size() && end < OPERATIONS_MAX && bytes < BYTES_MAX) {
            bytes += RegistryRequest.of(operations.get(end)).command().request().length();
            end++;
        }
        return end;
    }

    /// Writes one log entry, and returns its revision or [#FAILED].
    private CompletableFuture<Long> writePart(Datacenter datacenter, long ifRevision, List<RegistryOperation> part) {
        return context.write(DatacentersModule.MACHINE, new DatacenterRequest.Update(datacenter, ifRevision, part))
                .handle((response, failure) -> {
                    if (failure != null && RequestErrors.isOutOfSpace(RequestErrors.of(failure))) {
                        throw RequestErrors.of(failure);
                    }
                    return response;
                })
                .thenCompose(response -> {
                    if (!(response instanceof RegistryResponse.Refused(var reason, var operation, var name))
                            || part.isEmpty()
                            || reason == Reason.CHANGED) {
                        return CompletableFuture.completedFuture(
                                response instanceof RegistryResponse.Done(var revision) ? revision : FAILED);
                    }
                    // The other cluster may run a version with other limits. Skip this operation and copy the rest.
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "event=datacenter_entry_refused datacenter={0} entry=\"{1}\" reason={2}",
                            datacenter.name(),
                            name,
                            reason);
                    List<RegistryOperation> accepted = new ArrayList<>(part);
                    accepted.remove(operation);
                    return writePart(datacenter, ifRevision, accepted);
                });
    }

    /// Removes a data centre whose copy no longer has any nodes, and returns whether that
    /// succeeded.
    CompletableFuture<Boolean> forget(String name) {
        return context.write(
                        DatacentersModule.MACHINE,
                        new DatacenterRequest.Forget(name, find(name).changeRevision()))
                .handle((response, _) -> response instanceof RegistryResponse.Done);
    }
}
