package io.althing.platform.controller;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;

/// Limits the tasks of each owner to a quarter of a controller's thread, after a burst of two
/// seconds. Owners take turns, one task at a time. Use it only on the controller's scheduler.
final class OwnerThrottle {
    private static final System.Logger LOG = System.getLogger(OwnerThrottle.class.getName());

    /// A task adds this multiple of its duration to its owner's debt, which the time between its tasks pays off.
    private static final int DEBT_FACTOR = 3;

    /// Above this debt, an owner pauses until only half of it is left.
    private static final long DEBT_MILLIS_MAX = 6_000;

    /// A frozen machine makes a task look very long, which must not stop its owner for minutes.
    private static final long CHARGED_NANOS_MAX = Duration.ofSeconds(2).toNanos();

    private final ControllerContext context;
    private final Map<String, Account> accounts = new HashMap<>();

    OwnerThrottle(ControllerContext context) {
        this.context = context;
    }

    void add(String owner, Runnable task) {
        Account account = accounts.computeIfAbsent(owner, Account::new);
        account.tasks.add(task);
        if (account.tasks.size() == 1) {
            context.execute(account::runNext);
        }
    }

    private final class Account {
        private final String owner;
        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private long paidNanos = context.nanoTime();
        private boolean hasPaused;

        Account(String owner) {
            this.owner = owner;
            context.schedule(DEBT_MILLIS_MAX, this::removeWhenIdle);
        }

        private void removeWhenIdle() {
            if (tasks.isEmpty() && paidNanos - context.nanoTime() <= 0) {
                accounts.remove(owner);
            } else {
                context.schedule(DEBT_MILLIS_MAX, this::removeWhenIdle);
            }
        }

        private void runNext() {
            long nowNanos = context.nanoTime();
            Duration debt = Duration.ofNanos(Math.max(0, paidNanos - nowNanos));
            if (debt.toMillis() > DEBT_MILLIS_MAX) {
                if (!hasPaused) {
                    LOG.log(System.Logger.Level.INFO, "event=controller_throttled owner={0}", owner);
                }
                hasPaused = true;
                context.schedule(debt.toMillis() - DEBT_MILLIS_MAX / 2, this::runNext);
                return;
            }
            try {
                tasks.element().run();
            } finally {
                long endNanos = context.nanoTime();
                paidNanos = endNanos + debt.toNanos() + DEBT_FACTOR * Math.min(endNanos - nowNanos, CHARGED_NANOS_MAX);
                tasks.remove();
                if (!tasks.isEmpty()) {
                    context.execute(this::runNext);
                }
            }
        }
    }
}
