package io.althing.protocol.rocketmq.remoting;

import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.store.data.Bytes;
import java.util.Map;
import java.util.concurrent.CompletionException;

/// The result codes in the responses of the classic protocol.
public enum RemotingResult {
    OK(0),
    ERROR(1),
    BUSY(2),
    UNSUPPORTED(3),
    BAD_MESSAGE(13),
    UNAVAILABLE(14),
    FORBIDDEN(16),
    NO_TOPIC(17),
    NOTHING_NEW(19),
    PULL_AGAIN(20),
    OFFSET_MOVED(21),
    NOT_FOUND(22),
    BAD_FILTER(23),
    NO_SUBSCRIPTION(24),
    NO_GROUP(26),
    NOT_ONLINE(206);

    /// An exception that aborts a request with a specific result code.
    private static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final RemotingResult result;

        Refused(RemotingResult result, String remark) {
            super(remark, null, false, false);
            this.result = result;
        }
    }

    public final int code;

    RemotingResult(int code) {
        this.code = code;
    }

    public RemotingReply reply(String remark) {
        return new RemotingReply(this, remark, Map.of(), Bytes.EMPTY);
    }

    /// Returns an exception that [#replyTo] turns into a reply with this result. Inside a read of
    /// the state, return a [#reply] instead of throwing this exception.
    public RuntimeException because(String remark) {
        return new Refused(this, remark);
    }

    public static RemotingReply replyTo(Throwable failure) {
        return switch (failure) {
            case CompletionException outer when outer.getCause() != null -> replyTo(outer.getCause());
            case Refused refused -> refused.result.reply(String.valueOf(refused.getMessage()));
            case IllegalArgumentException invalid -> ERROR.reply(String.valueOf(invalid.getMessage()));
            default -> {
                RequestException error = RequestErrors.of(failure);
                yield of(error).reply(RequestErrors.plainText(error));
            }
        };
    }

    private static RemotingResult of(RequestException error) {
        if (RequestErrors.hasReason(error, MessagingRefusal.NO_SUCH_TOPIC)) {
            return NO_TOPIC;
        }
        if (RequestErrors.hasReason(error, MessagingRefusal.NO_SUCH_GROUP)) {
            return NO_GROUP;
        }
        if (RequestErrors.hasReason(error, MessagingRefusal.WRONG_TYPE)) {
            return BAD_MESSAGE;
        }
        return switch (error.kind()) {
            case UNAUTHENTICATED, PERMISSION_DENIED -> FORBIDDEN;
            case RESOURCE_EXHAUSTED -> BUSY;
            case UNAVAILABLE -> UNAVAILABLE;
            default -> ERROR;
        };
    }
}
