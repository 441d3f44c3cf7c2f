package io.althing.feature.messaging.state.model;

import io.althing.platform.state.Refusal;
import io.althing.platform.state.RefusalException;

/// The reasons for which a messaging request is refused. Clients see the names of these constants.
public enum MessagingRefusal implements Refusal.Reason {
    NO_SUCH_TOPIC(Refusal.Kind.NOT_FOUND),
    NO_SUCH_GROUP(Refusal.Kind.NOT_FOUND),
    /// A topic, group or transaction with this name exists and differs from the request, for
    /// example in its number of queues.
    EXISTS(Refusal.Kind.ALREADY_EXISTS),
    /// The topic was deleted, and its messages are still being removed.
    BEING_DELETED(Refusal.Kind.FAILED_PRECONDITION),
    /// The topic does not accept messages of this type.
    WRONG_TYPE(Refusal.Kind.FAILED_PRECONDITION),
    /// The transaction has no prepared message, or it was decided long ago.
    NO_SUCH_TRANSACTION(Refusal.Kind.NOT_FOUND),
    /// The transaction was already decided differently, or another member has claimed the check of
    /// its sender.
    DECIDED(Refusal.Kind.FAILED_PRECONDITION),
    /// The delayed message was already delivered or cancelled.
    NOT_SCHEDULED(Refusal.Kind.NOT_FOUND),
    /// The handle is no longer valid, because its delivery has expired or its message was
    /// acknowledged.
    HANDLE_EXPIRED(Refusal.Kind.FAILED_PRECONDITION),
    /// The lease of the consumer has ended.
    NO_SUCH_LEASE(Refusal.Kind.NOT_FOUND),
    BAD_FILTER(Refusal.Kind.INVALID_ARGUMENT),
    NO_SUCH_QUEUE(Refusal.Kind.INVALID_ARGUMENT),
    /// The quota of the topic or of the cluster does not allow more messages.
    TOPIC_FULL(Refusal.Kind.RESOURCE_EXHAUSTED),
    /// The filter rejects messages that other consumers of the group want.
    OTHER_FILTER(Refusal.Kind.FAILED_PRECONDITION),
    /// The producer has used the number of the request for a request with other content.
    NUMBER_USED(Refusal.Kind.ALREADY_EXISTS),
    /// The group of the consumer was deleted, and the consumer may not create it again.
    GROUP_DELETED(Refusal.Kind.NOT_FOUND);

    private final Refusal.Kind kind;

    MessagingRefusal(Refusal.Kind kind) {
        this.kind = kind;
    }

    @Override
    public Refusal.Kind kind() {
        return kind;
    }

    public static RefusalException noSuchTopic(String name) {
        return NO_SUCH_TOPIC.because("there is no topic " + name
                + (ConsumerGroup.isDeadLetters(name)
                        ? ": the cluster creates it with the first dead letter of the group"
                        : ": create it, for example with ctl topic create " + name));
    }

    public static RefusalException noSuchGroup(String name) {
        return NO_SUCH_GROUP.because("there is no consumer group " + name
                + ": start a consumer, or create it with ctl group create " + name);
    }

    public static RefusalException groupDeleted(String name) {
        return GROUP_DELETED.because("the consumer group " + name + " was deleted while it was in use: stop this"
                + " consumer. To consume again, run ctl group create " + name + ", choose the first message with"
                + " ctl group seek, and start a new consumer");
    }

    public static RefusalException numberUsed(String cause) {
        return NUMBER_USED.because(cause + ", so nothing was changed now: give each new request a new `sequence`");
    }

    public static RefusalException exists(String name) {
        return EXISTS.because(name + " exists with other settings: ctl topic list and"
                + " ctl group list show them; use these, or another name");
    }
}
