package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.entry.Delays;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.FailureReport;
import io.althing.feature.messaging.state.model.Handle;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.platform.encoding.Since;
import io.althing.platform.encoding.Validated;
import io.althing.store.data.Limit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One operation of a [MessagingRequest], which changes topics, messages or groups.
public sealed interface MessagingOperation extends Validated
        permits MessagingOperation.OfSubscription,
                MessagingOperation.SaveTopic,
                MessagingOperation.DeleteTopic,
                MessagingOperation.SaveGroup,
                MessagingOperation.DeleteGroup,
                MessagingOperation.Publish,
                MessagingOperation.Prepare,
                MessagingOperation.EndPrepared,
                MessagingOperation.TakeCheck,
                MessagingOperation.CancelScheduled,
                MessagingOperation.RunDue,
                OffsetOperation,
                MessagingOperation.UseGroup,
                MessagingOperation.DiscardDeadLetters,
                MessagingOperation.RemoveIdleGroups {
    @Limit(of = "selected dead letters in one request", per = Limit.Per.REQUEST)
    int SELECTED_MAX = 100;

    @Override
    default void validate() {}

    /// An operation on a subscription, which is the progress of one group in one topic.
    sealed interface OfSubscription extends MessagingOperation {
        String topic();

        String group();
    }

    /// An operation that ends the delivery of the messages that its handles name. Result:
    /// [MessagingResponse.Acknowledged].
    sealed interface Settling extends OfSubscription {
        List<Handle> handles();

        @Override
        default void validate() {
            if (handles().size() > Take.MESSAGES_MAX) {
                throw new IllegalArgumentException("a request names at most " + Take.MESSAGES_MAX
                        + " received messages, not " + handles().size());
            }
        }
    }

    /// Creates or updates a topic. Queues can be added to an existing topic, but not removed.
    ///
    /// @param isNew if true, the operation is refused when the topic exists with other settings
    record SaveTopic(Topic topic, boolean isNew) implements MessagingOperation {}

    /// Deletes a topic, with its messages and the progress of all groups in it.
    record DeleteTopic(String topic) implements MessagingOperation {}

    /// Creates or updates a consumer group. A group is also created, with default settings, when a
    /// consumer first names it.
    record SaveGroup(ConsumerGroup group, boolean isNew) implements MessagingOperation {}

    /// Deletes a consumer group. Its dead letters are kept.
    record DeleteGroup(String group) implements MessagingOperation {}

    /// Sends messages to a topic. Result: [MessagingResponse.Published].
    ///
    /// @param messages the messages; at least one
    /// @param producer the producer's name, which together with `sequence` identifies the request,
    ///     so that a repeated request has no effect. Empty to turn this deduplication off
    /// @param sequence a number that the producer uses only once. It should grow with later requests
    /// @param deliverAtMillis the delivery time in milliseconds since 1970, at most a year ahead. 0
    ///     or a past time means immediately
    /// @param account the account that is charged for the stored bytes if a member sends the
    ///     messages on behalf of a user; 0 to charge the caller
    /// @param queue the queue that receives the messages, or null to let the cluster choose. If a
    ///     queue is chosen in an ordered topic, messages that are sent immediately without an order
    ///     key get one that is derived from the queue
    /// @param delayMillis the time until the delivery, at most a year. If it is not 0, it replaces
    ///     `deliverAtMillis`, and no jump of the clocks shortens it
    record Publish(
            String topic,
            List<Message> messages,
            String producer,
            long sequence,
            long deliverAtMillis,
            long account,
            @Nullable Integer queue,
            @Since(2) long delayMillis)
            implements MessagingOperation {
        /// The longest delay of a message, which is one year.
        @Limit(of = "delay of a message", per = Limit.Per.REQUEST, unit = Limit.Unit.MILLISECONDS)
        public static final long DELAY_MILLIS_MAX = Delays.RETRY_MAX;

        @Limit(of = "messages in one request", per = Limit.Per.REQUEST)
        public static final int MESSAGES_MAX = 1_000;

        public Publish {
            messages = List.copyOf(messages);
        }

        /// Creates an operation for which the cluster chooses the queues.
        public Publish(
                String topic,
                List<Message> messages,
                String producer,
                long sequence,
                long deliverAtMillis,
                long account) {
            this(topic, messages, producer, sequence, deliverAtMillis, account, null, 0);
        }

        /// Creates an operation whose messages are charged to the caller, and for which the cluster
        /// chooses the queues.
        public Publish(String topic, List<Message> messages, String producer, long sequence, long deliverAtMillis) {
            this(topic, messages, producer, sequence, deliverAtMillis, 0);
        }

        public Publish inQueue(@Nullable Integer chosen) {
            return new Publish(topic, messages, producer, sequence, deliverAtMillis, account, chosen, delayMillis);
        }

        /// Returns this operation with a delay instead of a delivery time. It needs feature level
        /// 2.
        public Publish after(long millis) {
            return new Publish(topic, messages, producer, sequence, 0, account, queue, millis);
        }

        @Override
        public void validate() {
            if (messages.isEmpty() || messages.size() > MESSAGES_MAX) {
                throw new IllegalArgumentException(
                        "a request sends 1 to " + MESSAGES_MAX + " messages, not " + messages.size());
            }
            MessagingNames.checkText("name of a producer", producer, MessagingNames.PRODUCER_LENGTH_MAX);
            if (sequence < 0 || deliverAtMillis < 0) {
                throw new IllegalArgumentException("neither the sequence nor the time of a message can be negative");
            }
            if (delayMillis < 0 || delayMillis > DELAY_MILLIS_MAX) {
                throw new IllegalArgumentException("a message can be sent at most a year before its delivery");
            }
        }
    }

    /// Stores a transactional message, which is delivered only after [EndPrepared] commits it.
    /// Repeating the operation has no effect.
    ///
    /// @param id the unique id of the transaction; 1 to 128 characters
    /// @param checkAfterMillis how long to wait for a decision before the sender is asked; at most
    ///     a day
    /// @param sender the id of the client to ask; at most 512 characters, or empty if the client
    ///     has no id
    /// @param queue the queue that receives the message after its commit; null lets the cluster
    ///     choose
    record Prepare(
            String id,
            String topic,
            Message message,
            long checkAfterMillis,
            String sender,
            @Nullable Integer queue) implements MessagingOperation {
        static final int SENDER_LENGTH_MAX = 512;

        /// Creates an operation for which the cluster chooses the queue.
        public Prepare(String id, String topic, Message message, long checkAfterMillis, String sender) {
            this(id, topic, message, checkAfterMillis, sender, null);
        }

        /// Creates an operation without a sender id, so that any producer of the topic may be
        /// asked.
        public Prepare(String id, String topic, Message message, long checkAfterMillis) {
            this(id, topic, message, checkAfterMillis, "");
        }

        @Override
        public void validate() {
            MessagingNames.checkText("id of a client", sender, SENDER_LENGTH_MAX);
            MessagingNames.checkText("id of a transaction", id, Message.TEXT_LENGTH_MAX);
            if (id.isEmpty() || checkAfterMillis < 1) {
                throw new IllegalArgumentException(
                        "a prepared message needs the id of a transaction, and a positive time until its check");
            }
        }
    }

    /// Commits or rolls back a prepared message. Refused with [MessagingRefusal#DECIDED] if the
    /// opposite was already decided.
    record EndPrepared(String id, boolean isCommit) implements MessagingOperation {}

    /// Claims for one member the task of asking a sender about a prepared message. Refused with
    /// [MessagingRefusal#DECIDED] if another member has claimed this check, or the message is
    /// already decided.
    ///
    /// @param checks the value of [io.althing.feature.messaging.state.model.PreparedMessage#checks]
    ///     that the member has read
    record TakeCheck(String id, int checks) implements MessagingOperation {}

    /// Deletes a delayed message before it is delivered.
    ///
    /// @param dueMillis the delivery time of the message
    /// @param scheduled the number of the message, from [MessagingResponse.Published]
    record CancelScheduled(long dueMillis, long scheduled) implements MessagingOperation {}

    /// Takes messages for a consumer. Result: [MessagingResponse.Taken].
    ///
    /// @param filter a [io.althing.feature.messaging.state.filter.MessageFilter]. It applies to the
    ///     whole group, and is refused if it rejects messages that other active consumers want
    /// @param messagesMax the maximum number of messages; 1 to 1,000
    /// @param bytesMax the maximum size of all messages together, capped at 4 MiB. A single message
    ///     is delivered even if it is larger
    /// @param expiresAfterMillis the time after which unacknowledged messages are redelivered; at
    ///     most a day
    /// @param isWaiting whether the request waits for the next messages if there are none now. The
    ///     response then has the id of the future delivery. Waiting requires a lease
    /// @param lease the lease whose end cancels the wait; 0 for none
    /// @param endsWithLease whether the delivered messages are redelivered at once when the lease
    ///     ends
    /// @param id the id of the delivery, or 0 to let the cluster choose. A sender that chooses the
    ///     id can cancel the request with [StopWaiting] even if its outcome is unknown. Waiting
    ///     requests are served in the order of their ids
    /// @param moreDeliveries how many deliveries may follow the first one, which saves a log entry
    ///     for each of them. They have the ids after `id`, and share `messagesMax` and `bytesMax`.
    ///     The request continues only while no other consumer of the group waits
    /// @param isNative whether the rules of the native API apply, rather than those of RocketMQ.
    ///     Only a message that was delivered alone then loses an attempt if it is not settled (see
    ///     [io.althing.feature.messaging.state.entry.Isolation]), and the request does not create a
    ///     group that was deleted while in use
    /// @param groupRevision the revision that created the group which the consumer has joined. The
    ///     request is refused if that group was deleted. 0 for a new consumer
    record Take(
            String topic,
            String group,
            String filter,
            int messagesMax,
            int bytesMax,
            long expiresAfterMillis,
            boolean isWaiting,
            long lease,
            boolean endsWithLease,
            long id,
            int moreDeliveries,
            @Since(3) boolean isNative,
            @Since(3) long groupRevision)
            implements OfSubscription {
        public static final int MESSAGES_MAX = 1_000;
        public static final int MORE_DELIVERIES_MAX = 31;

        /// Creates an operation that gets at most one delivery, whose id the cluster chooses.
        public Take(
                String topic,
                String group,
                String filter,
                int messagesMax,
                int bytesMax,
                long expiresAfterMillis,
                boolean isWaiting,
                long lease,
                boolean endsWithLease) {
            this(
                    topic,
                    group,
                    filter,
                    messagesMax,
                    bytesMax,
                    expiresAfterMillis,
                    isWaiting,
                    lease,
                    endsWithLease,
                    0,
                    0,
                    false,
                    0);
        }

        /// Returns a copy of this request with the given delivery id.
        public Take withId(long value) {
            return withIds(value, moreDeliveries);
        }

        /// Returns a copy of this request whose deliveries have the ids from `first` to
        /// `first + more`.
        public Take withIds(long first, int more) {
            return copy(isWaiting, lease, endsWithLease, first, more, isNative, groupRevision);
        }

        /// Returns a copy of this request with the rules of the native API. It needs feature level
        /// 3.
        ///
        /// @param joinedRevision see `groupRevision`
        public Take asNative(long joinedRevision) {
            return copy(isWaiting, lease, endsWithLease, id, moreDeliveries, true, joinedRevision);
        }

        /// Returns the operation that cancels this request.
        ///
        /// @param received see [StopWaiting]
        public StopWaiting stop(int received) {
            return new StopWaiting(topic, group, id, moreDeliveries, received);
        }

        /// Returns a copy of this request that waits for messages until the given lease ends.
        public Take waiting(long value, boolean endsWithIt) {
            return copy(true, value, endsWithIt, id, moreDeliveries, isNative, groupRevision);
        }

        private Take copy(
                boolean waits, long leaseId, boolean ends, long first, int more, boolean asNative, long joined) {
            return new Take(
                    topic,
                    group,
                    filter,
                    messagesMax,
                    bytesMax,
                    expiresAfterMillis,
                    waits,
                    leaseId,
                    ends,
                    first,
                    more,
                    asNative,
                    joined);
        }

        @Override
        public void validate() {
            // Validate the name, because this request may create the group.
            ConsumerGroup.checkName(group);
            if (messagesMax < 1 || messagesMax > MESSAGES_MAX || bytesMax < 1 || expiresAfterMillis < 1) {
                throw new IllegalArgumentException("a consumer takes 1 to " + MESSAGES_MAX
                        + " messages, at least 1 byte, for at least 1 ms, not " + messagesMax + ", " + bytesMax + ", "
                        + expiresAfterMillis);
            }
            if (id < 0) {
                throw new IllegalArgumentException("the id of a delivery cannot be negative: " + id);
            }
            if (isWaiting && lease == 0) {
                throw new IllegalArgumentException("a request that waits needs a lease");
            }
            checkIds(id, moreDeliveries);
            if (moreDeliveries > 0 && (!isWaiting || id == 0)) {
                throw new IllegalArgumentException("a request for several deliveries must wait, and needs an id");
            }
        }

        private static void checkIds(long first, int more) {
            if (more < 0 || more > MORE_DELIVERIES_MAX || first > Long.MAX_VALUE - more) {
                throw new IllegalArgumentException("0 to " + MORE_DELIVERIES_MAX
                        + " deliveries may follow the first one, not " + more + " after the id " + first);
            }
        }
    }

    /// Cancels a waiting request. Messages that were assigned to it meanwhile are given back, as if
    /// they had never been delivered.
    ///
    /// @param id the id of the delivery, from [MessagingResponse.Taken]
    /// @param moreDeliveries the same as in the [Take]
    /// @param received how many of the request's first deliveries have reached the consumer. They
    ///     are not given back
    record StopWaiting(String topic, String group, long id, int moreDeliveries, int received)
            implements OfSubscription {
        /// Creates an operation that cancels a request for one delivery.
        public StopWaiting(String topic, String group, long id) {
            this(topic, group, id, 0, 0);
        }

        @Override
        public void validate() {
            Take.checkIds(id, moreDeliveries);
            if (received < 0 || received > moreDeliveries + 1) {
                throw new IllegalArgumentException("the request cannot have had " + received + " deliveries");
            }
        }
    }

    /// Cancels the requests of a consumer whose stream its member has ended, and gives back its
    /// messages. Without this operation, the end of the lease would count as a crash of the
    /// consumer.
    @Since(3)
    record Disconnect(String topic, String group, long lease) implements OfSubscription {}

    /// Acknowledges messages, so that the group does not get them again.
    record Acknowledge(String topic, String group, List<Handle> handles) implements Settling {
        public Acknowledge {
            handles = List.copyOf(handles);
        }
    }

    /// Acknowledges messages as part of a commit. Refused with [MessagingRefusal#HANDLE_EXPIRED]
    /// unless the consumer still has all of them, so that only one commit can process a message.
    @Since(2)
    record AcknowledgeAll(String topic, String group, List<Handle> handles) implements Settling {
        public AcknowledgeAll {
            handles = List.copyOf(handles);
        }
    }

    /// Reports that processing messages has failed. They are retried later, or become dead letters
    /// after the last attempt.
    ///
    /// @param delayMillis the delay until the retry, at most a year; negative to use the group's
    ///     delay for this attempt
    record Reject(
            String topic,
            String group,
            List<Handle> handles,
            long delayMillis,
            @Since(2) List<FailureReport> reports) implements Settling {
        /// The value of `delayMillis` that selects the group's own retry delay.
        public static final long DELAY_OF_GROUP = -1;

        public Reject {
            handles = List.copyOf(handles);
        }

        public Reject(String topic, String group, List<Handle> handles, long delayMillis) {
            this(topic, group, handles, delayMillis, List.of());
        }
    }

    /// Gives back messages whose handlers have not begun, or whose steps had conflicts. They are
    /// redelivered, and this delivery does not count as an attempt.
    ///
    /// @param delayMillis the delay until the redelivery, at most a year; 0 or less for none
    record GiveBack(
            String topic,
            String group,
            List<Handle> handles,
            @Since(3) long delayMillis) implements Settling {
        public GiveBack {
            handles = List.copyOf(handles);
        }

        public GiveBack(String topic, String group, List<Handle> handles) {
            this(topic, group, handles, 0);
        }
    }

    /// Sets a new expiry time for a delivered message, counted from now. The old handle becomes
    /// invalid. Result: [MessagingResponse.Extended].
    record Extend(String topic, String group, Handle handle, long expiresAfterMillis) implements OfSubscription {}

    /// Turns delivered messages into dead letters, without further attempts.
    record GiveUp(
            String topic,
            String group,
            List<Handle> handles,
            @Since(2) List<FailureReport> reports) implements Settling {
        public GiveUp {
            handles = List.copyOf(handles);
        }
    }

    /// Moves a group to the first message that was stored at or after a time. The group's open
    /// deliveries and pending retries are discarded.
    ///
    /// @param toMillis the time in milliseconds since 1970; 0 for the oldest message, or
    ///     [Long#MAX_VALUE] to receive only future messages
    record SeekTime(String topic, String group, long toMillis) implements OfSubscription {}

    /// Moves a group to an offset in one queue. From feature level 3 on, the open deliveries and
    /// retries of the messages that the group will read again are discarded. All others are kept.
    record SeekOffset(String topic, String group, int queue, long offset) implements OfSubscription {}

    /// Delivers a group's dead letters from one topic to the group again. A dead letter is deleted
    /// once it is acknowledged. From feature level 3 on, dead letters that are already on their way
    /// to the group are skipped. Result: [MessagingResponse.Replayed].
    ///
    /// @param topic the topic that the messages were originally sent to
    /// @param fromOffset the first offset to read in the group's dead-letter topic
    /// @param countMax the maximum number of dead letters to examine; 1 to 1,000
    record ReplayDeadLetters(String topic, String group, long fromOffset, int countMax) implements OfSubscription {
        @Override
        public void validate() {
            if (countMax < 1 || countMax > Take.MESSAGES_MAX) {
                throw new IllegalArgumentException(
                        "a request replays 1 to " + Take.MESSAGES_MAX + " dead letters, not " + countMax);
            }
        }
    }

    /// Like [ReplayDeadLetters], for only dead letters with these offsets.
    @Since(2)
    record ReplaySelected(String topic, String group, List<Long> offsets) implements OfSubscription {
        @Override
        public void validate() {
            if (offsets.isEmpty() || offsets.size() > SELECTED_MAX) {
                throw new IllegalArgumentException("select 1 to " + SELECTED_MAX + " dead letters");
            }
        }
    }

    /// Deletes only dead letters with these offsets, or else the oldest [#SELECTED_MAX] before an offset.
    /// Result: [MessagingResponse.Discarded].
    @Since(2)
    record DiscardDeadLetters(String group, List<Long> offsets, long beforeOffset) implements MessagingOperation {
        @Override
        public void validate() {
            if (offsets.isEmpty() == (beforeOffset <= 0) || offsets.size() > SELECTED_MAX) {
                throw new IllegalArgumentException(
                        "select either 1 to " + SELECTED_MAX + " dead letters, or an offset before which to discard");
            }
        }
    }

    /// Runs a bounded amount of the work that is due, such as expiries and delayed messages. Only
    /// members may send it; see [MessagingReader#nextDueMillis].
    record RunDue() implements MessagingOperation {}

    /// Creates a group for a consumer, unless the group exists. Unlike a group from [SaveGroup], it
    /// is removed when it is idle.
    record UseGroup(ConsumerGroup group) implements MessagingOperation {}

    /// Removes a bounded number of the groups that consumers have created, and have not used for
    /// `idleMillis`. Only members may send it; see [MessagingReader#nextIdleCheckMillis].
    record RemoveIdleGroups(long idleMillis) implements MessagingOperation {
        /// The longest idle period, which is about 100 years.
        public static final long IDLE_MILLIS_MAX = 36_500 * 86_400_000L;

        @Override
        public void validate() {
            if (idleMillis < 1 || idleMillis > IDLE_MILLIS_MAX) {
                throw new IllegalArgumentException(
                        "groups can be idle for 1 ms to 100 years, not " + idleMillis + " ms");
            }
        }
    }
}
