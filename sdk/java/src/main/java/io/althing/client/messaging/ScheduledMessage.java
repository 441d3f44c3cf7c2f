package io.althing.client.messaging;

import java.time.Instant;

/// Names a message that is delivered later, to cancel it.
///
/// @param deliverAt by the cluster's time, which differs from the time of day only after the members'
///     clocks have jumped
/// @param number unique in the cluster
public record ScheduledMessage(Instant deliverAt, long number) {}
