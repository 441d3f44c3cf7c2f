package io.althing.simulation.cluster;

import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerSpec;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/// Records when each controller of one member began its current pass. A pass begins with a call of
/// [Controller#waitMillis].
final class PassTimes {
    private final SimScheduler scheduler;
    private final Map<String, Long> beganNanos = new TreeMap<>();

    PassTimes(SimScheduler scheduler) {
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
}
