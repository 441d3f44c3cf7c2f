package io.althing.platform.controller;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Keeps the work for one *owner*, usually a team, from occupying a controller's thread. An owner
/// may use the thread without a break for two seconds, and a quarter of the time in the long run.
/// Beyond that, the owner is paused for three seconds. See [ControllerContext#ownerOf]. Use this
/// class only on the controller's scheduler.
///
/// The controller decides which work it does not start during a pause. It must not delay work that
/// has begun, because that work counts against the limit of concurrent work that all owners share.
public final class OwnerThrottle {
    private static final System.Logger LOG = System.getLogger(OwnerThrottle.class.getName());

    /// A task adds this multiple of its duration to its owner's debt, which the time between its tasks pays off.
    private static final int DEBT_FACTOR = 3;

    private static final long DEBT_NANOS_MAX = Duration.ofSeconds(6).toNanos();
    public static final long PAUSE_MILLIS = 3_000;

    private final ControllerContext context;

    /// For each owner with a debt, the time at which it is paid off.
    private final Map<String, Long> paidNanos = new HashMap<>();

    private final Set<String> paused = new HashSet<>();

    OwnerThrottle(ControllerContext context) {
        this.context = context;
    }

    /// Returns whether new work of an owner must wait. The end of the pause wakes the controller.
    public boolean isPaused(String owner) {
        return paused.contains(owner);
    }

    /// Charges the time since `beganNanos` to an owner.
    public void charge(String owner, long beganNanos) {
        long nowNanos = context.nanoTime();
        long earlierNanos = Math.max(0, paidNanos.getOrDefault(owner, beganNanos) - beganNanos);
        long debtNanos = earlierNanos + DEBT_FACTOR * (nowNanos - beganNanos);
        paidNanos.values().removeIf(nanos -> nanos - nowNanos <= 0);
        paidNanos.put(owner, nowNanos + debtNanos);
        if (debtNanos >= DEBT_NANOS_MAX && paused.add(owner)) {
            LOG.log(System.Logger.Level.INFO, "event=controller_throttled team=\"{0}\"", owner);
            context.schedule(PAUSE_MILLIS, () -> resume(owner));
        }
    }

    /// Forgives any larger debt, so that neither a frozen machine nor work during the pause can starve an owner.
    private void resume(String owner) {
        paidNanos.put(owner, context.nanoTime() + DEBT_NANOS_MAX / 2);
        paused.remove(owner);
        context.wake();
    }
}
