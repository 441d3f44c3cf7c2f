package io.althing.protocol.rocketmq.wire;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Status;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import java.util.Objects;
import java.util.concurrent.CompletionException;

/// Builds the status of a response, and maps failures to RocketMQ's codes. Clients read this status
/// from the response message, not from gRPC's status.
public final class Statuses {
    public static final Status OK =
            Status.newBuilder().setCode(Code.OK).setMessage("OK").build();

    private Statuses() {}

    public static Status of(Code code, String message) {
        return Status.newBuilder().setCode(code).setMessage(message).build();
    }

    public static Status of(Throwable failure) {
        return switch (failure) {
            case CompletionException outer when outer.getCause() != null -> of(outer.getCause());
            case StatusException refused -> of(refused.code(), message(refused));
            // A read of the state wraps unexpected exceptions, so unwrap the cause.
            case RequestException outer when outer.defect() != null -> of(outer.defect());
            case RequestException error -> of(code(error), RequestErrors.plainText(error));
            case IllegalArgumentException invalid -> of(Code.BAD_REQUEST, message(invalid));
            case ArithmeticException _ -> of(Code.BAD_REQUEST, "a time is out of range");
            default -> of(Code.INTERNAL_ERROR, failure.toString());
        };
    }

    private static String message(Throwable failure) {
        return Objects.requireNonNullElse(failure.getMessage(), "");
    }

    private static Code code(RequestException error) {
        String reason = error.reason();
        if (RequestErrors.isOutOfSpace(error)) {
            return Code.TOO_MANY_REQUESTS;
        }
        if (!reason.isEmpty() && error.kind() != ErrorKind.INTERNAL) {
            return code(MessagingRefusal.valueOf(reason));
        }
        return switch (error.kind()) {
            case UNAUTHENTICATED -> Code.UNAUTHORIZED;
            case PERMISSION_DENIED -> Code.FORBIDDEN;
            case INVALID_ARGUMENT -> Code.BAD_REQUEST;
            case RESOURCE_EXHAUSTED -> Code.TOO_MANY_REQUESTS;
            // Clients retry the request after this code.
            case UNAVAILABLE -> Code.HA_NOT_AVAILABLE;
            default -> Code.INTERNAL_ERROR;
        };
    }

    private static Code code(MessagingRefusal reason) {
        return switch (reason) {
            case NO_SUCH_TOPIC, BEING_DELETED -> Code.TOPIC_NOT_FOUND;
            case NO_SUCH_GROUP, GROUP_DELETED -> Code.CONSUMER_GROUP_NOT_FOUND;
            case WRONG_TYPE -> Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE;
            case NO_SUCH_TRANSACTION, DECIDED -> Code.INVALID_TRANSACTION_ID;
            case NOT_SCHEDULED -> Code.MESSAGE_NOT_FOUND;
            case HANDLE_EXPIRED -> Code.INVALID_RECEIPT_HANDLE;
            // The client soon gets a new lease, so let it retry.
            case NO_SUCH_LEASE -> Code.HA_NOT_AVAILABLE;
            case BAD_FILTER, OTHER_FILTER -> Code.ILLEGAL_FILTER_EXPRESSION;
            case TOPIC_FULL -> Code.TOO_MANY_REQUESTS;
            case EXISTS, NO_SUCH_QUEUE, NUMBER_USED -> Code.BAD_REQUEST;
        };
    }
}
