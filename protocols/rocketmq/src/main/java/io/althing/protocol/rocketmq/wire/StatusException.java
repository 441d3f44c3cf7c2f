package io.althing.protocol.rocketmq.wire;

import apache.rocketmq.v2.Code;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;

/// A request that is refused with one of RocketMQ's codes. As a [RequestException], it passes through a
/// read of the state, which logs other exceptions as defects.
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
