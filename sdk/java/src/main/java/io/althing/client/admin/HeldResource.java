package io.althing.client.admin;

import io.althing.api.v1.ListedResource;
import io.althing.api.v1.ResourceState;
import io.althing.client.kv.Bytes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A lock, semaphore, election or barrier with its holders and waiters.
///
/// @param revision of the store at which this was read
/// @param permits of a semaphore; of a barrier, the number of parties; otherwise 0
/// @param holdersTotal number of holders, including those not listed
/// @param waitingTotal number of waiters, including those not listed
/// @param waiting in the order in which they will be served
public record HeldResource(
        ResourceKind kind,
        String name,
        long revision,
        int permits,
        int holdersTotal,
        int waitingTotal,
        List<Holder> holders,
        List<Waiter> waiting) {
    public HeldResource {
        holders = List.copyOf(holders);
        waiting = List.copyOf(waiting);
    }

    /// A holder.
    ///
    /// @param owner within the session, such as a thread
    /// @param token its fencing token
    /// @param isAlone whether it holds the resource exclusively
    /// @param permits number of permits that it has, or how often it holds a lock shared
    /// @param value published by the leader of an election
    /// @param since approximate time of the grant; empty if the member that was asked does not know
    ///     it
    /// @param label of the session
    public record Holder(
            long session,
            String owner,
            long token,
            boolean isAlone,
            int permits,
            Bytes value,
            Optional<Instant> since,
            String label) {}

    /// A waiter.
    ///
    /// @param permits number of permits that it waits for; 0 for exclusive access
    public record Waiter(
            long session, String owner, int permits, int priority, Optional<Instant> since, String label) {}

    static HeldResource of(ListedResource wire) {
        return of(ResourceKind.of(wire.getKind()), wire.getName(), wire.getState());
    }

    static HeldResource of(ResourceKind kind, String name, ResourceState wire) {
        return new HeldResource(
                kind,
                name,
                wire.getRevision(),
                wire.getPermits(),
                wire.getHoldersTotal(),
                wire.getWaitingTotal(),
                wire.getHoldersList().stream().map(HeldResource::holder).toList(),
                wire.getWaitingList().stream().map(HeldResource::waiter).toList());
    }

    private static Holder holder(io.althing.api.v1.Holder wire) {
        return new Holder(
                wire.getClaimant().getSession(),
                wire.getClaimant().getOwner(),
                wire.getToken(),
                wire.getAlone() > 0,
                wire.getShared(),
                Bytes.of(wire.getValue()),
                moment(wire.getSinceMillis()),
                wire.getLabel());
    }

    private static Waiter waiter(io.althing.api.v1.Waiter wire) {
        return new Waiter(
                wire.getClaimant().getSession(),
                wire.getClaimant().getOwner(),
                wire.getPermits(),
                wire.getPriority(),
                moment(wire.getSinceMillis()),
                wire.getLabel());
    }

    static Optional<Instant> moment(long sinceMillis) {
        return sinceMillis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(sinceMillis));
    }
}
