package io.althing.feature.messaging.state.entry;

import io.althing.feature.messaging.state.model.Delivery;
import io.althing.platform.encoding.Since;
import org.jspecify.annotations.Nullable;

/// The limits that a consumer's request sets for its remaining deliveries.
///
/// @param deliveryLease the lease whose end also ends the delivery; 0 for none
/// @param delivered the number of deliveries that the request has had. The id of its next delivery
///     is the request's id plus this number
/// @param moreDeliveries how many deliveries may follow the next one
/// @param isolates whether the deliveries follow the rules of [Isolation]
public record Demand(
        int messagesMax,
        int bytesMax,
        long expiresAfterMillis,
        long deliveryLease,
        int delivered,
        int moreDeliveries,
        @Since(3) boolean isolates) {
    /// Returns what is left of this demand after a delivery, or null if the delivery has used it
    /// up.
    public @Nullable Demand after(Delivery delivery) {
        if (moreDeliveries == 0) {
            return null;
        }
        int messages = messagesMax - delivery.messages().size();
        int bytes = bytesMax;
        for (Delivery.Received each : delivery.messages()) {
            bytes -= each.message().message().sizeBytes();
        }
        return messages <= 0 || bytes <= 0
                ? null
                : new Demand(
                        messages,
                        bytes,
                        expiresAfterMillis,
                        deliveryLease,
                        delivered + 1,
                        moreDeliveries - 1,
                        isolates);
    }
}
