package io.althing.client.keys;

import io.althing.client.messaging.ReceivedMessage;

/// Processes a message in one atomic step, which takes effect exactly once. May block.
@FunctionalInterface
public interface StepHandler {
    /// Reads and changes keys, publishes messages and starts sagas through `step`. When this method
    /// returns, all of that is committed together with the acknowledgement of the message. If it
    /// throws, nothing takes effect, and the message is redelivered later or becomes a dead letter.
    ///
    /// This method can run several times for one message, for example after a conflict. So it must
    /// have no effects except through `step`. For an effect outside the cluster, start a saga.
    void handle(ReceivedMessage message, KeyTransaction step) throws Exception;
}
