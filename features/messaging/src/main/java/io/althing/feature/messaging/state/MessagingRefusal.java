package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.platform.state.Refusal;
import io.althing.platform.state.RefusalException;

/// Why a request is refused. Clients see the names.
public enum MessagingRefusal implements Refusal.Reason {
    NO_SUCH_TOPIC(Refusal.Kind.NOT_FOUND),
    NO_SUCH_GROUP(Refusal.Kind.NOT_FOUND),
    /// There is another one of this name, or with another number of queues.
    EXISTS(Refusal.Kind.ALREADY_EXISTS),
    /// The topic was deleted, and its messages still are being deleted.
    BEING_DELETED(Refusal.Kind.FAILED_PRECONDITION),
    /// The topic does not accept such messages.
    WRONG_TYPE(Refusal.Kind.FAILED_PRECONDITION),
    /// The transaction has no prepared message, or it was decided long ago.
    NO_SUCH_TRANSACTION(Refusal.Kind.NOT_FOUND),
    /// The transaction was decided otherwise, or another member asks its sender.
    DECIDED(Refusal.Kind.FAILED_PRECONDITION),
    /// The message was delivered, or cancelled.
    NOT_SCHEDULED(Refusal.Kind.NOT_FOUND),
    /// The message was delivered again, or acknowledged.
    HANDLE_EXPIRED(Refusal.Kind.FAILED_PRECONDITION),
    /// The lease of the consumer has ended.
    NO_SUCH_LEASE(Refusal.Kind.NOT_FOUND),
    BAD_FILTER(Refusal.Kind.INVALID_ARGUMENT),
    NO_SUCH_QUEUE(Refusal.Kind.INVALID_ARGUMENT),
    /// The quota of the topic or of the cluster does not allow more messages.
    TOPIC_FULL(Refusal.Kind.RESOURCE_EXHAUSTED),
    /// Other consumers of the group want messages that the filter leaves out.
    OTHER_FILTER(Refusal.Kind.FAILED_PRECONDITION);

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

    static RefusalException exists(String name) {
        return EXISTS.because(name + " exists with other settings: ctl topic list and"
                + " ctl group list show them; use these, or another name");
    }
}
