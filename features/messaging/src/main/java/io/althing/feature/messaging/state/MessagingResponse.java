package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.Handle;
import io.althing.feature.messaging.state.model.Position;
import io.althing.store.command.ModuleResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The response to a [MessagingRequest].
public sealed interface MessagingResponse extends ModuleResponse {
    /// All operations took effect.
    ///
    /// @param results one for each operation
    record Done(long revision, List<Result> results) implements MessagingResponse {
        public Done {
            results = List.copyOf(results);
        }
    }

    /// Nothing took effect.
    ///
    /// @param operation the position of the operation that failed
    /// @param name of the topic, group or transaction that is the reason
    record Refused(Reason reason, int operation, String name) implements MessagingResponse {
        @Override
        public boolean isRefusal() {
            return true;
        }
    }

    enum Reason {
        NO_SUCH_TOPIC,
        NO_SUCH_GROUP,
        /// There is another one of this name, or with another number of queues.
        EXISTS,
        /// It was deleted, and its messages still are being deleted.
        BEING_DELETED,
        /// The topic does not accept such messages.
        WRONG_TYPE,
        /// The transaction has no prepared message, or it was decided long ago.
        NO_SUCH_TRANSACTION,
        /// The transaction was decided otherwise, or another member asks its sender.
        DECIDED,
        /// The message was delivered, or cancelled.
        NOT_SCHEDULED,
        /// The message was delivered again, or acknowledged.
        HANDLE_EXPIRED,
        /// The lease of the consumer has ended.
        NO_SUCH_LEASE,
        BAD_FILTER,
        NO_SUCH_QUEUE,
        /// The quota of the topic does not allow more messages.
        TOPIC_FULL,
        /// Other consumers of the group want messages that the filter leaves out.
        OTHER_FILTER
    }

    sealed interface Result {}

    /// Of an operation that has no result of its own.
    record Completed() implements Result {}

    /// @param isCreated whether the topic or the group did not exist before
    record Saved(boolean isCreated) implements Result {}

    /// @param positions of the messages; empty if they are for later, or for a repeated request
    /// @param scheduled the number of the first message that is for later, and those after it have the
    ///     following ones; 0 if there is none
    /// @param isRepeated whether the request was applied before, and now had no effect
    record Published(List<Position> positions, long scheduled, boolean isRepeated) implements Result {
        public Published {
            positions = List.copyOf(positions);
        }
    }

    /// @param delivery null if there are no messages now
    /// @param waiting the id of the delivery that the consumer gets later; 0 if it does not wait
    record Taken(@Nullable Delivery delivery, long waiting) implements Result {}

    /// @param known for each handle, whether its message was still delivered to that consumer
    record Acknowledged(List<Boolean> known) implements Result {
        public Acknowledged {
            known = List.copyOf(known);
        }
    }

    /// @param handle the new one
    record Extended(Handle handle) implements Result {}

    /// @param count how many messages are delivered again
    /// @param nextOffset to continue with; -1 if there are no more
    record Replayed(int count, long nextOffset) implements Result {}
}
