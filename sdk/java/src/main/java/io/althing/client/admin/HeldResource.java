package io.althing.client.admin;

import io.althing.client.kv.Bytes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A lock, semaphore, election or barrier with its holders and waiters.
///
/// @param revision the store's revision at which this state was read
/// @param permits the size of a semaphore, or the number of parties of a barrier; otherwise 0
/// @param holdersTotal the number of holders, including those not listed
/// @param waitingTotal the number of waiters, including those not listed
/// @param waiting the waiters, in the order in which they will be served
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

    /// A holder of the resource.
    ///
    /// @param owner identifies the holder within its session, such as a thread
    /// @param token the holder's fencing token
    /// @param isAlone whether the resource is held exclusively
    /// @param permits the number of permits held, or the number of times a shared lock is held
    /// @param value the value that the leader of an election has published
    /// @param since the approximate time of the grant; empty if the responding member does not know
    ///     it
    /// @param label the label of the holder's session
    public record Holder(
            long session,
            String owner,
            long token,
            boolean isAlone,
            int permits,
            Bytes value,
            Optional<Instant> since,
            String label,
            OpenSession.Client client) {
        public Holder(
                long session,
                String owner,
                long token,
                boolean isAlone,
                int permits,
                Bytes value,
                Optional<Instant> since,
                String label) {
            this(session, owner, token, isAlone, permits, value, since, label, OpenSession.Client.UNKNOWN);
        }
    }

    /// A request that waits for the resource.
    ///
    /// @param permits the number of permits requested; 0 for exclusive access
    public record Waiter(
            long session,
            String owner,
            int permits,
            int priority,
            Optional<Instant> since,
            String label,
            OpenSession.Client client) {
        public Waiter(long session, String owner, int permits, int priority, Optional<Instant> since, String label) {
            this(session, owner, permits, priority, since, label, OpenSession.Client.UNKNOWN);
        }
    }
}
