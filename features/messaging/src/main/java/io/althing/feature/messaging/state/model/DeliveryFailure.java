package io.althing.feature.messaging.state.model;

/// The last failure of a message in a consumer group. [FailureReport] explains the texts.
///
/// @param failedMillis the time of the failure in milliseconds since 1970
public record DeliveryFailure(String error, String consumer, long failedMillis) {}
