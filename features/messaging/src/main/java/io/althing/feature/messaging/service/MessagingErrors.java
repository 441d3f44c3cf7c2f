package io.althing.feature.messaging.service;

import io.althing.feature.messaging.state.MessagingResponse;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.platform.grpc.GrpcErrors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/// Errors of messaging: a status, a text with the next step, and a reason for programs, which
/// [GrpcErrors#reason] returns: the name of a [MessagingResponse.Reason].
public final class MessagingErrors {
    private MessagingErrors() {}

    static StatusRuntimeException clusterFull(long usedBytes, long quotaBytes, int percent) {
        return GrpcErrors.withReason(
                Status.RESOURCE_EXHAUSTED.withDescription("the cluster accepts messages up to " + percent
                        + " % of its quota of " + quotaBytes + " bytes, and keeps " + usedBytes
                        + ": free space with ctl topic retention, or raise --quota-backend-bytes"),
                MessagingResponse.Reason.TOPIC_FULL.name());
    }

    public static StatusRuntimeException of(MessagingResponse.Reason reason, String name) {
        Status status = switch (reason) {
            case NO_SUCH_TOPIC ->
                Status.NOT_FOUND.withDescription("there is no topic " + name
                        + (ConsumerGroup.isDeadLetters(name)
                                ? ": the cluster creates it with the first dead letter of the group"
                                : ": create it, for example with ctl topic create " + name));
            case NO_SUCH_GROUP ->
                Status.NOT_FOUND.withDescription("there is no consumer group " + name
                        + ": start a consumer, or create it with ctl group create " + name);
            case EXISTS ->
                Status.ALREADY_EXISTS.withDescription(name + " exists with other settings: ctl topic list and"
                        + " ctl group list show them; use these, or another name");
            case BEING_DELETED ->
                Status.FAILED_PRECONDITION.withDescription(
                        "the topic " + name + " was deleted, and its messages still are being deleted: try again soon");
            case WRONG_TYPE ->
                Status.FAILED_PRECONDITION.withDescription(
                        "the topic " + name + " does not accept messages of this type: see ctl topic list."
                                + " A fifo topic needs an order key, and a delay topic a time");
            case NO_SUCH_TRANSACTION ->
                Status.NOT_FOUND.withDescription(
                        "the transaction " + name + " has no prepared message, or was decided long ago");
            case DECIDED -> Status.FAILED_PRECONDITION.withDescription(name + " was decided otherwise before");
            case NOT_SCHEDULED ->
                Status.NOT_FOUND.withDescription("the message was delivered or cancelled before: " + name);
            case HANDLE_EXPIRED ->
                Status.FAILED_PRECONDITION.withDescription(
                        "the message is not delivered to this consumer any more: its time was up, or it was"
                                + " acknowledged");
            case NO_SUCH_LEASE -> Status.NOT_FOUND.withDescription("the lease of the consumer has ended");
            case BAD_FILTER -> Status.INVALID_ARGUMENT.withDescription("the filter cannot be used: " + name);
            case OTHER_FILTER ->
                Status.FAILED_PRECONDITION.withDescription("the consumer group " + name
                        + ", and its consumers would lose what this filter leaves out: use the same filter or another"
                        + " group, or stop them and wait for 30 s after their last delivery has ended");
            case NO_SUCH_QUEUE -> Status.INVALID_ARGUMENT.withDescription("the topic " + name + " has no such queue");
            case TOPIC_FULL ->
                Status.RESOURCE_EXHAUSTED.withDescription("the topic is full: " + name
                        + "; wait until its retention deletes old messages, or raise its quota with ctl topic quota");
        };
        return GrpcErrors.withReason(status, reason.name());
    }
}
