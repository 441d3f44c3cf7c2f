package io.althing.client.messaging;

import java.time.Instant;

/// The last failure of a message in a consumer group.
///
/// @param error the last error that a consumer gave; empty if it gave none
/// @param consumer the consumer that reported the failure; empty if it is not known
public record DeliveryFailure(String error, String consumer, Instant failed) {
    static DeliveryFailure of(io.althing.api.v1.DeliveryFailure wire) {
        return new DeliveryFailure(wire.getError(), wire.getConsumer(), Instant.ofEpochMilli(wire.getFailedMillis()));
    }
}
