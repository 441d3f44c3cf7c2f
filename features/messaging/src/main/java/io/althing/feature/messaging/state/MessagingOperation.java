package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Handle;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.platform.encoding.Validated;
import io.althing.store.data.Limit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One change of topics, messages or groups.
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
                OffsetOperation {
    @Override
    default void validate() {}

    /// Operations on what one group has of one topic.
    sealed interface OfSubscription extends MessagingOperation {
        String topic();

        String group();
    }

    /// Operations that end the delivery of messages. Result: [MessagingResponse.Acknowledged].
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

    /// Creates a topic, or changes one. Its number of queues stays.
    ///
    /// @param isNew whether it is refused if the topic exists with other settings
    record SaveTopic(Topic topic, boolean isNew) implements MessagingOperation {}

    /// Deletes a topic with its messages, and what groups have of it.
    record DeleteTopic(String topic) implements MessagingOperation {}

    /// Creates a group, or changes one. Groups also begin to exist, with defaults, when a consumer
    /// names them.
    record SaveGroup(ConsumerGroup group, boolean isNew) implements MessagingOperation {}

    /// Deletes a group. Its dead letters stay.
    record DeleteGroup(String group) implements MessagingOperation {}

    /// Sends messages to a topic. Result: [MessagingResponse.Published].
    ///
    /// @param messages at least one
    /// @param producer with `sequence`, names the request: a repeated one has no effect. Empty for none
    /// @param sequence a number that the producer uses once; greater for later requests, and not more than
    ///     1,000 behind the greatest one
    /// @param deliverAtMillis since 1970; 0 or in the past for at once, and at most a year ahead
    /// @param account that of the user for whom a member sends the messages, and whose stored bytes they
    ///     are; 0 for the caller
    /// @param queue for messages that are sent at once; null to let the cluster choose. In a topic that needs
    ///     order keys, messages without one get that of the queue
    record Publish(
            String topic,
            List<Message> messages,
            String producer,
            long sequence,
            long deliverAtMillis,
            long account,
            @Nullable Integer queue)
            implements MessagingOperation {
        /// A year.
        @Limit(of = "delay of a message", unit = Limit.Unit.MILLISECONDS)
        public static final long DELAY_MILLIS_MAX = 31_536_000_000L;

        @Limit(of = "messages in one request")
        public static final int MESSAGES_MAX = 1_000;

        /// Fits the names of a transaction and a branch.
        @Limit(of = "name of a producer", unit = Limit.Unit.CHARACTERS)
        public static final int PRODUCER_LENGTH_MAX = 300;

        public Publish {
            messages = List.copyOf(messages);
        }

        /// Lets the cluster choose the queues.
        public Publish(
                String topic,
                List<Message> messages,
                String producer,
                long sequence,
                long deliverAtMillis,
                long account) {
            this(topic, messages, producer, sequence, deliverAtMillis, account, null);
        }

        /// Sends messages of the caller itself.
        public Publish(String topic, List<Message> messages, String producer, long sequence, long deliverAtMillis) {
            this(topic, messages, producer, sequence, deliverAtMillis, 0);
        }

        public Publish inQueue(@Nullable Integer chosen) {
            return new Publish(topic, messages, producer, sequence, deliverAtMillis, account, chosen);
        }

        @Override
        public void validate() {
            if (messages.isEmpty() || messages.size() > MESSAGES_MAX) {
                throw new IllegalArgumentException(
                        "a request sends 1 to " + MESSAGES_MAX + " messages, not " + messages.size());
            }
            MessagingNames.checkText("name of a producer", producer, PRODUCER_LENGTH_MAX);
            if (sequence < 0 || deliverAtMillis < 0) {
                throw new IllegalArgumentException("neither the sequence nor the time of a message can be negative");
            }
        }
    }

    /// Stores a message that is delivered once [EndPrepared] commits it. A repeated one has no effect.
    ///
    /// @param id of the transaction, unique; 1 to 128 characters
    /// @param checkAfterMillis after which time without decision the sender is asked; at most a day
    /// @param sender the id of the client to ask; at most 512 characters, empty if it has none
    /// @param queue the queue that receives the message after its commit; null lets the cluster choose
    record Prepare(
            String id,
            String topic,
            Message message,
            long checkAfterMillis,
            String sender,
            @Nullable Integer queue) implements MessagingOperation {
        static final int SENDER_LENGTH_MAX = 512;

        /// Lets the cluster choose the queue.
        public Prepare(String id, String topic, Message message, long checkAfterMillis, String sender) {
            this(id, topic, message, checkAfterMillis, sender, null);
        }

        /// Without the id of a sender.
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

    /// Decides. Refused with [MessagingRefusal#DECIDED] if the opposite was decided.
    record EndPrepared(String id, boolean isCommit) implements MessagingOperation {}

    /// A member takes the task to ask a sender. Refused with [MessagingRefusal#DECIDED] if
    /// another one has, or there is nothing to ask any more.
    ///
    /// @param checks [io.althing.feature.messaging.state.model.PreparedMessage#checks] as it was read
    record TakeCheck(String id, int checks) implements MessagingOperation {}

    /// Deletes a message that was to be delivered later.
    ///
    /// @param dueMillis and `scheduled`: from [MessagingResponse.Published]
    record CancelScheduled(long dueMillis, long scheduled) implements MessagingOperation {}

    /// Takes messages for a consumer. Result: [MessagingResponse.Taken].
    ///
    /// @param filter see [io.althing.feature.messaging.state.filter.MessageFilter]. It counts for
    ///     the whole group, and
    ///     is refused while it leaves out messages that other consumers want
    /// @param messagesMax 1 to 1,000
    /// @param bytesMax of all messages; at most 4 MiB count, and a single message can have more
    /// @param expiresAfterMillis messages without acknowledgement are delivered again then; at most a day
    /// @param isWaiting whether it gets the next messages if there are none now: the delivery has the id
    ///     that the response names. Needs a lease
    /// @param lease it waits until this one ends; 0 for none
    /// @param endsWithLease whether its messages are delivered again at once when the lease ends
    /// @param id of the delivery. So a sender that does not know the outcome can end it with [StopWaiting].
    ///     Consumers are served in this order; 0 to let the cluster choose one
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
            long id)
            implements OfSubscription {
        public static final int MESSAGES_MAX = 1_000;

        /// Without an id.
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
            this(topic, group, filter, messagesMax, bytesMax, expiresAfterMillis, isWaiting, lease, endsWithLease, 0);
        }

        /// Returns this request with an id.
        public Take withId(long value) {
            return new Take(
                    topic,
                    group,
                    filter,
                    messagesMax,
                    bytesMax,
                    expiresAfterMillis,
                    isWaiting,
                    lease,
                    endsWithLease,
                    value);
        }

        /// Returns this request as one that waits while a lease lasts.
        public Take waiting(long value, boolean endsWithIt) {
            return new Take(
                    topic, group, filter, messagesMax, bytesMax, expiresAfterMillis, true, value, endsWithIt, id);
        }

        @Override
        public void validate() {
            // It begins to exist with this request.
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
        }
    }

    /// Ends the wait of a request, and returns the messages that it was given meanwhile, as if they had
    /// not been delivered.
    ///
    /// @param id from [MessagingResponse.Taken]
    record StopWaiting(String topic, String group, long id) implements OfSubscription {}

    /// Acknowledges messages.
    record Acknowledge(String topic, String group, List<Handle> handles) implements Settling {
        public Acknowledge {
            handles = List.copyOf(handles);
        }
    }

    /// Gives messages back, to be delivered again.
    ///
    /// @param delayMillis until then, at most a year; negative for the delay of the group after so many
    ///     attempts
    record Reject(String topic, String group, List<Handle> handles, long delayMillis) implements Settling {
        /// As `delayMillis`: the delay of the group.
        public static final long DELAY_OF_GROUP = -1;

        public Reject {
            handles = List.copyOf(handles);
        }
    }

    /// Gives messages back that no handler has seen: they are delivered again at once, and that was no
    /// attempt.
    record GiveBack(String topic, String group, List<Handle> handles) implements Settling {
        public GiveBack {
            handles = List.copyOf(handles);
        }
    }

    /// Keeps a message for longer, or for less time, from now on. The old handle ends. Result:
    /// [MessagingResponse.Extended].
    record Extend(String topic, String group, Handle handle, long expiresAfterMillis) implements OfSubscription {}

    /// Makes messages dead letters.
    record GiveUp(String topic, String group, List<Handle> handles) implements Settling {
        public GiveUp {
            handles = List.copyOf(handles);
        }
    }

    /// Lets a group continue at the first message that is not older than this. What was delivered to it
    /// or has to be repeated is forgotten.
    ///
    /// @param toMillis since 1970; 0 for the oldest one, [Long#MAX_VALUE] for those to come
    record SeekTime(String topic, String group, long toMillis) implements OfSubscription {}

    /// Lets a group continue at an offset of a queue. What was delivered to it stays.
    record SeekOffset(String topic, String group, int queue, long offset) implements OfSubscription {}

    /// Delivers dead letters of a topic to the group again. They are deleted once acknowledged. Result:
    /// [MessagingResponse.Replayed].
    ///
    /// @param topic that they were sent to
    /// @param fromOffset in the topic of dead letters
    /// @param countMax 1 to 1,000
    record ReplayDeadLetters(String topic, String group, long fromOffset, int countMax) implements OfSubscription {
        @Override
        public void validate() {
            if (countMax < 1 || countMax > Take.MESSAGES_MAX) {
                throw new IllegalArgumentException(
                        "a request replays 1 to " + Take.MESSAGES_MAX + " dead letters, not " + countMax);
            }
        }
    }

    /// Does a bounded amount of what is due. Only for members; see [MessagingReader#nextDueMillis].
    record RunDue() implements MessagingOperation {}
}
