package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.MessagingOperation.Prepare;
import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.GroupMember;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.store.data.Limit;
import java.util.List;

/// What consumers do that read queues by offset and share them among themselves, as RocketMQ's classic
/// clients do. Their group begins to exist with the first of these.
public sealed interface OffsetOperation extends MessagingOperation {
    String group();

    /// Makes a consumer a member of its group until the lease ends.
    ///
    /// @param client the id of the consumer; at most 512 characters
    record JoinGroup(String group, String client, GroupMember member, long lease) implements OffsetOperation {
        @Override
        public void validate() {
            check(group, client);
        }
    }

    /// Removes a member, unless it has joined with another lease meanwhile.
    record LeaveGroup(String group, String client, long lease) implements OffsetOperation {}

    /// Stores where a group continues in a queue.
    record CommitOffset(String group, String topic, int queue, long offset) implements OffsetOperation {
        @Override
        public void validate() {
            ConsumerGroup.checkName(group);
            if (offset < 0) {
                throw new IllegalArgumentException("an offset cannot be negative: " + offset);
            }
        }
    }

    /// Gives queues to one consumer of a group for a minute, or takes them back. Those that another
    /// consumer has stay with it. Result: [MessagingResponse.Locked].
    record LockQueues(String group, String client, List<MessagingTables.QueueKey> queues, boolean isRelease)
            implements OffsetOperation {
        @Limit(of = "queues that one request locks")
        private static final int QUEUES_MAX = 2_000;

        public LockQueues {
            queues = List.copyOf(queues);
        }

        @Override
        public void validate() {
            check(group, client);
            if (queues.size() > QUEUES_MAX) {
                throw new IllegalArgumentException(
                        "a request locks at most " + QUEUES_MAX + " queues, not " + queues.size());
            }
        }
    }

    /// Puts a message that a consumer could not process into [ConsumerGroup#retries], or makes it a dead
    /// letter.
    ///
    /// @param topic that it was sent to
    /// @param retries the value of [Message#RETRIES] from now on
    /// @param delayMillis until it is in the topic of retries, at most a year; negative for a dead letter
    record SendBack(String group, String topic, Message message, int retries, long delayMillis)
            implements OffsetOperation {
        @Override
        public void validate() {
            ConsumerGroup.checkName(group);
            MessagingNames.check("topic", topic);
        }
    }

    private static void check(String group, String client) {
        ConsumerGroup.checkName(group);
        MessagingNames.checkText("id of a client", client, Prepare.SENDER_LENGTH_MAX);
    }
}
