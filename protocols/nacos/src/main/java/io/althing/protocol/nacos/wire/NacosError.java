package io.althing.protocol.nacos.wire;

import com.alibaba.nacos.api.exception.NacosException;
import io.althing.api.mapping.StageFailures;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import java.util.concurrent.CancellationException;

/// An error in the form that Nacos' clients expect: a numeric code, similar to an HTTP status, and
/// a message.
public record NacosError(int code, String text) {
    private static final System.Logger LOG = System.getLogger(NacosError.class.getName());

    /// Translates the failure of a handler or of its future. An unexpected failure is logged, and
    /// the client gets only a generic message.
    public static NacosError of(Throwable error) {
        Throwable cause = StageFailures.cause(error);
        return switch (cause) {
            case RequestException refusal
            when refusal.kind() != ErrorKind.INTERNAL ->
                new NacosError(code(refusal.kind()), RequestErrors.plainText(refusal));
            case IllegalArgumentException invalid ->
                new NacosError(NacosException.INVALID_PARAM, String.valueOf(invalid.getMessage()));
            case CancellationException _ -> new NacosError(NacosException.INVALID_PARAM, "the client has disconnected");
            default -> {
                LOG.log(System.Logger.Level.ERROR, "event=nacos_request_failed", cause);
                yield new NacosError(
                        NacosException.SERVER_ERROR, "internal error; the log of the member has the reason");
            }
        };
    }

    private static int code(ErrorKind code) {
        return switch (code) {
            case UNAUTHENTICATED, PERMISSION_DENIED -> NacosException.NO_RIGHT;
            case INVALID_ARGUMENT, OUT_OF_RANGE -> NacosException.INVALID_PARAM;
            case NOT_FOUND -> NacosException.NOT_FOUND;
            case FAILED_PRECONDITION, ALREADY_EXISTS, ABORTED -> NacosException.CONFLICT;
            case RESOURCE_EXHAUSTED -> NacosException.OVER_THRESHOLD;
            case UNIMPLEMENTED -> NacosException.SERVER_NOT_IMPLEMENTED;
            default -> NacosException.SERVER_ERROR;
        };
    }
}
