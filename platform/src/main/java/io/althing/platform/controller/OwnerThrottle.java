package io.althing.platform.controller;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Limits the work for each owner to a quarter of a controller's thread, after a burst of two
/// seconds. An owner is a team, or a namespace without a team. Use it only on the controller's scheduler.
///
/// The controller starts no work for a paused owner. Work that has begun is never delayed, because it
/// holds slots that other owners need.
public final class OwnerThrottle {
    private static final System.Logger LOG = System.getLogger(OwnerThrottle.class.getName());

    /// A task adds this multiple of its duration to its owner's debt, which the time between its tasks pays off.
    private static final int DEBT_FACTOR = 3;

    private static final long PAUSE_MILLIS = 3_000;
    private static final long PAUSING_DEBT_NANOS = Duration.ofSeconds(6).toNanos();

    /// A frozen machine makes a task look very long, which must not stop its owner for minutes.
    private static final long DEBT_NANOS_MAX = Duration.ofSeconds(15).toNanos();

    private final ControllerContext context;

    /// For each owner with a debt, the time at which it is paid off.
    private final Map<String, Long> paidNanos = new HashMap<>();

    private final Set<String> paused = new HashSet<>();

    OwnerThrottle(ControllerContext context) {
        this.context = context;
    }

    /// Returns whether new work in a namespace must wait. The end of the pause wakes the controller.
    public boolean isPaused(String namespace) {
        return !paused.isEmpty() && paused.contains(ownerOf(namespace));
    }

    /// Charges the time since `beganNanos` to the owner of a namespace. Work outside of namespaces is
    /// never paused, because all owners depend on it.
    public void charge(String namespace, long beganNanos) {
        String owner = ownerOf(namespace);
        long nowNanos = context.nanoTime();
        long debtNanos = debtNanos(owner, beganNanos) + DEBT_FACTOR * (nowNanos - beganNanos);
        paidNanos.values().removeIf(nanos -> nanos - nowNanos <= 0);
        paidNanos.put(owner, nowNanos + Math.min(debtNanos, DEBT_NANOS_MAX));
        if (debtNanos > PAUSING_DEBT_NANOS && !namespace.isEmpty() && paused.add(owner)) {
            LOG.log(System.Logger.Level.INFO, "event=controller_throttled owner={0}", owner);
            resumeLater(owner);
        }
    }

    private void resumeLater(String owner) {
        context.schedule(PAUSE_MILLIS, () -> {
            if (debtNanos(owner, context.nanoTime()) > PAUSING_DEBT_NANOS) {
                resumeLater(owner);
            } else {
                paused.remove(owner);
                context.wake();
            }
        });
    }

    private long debtNanos(String owner, long atNanos) {
        return Math.max(0, paidNanos.getOrDefault(owner, atNanos) - atNanos);
    }

    private String ownerOf(String namespace) {
        String team = context.ownerOf(namespace);
        return team.isEmpty() ? namespace : team;
    }
}
