package io.althing.client.messaging;

import java.time.Instant;

/// Identifies a message that is scheduled for later delivery. Pass it to [Topic#cancel] to cancel
/// the message.
///
/// @param deliverAt the delivery time by the cluster's clock, which differs from real time only
///     after the members' clocks have jumped
/// @param number the message's number, which is unique in the cluster
public record ScheduledMessage(Instant deliverAt, long number) {}
