package io.althing.feature.messaging.state.model;

/// A message that is delivered once its sender has committed.
///
/// @param id of the transaction
/// @param checks how often a sender was asked in vain
/// @param checkMillis since 1970: when a sender is asked next
/// @param sender the id of the client that has prepared the message; empty if it is not known
public record PreparedMessage(String id, String topic, Message message, int checks, long checkMillis, String sender) {}
