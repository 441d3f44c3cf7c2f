package io.althing.feature.messaging.state.entry;

/// What a consumer asks for.
///
/// @param deliveryLease ends the delivery; 0 for none
public record Demand(int messagesMax, int bytesMax, long expiresAfterMillis, long deliveryLease) {}
