package io.althing.feature.messaging.state.entry;

/// The limits that a consumer's request sets for its delivery.
///
/// @param deliveryLease the lease whose end also ends the delivery; 0 for none
public record Demand(int messagesMax, int bytesMax, long expiresAfterMillis, long deliveryLease) {}
