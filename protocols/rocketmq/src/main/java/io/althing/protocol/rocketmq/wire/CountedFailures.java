package io.althing.protocol.rocketmq.wire;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Status;
import io.althing.platform.activity.RequestActivity;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/// Converts the failures of requests into statuses, and counts the failures that are not the
/// client's fault. Thread-safe.
public final class CountedFailures {
    private static final Set<Code> SERVER_ERRORS =
            EnumSet.of(Code.HA_NOT_AVAILABLE, Code.INTERNAL_ERROR, Code.TOO_MANY_REQUESTS);

    private final LongAdder errors = new LongAdder();

    /// Also reports the failure to the views of who uses what.
    public Status statusOf(Throwable failure, RequestActivity activity) {
        Status status = Statuses.of(failure);
        if (SERVER_ERRORS.contains(status.getCode())) {
            errors.increment();
        }
        if (status.getCode() == Code.FORBIDDEN || status.getCode() == Code.UNAUTHORIZED) {
            activity.refuse(status.getCode().name());
        } else {
            activity.fail(status.getCode().name());
        }
        return status;
    }

    public long count() {
        return errors.sum();
    }
}
