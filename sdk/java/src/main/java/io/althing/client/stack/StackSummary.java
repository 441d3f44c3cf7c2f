package io.althing.client.stack;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.StateLock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// The current status of a stack. It contains none of the values in the stack's state.
///
/// @param state the current version of the state; empty before the first write
/// @param waiting the number of clients that wait for the lock
/// @param journalRecords the number of journal records, which describe changes that are not in the
///     state yet
/// @param run the latest run
/// @param drift the result of the last drift check; empty if no agent has checked the stack
/// @param lockExpiry how long a lock without a lease may be held without a write; zero for the
///     members' default
/// @param requiresLock whether a write needs the lock even while no other client holds it
/// @param allowsPush whether the next write may have another lineage or an older serial
public record StackSummary(
        String name,
        Optional<Version> state,
        Optional<Holder> lock,
        int waiting,
        int journalRecords,
        Optional<StackRun> run,
        int pendingPlans,
        Optional<StackDrift> drift,
        Duration lockExpiry,
        boolean requiresLock,
        boolean allowsPush) {
    static final Mapping<io.althing.api.v1.StackSummary, StackSummary> MAPPING = Mapping.of(
                    io.althing.api.v1.StackSummary.class, StackSummary.class)
            .inline("policy")
            .using(Holder.MAPPING);

    /// The metadata of one version of a state.
    ///
    /// @param resources the number of instances of resources and data sources
    /// @param who the client that held the lock when this version was written
    /// @param operation the operation for which that lock was held
    /// @param restoredFrom the earlier version that this version restores; 0 for none
    public record Version(
            long number,
            String lineage,
            long serial,
            long sizeBytes,
            int resources,
            boolean isEncrypted,
            Instant time,
            String user,
            String who,
            String operation,
            long restoredFrom) {}

    /// A client that holds the lock or waits for it.
    ///
    /// @param who how the client describes itself, such as `ada@laptop`
    /// @param expires when the lock expires under the stack's policy, if it does
    /// @param lease the lease to which the lock is tied; 0 for none
    /// @param token the fencing token, which is greater than those of earlier holders; 0 for a
    ///     waiting client
    public record Holder(
            String id,
            String who,
            String operation,
            String user,
            String address,
            Instant since,
            Optional<Instant> expires,
            long lease,
            long token) {
        static final Mapping<StateLock, Holder> MAPPING =
                Mapping.of(StateLock.class, Holder.class).copy("expires", "expiresAtMillis");
    }

    /// Returns whether an apply has ended without writing all that it did into the state.
    public boolean isInterrupted() {
        return journalRecords > 0 && lock.isEmpty();
    }
}
