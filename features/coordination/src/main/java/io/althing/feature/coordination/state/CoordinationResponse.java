package io.althing.feature.coordination.state;

import io.althing.store.command.ModuleResponse;
import java.util.List;

/// The response to a [CoordinationRequest].
public sealed interface CoordinationResponse extends ModuleResponse {
    /// All resources are held.
    ///
    /// @param tokens the fencing token of each resource, in the order of the request: greater than
    ///     those of all earlier holders
    record Granted(List<Long> tokens) implements CoordinationResponse {
        public Granted {
            tokens = List.copyOf(tokens);
        }
    }

    /// In the queue. When [CoordinationKeys#wait] is deleted, the request was granted or cancelled.
    ///
    /// @param place the revision of the request: earlier ones are served first
    record Waiting(long place) implements CoordinationResponse {}

    /// Not available without waiting.
    record Busy() implements CoordinationResponse {}

    /// @param isHeld whether some of it is still held, as it was acquired more than once
    record Released(boolean isHeld) implements CoordinationResponse {}

    /// Neither waits nor holds.
    record Cancelled() implements CoordinationResponse {}

    /// @param before the value before
    /// @param after the value now
    /// @param isDone whether the condition held; without one it always does
    record CounterChanged(long before, long after, boolean isDone) implements CoordinationResponse {}

    /// @param number held until the session ends or it is released
    /// @param reservedMillis new ids with this number must have a later time, in milliseconds since
    ///     1970, as ids up to this one may exist; 0 if there are none
    record WorkerNumberGranted(int number, long reservedMillis) implements CoordinationResponse {}

    /// @param granted 0 or more
    /// @param waitMillis until the next permit is available; 0 if all were granted
    record PermitsTaken(long granted, long waitMillis) implements CoordinationResponse {}

    record Done() implements CoordinationResponse {}

    /// Refused; nothing has changed.
    ///
    /// @param text what is wrong and what to do
    record Rejected(Reason reason, String text) implements CoordinationResponse {
        @Override
        public boolean isRefusal() {
            return true;
        }
    }

    enum Reason {
        /// The session has expired or was closed, with all that it held.
        SESSION_LOST,
        NOT_HELD,
        /// Held in another mode, or with fewer units than are to be released.
        HOLD_MISMATCH,
        /// The owner holds the lock shared and cannot acquire it exclusively: two such owners would
        /// wait for each other.
        NO_UPGRADE,
        /// The semaphore does not exist.
        SEMAPHORE_NOT_FOUND,
        /// The semaphore has another number of permits, or fewer than requested.
        PERMITS_MISMATCH,
        TOO_MANY_WAITING,
        /// The value of a counter would exceed 64 bits.
        OUT_OF_RANGE,
        /// All worker numbers are in use.
        EXHAUSTED
    }
}
