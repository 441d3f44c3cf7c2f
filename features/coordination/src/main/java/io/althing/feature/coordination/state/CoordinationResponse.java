package io.althing.feature.coordination.state;

import io.althing.store.command.ModuleResponse;
import java.util.List;

/// The response to a [CoordinationRequest] that was not refused.
public sealed interface CoordinationResponse extends ModuleResponse {
    /// The owner now holds all requested resources.
    ///
    /// @param tokens the fencing token of each resource, in the order of the request; a token is
    ///     greater than the tokens of all earlier holders
    record Granted(List<Long> tokens) implements CoordinationResponse {
        public Granted {
            tokens = List.copyOf(tokens);
        }
    }

    /// The request is waiting in the queue. Its row in [CoordinationTables#WAITS] is deleted when
    /// the request is granted or cancelled.
    ///
    /// @param place the revision at which the request was queued; among requests of the same
    ///     priority, the lowest is served first
    record Waiting(long place) implements CoordinationResponse {}

    /// The resources are not available, and the request chose not to wait.
    record Busy() implements CoordinationResponse {}

    /// The release succeeded.
    ///
    /// @param isHeld whether the owner still holds one of the resources, for example because it had
    ///     acquired it more than once
    record Released(boolean isHeld) implements CoordinationResponse {}

    /// The request was cancelled: it is not waiting, and it holds nothing.
    record Cancelled() implements CoordinationResponse {}

    /// The result of a change of a counter.
    ///
    /// @param before the value before the request
    /// @param after the value after the request
    /// @param isDone false if a compare-and-set found another value; true in all other cases
    record CounterChanged(long before, long after, boolean isDone) implements CoordinationResponse {}

    /// The owner has a worker number.
    ///
    /// @param number the worker number, which the owner keeps until it releases the number or its
    ///     session ends
    /// @param reservedMillis the time, in milliseconds since 1970, up to which ids with this number
    ///     may exist; a new owner must generate ids with later times. 0 if there are no such ids
    record WorkerNumberGranted(int number, long reservedMillis) implements CoordinationResponse {}

    /// The result of taking permits from a rate limit.
    ///
    /// @param granted the number of permits that were granted, which may be 0
    /// @param waitMillis the time until the next permit is available; 0 if all requested permits
    ///     were granted
    record PermitsTaken(long granted, long waitMillis) implements CoordinationResponse {}

    record Done() implements CoordinationResponse {}
}
