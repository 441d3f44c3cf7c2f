package io.althing.client.messaging;

import java.util.Optional;
import java.util.stream.Stream;

/// What one consumer group has done with a message.
///
/// @param failure the last failure, unless the group has acknowledged the message since then
public record GroupProgress(String group, State state, Optional<DeliveryFailure> failure) {
    /// The states that `MessageState` in `messaging.proto` explains.
    public enum State {
        UNKNOWN,
        WAITING,
        UNACKNOWLEDGED,
        CONSUMED,
        FILTERED,
        SENT_BACK,
        DEAD_LETTER,
        DISCARDED
    }

    static GroupProgress of(io.althing.api.v1.GroupProgress wire) {
        State state = Stream.of(State.values())
                .filter(each -> wire.getState().name().equals("MESSAGE_" + each))
                .findFirst()
                .orElse(State.UNKNOWN);
        return new GroupProgress(
                wire.getGroup(),
                state,
                wire.hasFailure() ? Optional.of(DeliveryFailure.of(wire.getFailure())) : Optional.empty());
    }
}
