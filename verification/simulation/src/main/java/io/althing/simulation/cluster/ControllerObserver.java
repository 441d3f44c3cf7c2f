package io.althing.simulation.cluster;

import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerSpec;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/// Observes the controllers of one member: when each began its current pass, and whether one throws. A
/// pass begins with a call of [Controller#waitMillis].
final class ControllerObserver {
    private final SimScheduler scheduler;
    private final Map<String, Long> beganNanos = new TreeMap<>();

    ControllerObserver(SimScheduler scheduler) {
        this.scheduler = scheduler;
    }

    long beganNanos(String controller) {
        return Objects.requireNonNull(beganNanos.get(controller), controller);
    }

    ControllerSpec observe(ControllerSpec spec) {
        return new ControllerSpec(spec.name(), spec.placement(), context -> {
            Controller controller = spec.create().apply(context);
            return new Controller() {
                @Override
                public long waitMillis(long nowMillis) {
                    beganNanos.put(spec.name(), scheduler.nowNanos());
                    return controller.waitMillis(nowMillis);
                }

                @Override
                public CompletionStage<Long> reconcile(long nowMillis) {
                    return controller.reconcile(nowMillis);
                }

                @Override
                public void close() {
                    controller.close();
                }
            };
        });
    }

    /// Fails the run because a controller has thrown. The error is thrown in a separate event,
    /// because a future would swallow it here.
    void failRun(String controller, Throwable defect) {
        scheduler.after(0, () -> {
            throw new AssertionError("controller " + controller + " failed: " + defect, defect);
        });
    }
}
