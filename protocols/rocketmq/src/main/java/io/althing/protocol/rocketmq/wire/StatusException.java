package io.althing.protocol.rocketmq.wire;

import apache.rocketmq.v2.Code;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/// A request that is refused with one of RocketMQ's codes. As an error of gRPC, it passes through a
/// read of the state, which logs other exceptions as defects.
public final class StatusException extends StatusRuntimeException {
    private static final long serialVersionUID = 1;

    private final Code code;

    public StatusException(Code code, String message) {
        super(Status.FAILED_PRECONDITION.withDescription(message));
        this.code = code;
    }

    @Override
    public String getMessage() {
        return String.valueOf(getStatus().getDescription());
    }

    public Code code() {
        return code;
    }

    /// Expected: no stack trace.
    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
