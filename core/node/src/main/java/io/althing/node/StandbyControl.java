package io.althing.node;

import io.althing.store.auth.Caller;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The operations of a member for a standby cluster: promote it, let it copy its primary again, and
/// serve the requests of the cluster at the other site. A future fails with a [Refused] if the
/// request is not possible. Thread-safe, and no method blocks.
public interface StandbyControl {

    /// A request that has failed. The message says why, and what to do.
    final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final boolean isTemporary;

        public Refused(String message) {
            this(message, false);
        }

        public Refused(String message, boolean isTemporary) {
            super(message);
            this.isTemporary = isTemporary;
        }

        /// Returns whether this member has not reached its leader, so that another member may
        /// succeed.
        public boolean isTemporary() {
            return isTemporary;
        }
    }

    /// How to promote a cluster.
    ///
    /// @param mayLoseWrites false for a planned switch, which fails unless the primary stops its
    ///     writes and the standby receives all of them
    /// @param isDivergenceAccepted whether to promote even if the data differs from the primary's
    /// @param lockWait if writes may be lost, how long the primary must have been silent; null for
    ///     [StandbyControl#defaultLockWait]
    record Promotion(
            boolean mayLoseWrites,
            boolean isDivergenceAccepted,
            @Nullable Duration lockWait) {}

    /// The result of a promotion.
    ///
    /// @param lastRevision the last revision before the promotion
    /// @param completeMillis the writes that the old primary acknowledged after this time may be
    ///     lost; 0 if the time is not known
    record Promoted(boolean hasLostNothing, long lastRevision, long completeMillis, long revision) {}

    /// Returns the source that this member was told to follow; empty if there is none.
    String source();

    /// Answers a request of another cluster. The caller must have checked that it comes from root.
    CompletableFuture<byte[]> answer(byte[] request);

    CompletableFuture<Promoted> promote(Caller caller, Promotion promotion);

    /// Lets the cluster replace its data by a full copy of this member's source, and follow it.
    CompletableFuture<Void> rejoin(Caller caller);

    /// Returns how long a client may still believe in a lock that it got from a primary which is
    /// now silent. That is the longest time to live of a lease, but at most a minute.
    Duration defaultLockWait();
}
