package io.althing.protocol.rocketmq.wire;

import apache.rocketmq.v2.Code;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;

/// Refuses a request with one of RocketMQ's status codes. It extends [RequestException] so that it
/// can be thrown inside a read of the state, which logs all other exceptions as defects.
public final class StatusException extends RequestException {
    private static final long serialVersionUID = 1;

    private final Code code;

    public StatusException(Code code, String message) {
        super(ErrorKind.FAILED_PRECONDITION, message);
        this.code = code;
    }

    public Code code() {
        return code;
    }
}
