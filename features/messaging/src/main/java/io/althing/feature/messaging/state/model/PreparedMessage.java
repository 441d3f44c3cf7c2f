package io.althing.feature.messaging.state.model;

/// A transactional message that is delivered only after its sender commits it.
///
/// @param id the id of the transaction
/// @param checks how many times a sender was asked without a decision
/// @param checkMillis the steady time at which a sender is asked next
/// @param sender the id of the client that has prepared the message; empty if it is not known
public record PreparedMessage(String id, String topic, Message message, int checks, long checkMillis, String sender) {}
