/// Publishes messages to topics and consumes them, with at-least-once delivery. Start with [Topic].
///
/// A consumer controls the flow by granting *credit*: the number of messages and bytes that the
/// cluster may still send. It *settles* each message by acknowledging it, rejecting it, or
/// returning it unprocessed.
@NullMarked
package io.althing.client.messaging;

import org.jspecify.annotations.NullMarked;
