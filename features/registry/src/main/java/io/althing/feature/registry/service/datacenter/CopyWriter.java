package io.althing.feature.registry.service.datacenter;

import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.feature.registry.state.RegistryResponse.Reason;
import io.althing.feature.registry.state.datacenter.Datacenter;
import io.althing.feature.registry.state.datacenter.DatacenterRequest;
import io.althing.feature.registry.state.datacenter.DatacentersModule;
import io.althing.feature.registry.state.datacenter.DatacentersView;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.command.CommandResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// Writes the changes of copies to the log. Used by one thread, which waits for each part.
final class CopyWriter {
    private static final System.Logger LOG = System.getLogger(CopyWriter.class.getName());

    /// Members stand still while they apply one entry.
    private static final int OPERATIONS_MAX = 500;

    private static final int BYTES_MAX = 256 << 10;
    private static final long FAILED = -1;

    private final Member member;

    CopyWriter(Member member) {
        this.member = member;
    }

    /// Changes a copy. Many changes take several entries of the log; only the last one has the new
    /// state of the data centre.
    ///
    /// @param before the state that the changes are based on
    /// @return false if that is outdated, as another member leads and has changed the copy, or if the
    ///     cluster cannot write now: read again
    boolean write(Registered<Datacenter> before, Datacenter after, List<RegistryOperation> operations)
            throws InterruptedException {
        long revision = before.changeRevision();
        int from = 0;
        do {
            int to = end(operations, from);
            boolean isLast = to == operations.size();
            revision = writePart(isLast ? after : before.value(), revision, operations.subList(from, to));
            if (revision == FAILED) {
                return false;
            }
            from = to;
        } while (from < operations.size());
        return true;
    }

    private static int end(List<RegistryOperation> operations, int from) {
        int bytes = 0;
        int end = from;
        while (end < operations.size() && end - from < OPERATIONS_MAX && bytes < BYTES_MAX) {
            bytes += RegistryRequest.of(operations.get(end)).command().request().length();
            end++;
        }
        return end;
    }

    /// Returns the revision of this change, or [#FAILED].
    private long writePart(Datacenter datacenter, long ifRevision, List<RegistryOperation> part)
            throws InterruptedException {
        List<RegistryOperation> accepted = new ArrayList<>(part);
        while (true) {
            RegistryResponse response = send(new DatacenterRequest.Update(datacenter, ifRevision, accepted));
            if (!(response instanceof RegistryResponse.Refused(var reason, var operation, var name))) {
                return response instanceof RegistryResponse.Done(var revision) ? revision : FAILED;
            }
            if (accepted.isEmpty() || reason == Reason.CHANGED) {
                return FAILED;
            }
            // The other cluster may have a version with other limits. Its other services are copied.
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=datacenter_entry_refused datacenter={0} entry=\"{1}\" reason={2}",
                    datacenter.name(),
                    name,
                    reason);
            accepted.remove(operation);
        }
    }

    /// Removes a data centre whose copy has no nodes any more.
    boolean forget(String name) throws InterruptedException {
        var known = new DatacentersView(member.store()).find(name);
        return known != null
                && send(new DatacenterRequest.Forget(name, known.changeRevision())) instanceof RegistryResponse.Done;
    }

    /// Returns null if the cluster cannot write now.
    private @Nullable RegistryResponse send(DatacenterRequest request) throws InterruptedException {
        var outcome = new CompletableFuture<Outcome<CommandResult>>();
        member.write(DatacentersModule.MACHINE.command(Caller.of(User.ROOT), request), outcome::complete);
        try {
            return outcome.get() instanceof Outcome.Answered<CommandResult>(CommandResult.ModuleResult result)
                            && result.response() instanceof RegistryResponse response
                    ? response
                    : null;
        } catch (ExecutionException e) {
            throw new IllegalStateException("a write always has an outcome", e);
        }
    }
}
