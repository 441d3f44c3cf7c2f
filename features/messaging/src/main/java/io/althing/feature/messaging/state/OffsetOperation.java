package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.MessagingOperation.Prepare;
import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.FailureReport;
import io.althing.feature.messaging.state.model.GroupMember;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.feature.messaging.state.model.Position;
import io.althing.platform.encoding.Since;
import io.althing.store.data.Limit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An operation of consumers that read by offset and divide the queues among themselves, as
/// RocketMQ's classic clients do. Joining, committing an offset or sending a message back creates
/// the group if it does not exist.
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

    /// Removes the membership that a consumer has under one lease. A membership under another lease
    /// is kept.
    record LeaveGroup(String group, String client, long lease) implements OffsetOperation {}

    /// Allows or forbids that consumers of a group broadcast, which means that each of them reads
    /// all queues. A new group allows it.
    record AllowBroadcasting(String group, boolean isAllowed) implements OffsetOperation {
        @Override
        public void validate() {
            ConsumerGroup.checkName(group);
        }
    }

    /// Stores the offset at which a group continues in a queue.
    record CommitOffset(String group, String topic, int queue, long offset) implements OffsetOperation {
        @Override
        public void validate() {
            ConsumerGroup.checkName(group);
            if (offset < 0) {
                throw new IllegalArgumentException("an offset cannot be negative: " + offset);
            }
        }
    }

    /// Locks queues for one consumer of a group for a minute, or releases them. Queues that another
    /// consumer has locked are left unchanged. Result: [MessagingResponse.Locked].
    record LockQueues(String group, String client, List<MessagingTables.QueueKey> queues, boolean isRelease)
            implements OffsetOperation {
        @Limit(of = "queues that one request locks", per = Limit.Per.REQUEST)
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

    /// Sends a message that a consumer could not process to the group's retry topic,
    /// [ConsumerGroup#retries], or turns it into a dead letter. From feature level 2 on, the result
    /// for a message without a delay is [MessagingResponse.Published].
    ///
    /// @param topic the topic that the message was originally sent to
    /// @param retries the new value of the property [Message#RETRIES]
    /// @param delayMillis the delay until the message enters the retry topic, at most a year;
    ///     negative to make it a dead letter
    /// @param origin the position of the message in `topic`; null if it is not known
    record SendBack(
            String group,
            String topic,
            Message message,
            int retries,
            long delayMillis,
            @Since(2) List<FailureReport> reports,
            @Since(2) @Nullable Position origin)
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
