package io.althing.feature.messaging.state.entry;

import io.althing.feature.messaging.state.model.Position;
import io.althing.platform.encoding.Since;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A delivery as it is stored: the messages that are not acknowledged yet.
///
/// @param isolation null if each delivery that is not settled costs an attempt, as it does for
///     RocketMQ's clients and below feature level 3
/// @param loss how the consumer was lost; null if it is still connected, or if `isolation` is null
public record StoredDelivery(
        long expiresMillis,
        List<Entry> entries,
        @Since(3) @Nullable Isolation isolation,
        @Since(3) @Nullable Loss loss) {
    public StoredDelivery {
        entries = List.copyOf(entries);
    }

    /// The ways in which a delivery loses its consumer.
    public enum Loss {
        /// The consumer has ended or lost its stream without settling the messages.
        CONSUMER_CRASHED,
        /// The member that served the consumer has failed, which says nothing about the messages.
        MEMBER_FAILED
    }

    public StoredDelivery withEntries(List<Entry> rest) {
        return new StoredDelivery(expiresMillis, rest, isolation, loss);
    }

    /// Returns this delivery after the lease of its consumer has ended.
    ///
    /// @param hasOthers whether the consumer held other deliveries, too
    public StoredDelivery lost(Loss how, boolean hasOthers) {
        if (isolation == null) {
            return this;
        }
        boolean sharesBlame = how == Loss.CONSUMER_CRASHED && hasOthers;
        return new StoredDelivery(expiresMillis, entries, sharesBlame ? Isolation.SHARED : isolation, how);
    }

    /// Returns whether the messages lose an attempt if this delivery ends without a settlement.
    public boolean costsAttempt() {
        return isolation != Isolation.SHARED && loss != Loss.MEMBER_FAILED;
    }

    /// Returns the isolation that the messages had before this delivery; null if they had none.
    public @Nullable Isolation earlierIsolation() {
        return isolation != null && isolation.isRequired() ? isolation : null;
    }

    /// Returns the isolation that the messages need if this delivery ends without a settlement;
    /// null if they need none.
    public @Nullable Isolation nextIsolation() {
        if (isolation == null || loss == Loss.MEMBER_FAILED) {
            return earlierIsolation();
        }
        return loss == null ? Isolation.AFTER_EXPIRY : Isolation.AFTER_CRASH;
    }

    /// One unacknowledged message of a delivery.
    ///
    /// @param attempt the number of this attempt, starting at 1
    /// @param orderKey the order key that the message blocks for its group; empty if none
    public record Entry(Position position, int attempt, String orderKey) {
        /// Returns this entry without its current attempt.
        public Entry uncounted() {
            return new Entry(position, attempt - 1, orderKey);
        }
    }
}
