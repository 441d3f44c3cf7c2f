package io.althing.client.messaging;

/// Processes messages. May block.
@FunctionalInterface
public interface MessageHandler {
    /// Processes one message. If this method returns, the message is acknowledged. If it throws,
    /// the message is redelivered later, or becomes a dead letter after the last attempt that its
    /// group allows.
    ///
    /// A message can also arrive again if its acknowledgement is lost or late, so the handler
    /// should be idempotent.
    void handle(ReceivedMessage message) throws Exception;
}
