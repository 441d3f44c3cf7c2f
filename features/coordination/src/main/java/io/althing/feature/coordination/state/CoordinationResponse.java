package io.althing.feature.coordination.state;

import io.althing.store.command.ModuleResponse;
import java.util.List;

/// The response to a [CoordinationRequest] that was not refused.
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

    /// In the queue. When its row of [CoordinationTables#WAITS] is deleted,
    /// the request was granted or cancelled.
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
}
