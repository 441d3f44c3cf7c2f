/// The messaging feature: topics, messages and consumer groups, replicated through the Raft log.
///
/// **Data.** A topic has 1 to 64 queues. Each queue is a sequence of messages, numbered by offset,
/// and kept until the topic's retention deletes them. For each topic that a consumer group reads,
/// the state holds the next offset of each queue, the unacknowledged deliveries, the pending
/// retries, and the requests that wait for messages. Delayed messages and prepared (transactional)
/// messages are stored outside the queues until they are due or committed.
///
/// **Flow.** A protocol sends operations through `MessagingAccess` in the package `service`, and
/// the state machine in the package `state` applies them on every member. A waiting consumer is
/// part of the replicated state. So the log entry that stores a message also assigns it to a
/// consumer, and the consumer's member only watches for that delivery. Controllers run the timers,
/// such as expiry, retries and retention, and ask producers about undecided transactions.
///
/// **Invariants.**
///
/// - Delivery is at least once. A message that is not acknowledged in time is delivered again, and
///   becomes a dead letter after the group's last attempt.
/// - In an ordered group, only one message of each order key is delivered or awaiting a retry at a
///   time.
/// - A repeated publish with the same producer and sequence number stores nothing.
/// - One log entry does a bounded amount of work. A timer continues with the rest.
@NullMarked
package io.althing.feature.messaging;

import org.jspecify.annotations.NullMarked;
