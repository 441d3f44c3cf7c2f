package io.althing.chaos.lock;

import java.util.List;

/// Records that a client process was paused or killed.
///
/// @param sessions the known sessions of the process
/// @param fromNanos the time at which the process was paused or killed
/// @param untilNanos the end of the pause, or [Long#MAX_VALUE] for a kill
record ProcessFault(List<Long> sessions, long fromNanos, long untilNanos) {
    boolean isKill() {
        return untilNanos == Long.MAX_VALUE;
    }
}
