package io.althing.client.messaging;

/// Processes messages. May block.
@FunctionalInterface
public interface MessageHandler {
    /// The message is acknowledged when this returns. After an exception it is delivered again later; after
    /// the last attempt of its group it becomes a dead letter.
    ///
    /// A message can arrive more than once: when its acknowledgement is lost, or takes too long.
    void handle(ReceivedMessage message) throws Exception;
}
