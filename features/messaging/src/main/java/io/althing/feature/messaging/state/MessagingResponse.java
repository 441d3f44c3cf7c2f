package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.Handle;
import io.althing.feature.messaging.state.model.Position;
import io.althing.store.command.ModuleResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The response to a [MessagingRequest] whose operations all took effect, now or earlier.
///
/// @param revision the revision of the effect. For a repetition it is 0 if the content of the two
///     attempts could not be compared
/// @param results one result for each operation, in the same order. A repetition has one
///     [Published]
/// @param isRefusal whether the request is a repetition, which must change nothing
public record MessagingResponse(long revision, List<Result> results, boolean isRefusal) implements ModuleResponse {
    public MessagingResponse {
        results = List.copyOf(results);
    }

    public sealed interface Result {}

    /// The result of an operation that has no result of its own.
    public record Completed() implements Result {}

    /// The result of saving a topic or a group.
    ///
    /// @param isCreated whether the topic or the group did not exist before
    public record Saved(boolean isCreated) implements Result {}

    /// The result of [MessagingOperation.Publish].
    ///
    /// @param positions the positions of the messages; empty if the messages are delayed, and
    ///     for a repetition at feature level 1
    /// @param scheduled the number of the first delayed message, or 0 if the messages are not
    ///     delayed. The other messages have the following numbers
    /// @param deliverAtMillis the delivery time by the cluster's time; 0 if the request had none, or
    ///     it is no longer known
    /// @param isRepeated whether the request had already been applied, and had no effect this time
    public record Published(List<Position> positions, long scheduled, long deliverAtMillis, boolean isRepeated)
            implements Result {
        public Published {
            positions = List.copyOf(positions);
        }
    }

    /// The result of [MessagingOperation.Take].
    ///
    /// @param delivery the delivered messages; null if there are none now
    /// @param waiting the id of the request if it waits for a delivery, and otherwise 0. A request
    ///     for several deliveries can have its first one and also wait
    public record Taken(@Nullable Delivery delivery, long waiting) implements Result {}

    /// The result of a [MessagingOperation.Settling] operation.
    ///
    /// @param known for each handle, whether its message was still part of that delivery
    public record Acknowledged(List<Boolean> known) implements Result {
        public Acknowledged {
            known = List.copyOf(known);
        }
    }

    /// The result of [OffsetOperation.LockQueues].
    ///
    /// @param queues the requested queues whose locks the consumer holds now
    public record Locked(List<MessagingTables.QueueKey> queues) implements Result {
        public Locked {
            queues = List.copyOf(queues);
        }
    }

    /// The result of [MessagingOperation.Extend].
    ///
    /// @param handle the new handle of the message
    public record Extended(Handle handle) implements Result {}

    /// The result of [MessagingOperation.ReplayDeadLetters].
    ///
    /// @param count the number of messages that will be delivered again
    /// @param nextOffset the offset at which to continue; -1 if there are no more dead letters
    public record Replayed(int count, long nextOffset) implements Result {}

    /// The result of [MessagingOperation.DiscardDeadLetters].
    public record Discarded(int count) implements Result {}
}
