package io.althing.node.runtime;

import io.althing.node.environment.Environment;
import io.althing.node.metrics.ApplyHealth;
import io.althing.node.metrics.LogThrottle;
import io.althing.store.module.ApplySupervisor;
import java.util.Arrays;
import java.util.stream.Collectors;

/// Knows which command the apply thread is at, and reports its failures.
final class ApplyMonitor implements ApplySupervisor {
    private static final System.Logger LOG = System.getLogger(ApplyMonitor.class.getName());
    private static final int FRAMES_MAX = 12;

    private final Environment environment;
    private final ApplyHealth health;
    private final LogThrottle throttle = new LogThrottle();
    private long index;
    private int position;

    ApplyMonitor(Environment environment) {
        this.environment = environment;
        this.health = environment.metrics().applyHealth;
    }

    void entryBegins(long entryIndex) {
        index = entryIndex;
    }

    @Override
    public void commandBegins(int commandPosition) {
        position = commandPosition;
    }

    @Override
    public void failed(String step, RuntimeException failure) {
        health.lastFailureIndex = index;
        health.failures.incrementAndGet();
        String trace = traceOf(failure);
        int leftOut = throttle.admit(step + trace, environment.monotonicClock().nanoTime());
        if (leftOut >= 0) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "event=apply_failed index=" + index + " position=" + position + " step=\"" + step + "\" left_out="
                            + leftOut + " exception=\"" + trace + "\" note=\"a defect in Althing or a plug-in; the"
                            + " changes of this step were taken back, and the member goes on; report this line\"");
        }
        environment.fatalErrorHandler().contained(step + " failed at index " + index, failure);
    }

    /// Leaves out the messages of exceptions, which may quote keys, values or passwords.
    private static String traceOf(Throwable failure) {
        String own = Arrays.stream(failure.getStackTrace())
                .limit(FRAMES_MAX)
                .map(frame -> " at " + frame)
                .collect(Collectors.joining("", failure.getClass().getName(), ""));
        return failure.getCause() == null ? own : own + " caused by " + traceOf(failure.getCause());
    }
}
