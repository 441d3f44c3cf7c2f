package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.Handle;
import io.althing.feature.messaging.state.model.Position;
import io.althing.store.command.ModuleResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The response to a [MessagingRequest] whose operations all took effect.
///
/// @param results one for each operation
public record MessagingResponse(long revision, List<Result> results) implements ModuleResponse {
    public MessagingResponse {
        results = List.copyOf(results);
    }

    public sealed interface Result {}

    /// The result of an operation that has no result of its own.
    public record Completed() implements Result {}

    /// @param isCreated whether the topic or the group did not exist before
    public record Saved(boolean isCreated) implements Result {}

    /// @param positions of the messages; empty if they are for later, or for a repeated request
    /// @param scheduled the number of the first message that is for later, and those after it have the
    ///     following ones; 0 if there is none
    /// @param isRepeated whether the request was applied before, and now had no effect
    public record Published(List<Position> positions, long scheduled, boolean isRepeated) implements Result {
        public Published {
            positions = List.copyOf(positions);
        }
    }

    /// @param delivery null if there are no messages now
    /// @param waiting the id of the delivery that the consumer gets later; 0 if it does not wait
    public record Taken(@Nullable Delivery delivery, long waiting) implements Result {}

    /// @param known for each handle, whether its message was still delivered to that consumer
    public record Acknowledged(List<Boolean> known) implements Result {
        public Acknowledged {
            known = List.copyOf(known);
        }
    }

    /// @param queues those that the consumer holds now
    public record Locked(List<MessagingTables.QueueKey> queues) implements Result {
        public Locked {
            queues = List.copyOf(queues);
        }
    }

    /// @param handle the new one
    public record Extended(Handle handle) implements Result {}

    /// @param count how many messages are delivered again
    /// @param nextOffset to continue with; -1 if there are no more
    public record Replayed(int count, long nextOffset) implements Result {}
}
