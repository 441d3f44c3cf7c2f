package io.althing.platform.read;

import io.althing.node.Member;
import io.althing.platform.concurrent.Background;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.command.CommandResult.Failure;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Notifies long-lived streams, waiting calls and sessions when users or permissions change, or
/// when the cluster retires as the primary, so that they can check their access again. The
/// notification comes within about one second. A [Subscription] does this check itself.
/// Thread-safe.
public final class Revocations {
    private static final System.Logger LOG = System.getLogger(Revocations.class.getName());

    private final Member member;
    private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
    /// The users and roles at the last check. Only the timer thread uses this field.
    private AuthState known;

    private boolean wasRetired;

    /// @param executor runs the callbacks, which must not block
    public Revocations(Member member, Executor executor, ScheduledExecutorService timers) {
        this.member = member;
        this.known = member.store().auth();
        Background.scheduleWithFixedDelay(timers, () -> check(executor), 1, 1, TimeUnit.SECONDS);
    }

    private void check(Executor executor) {
        AuthState current = member.store().auth();
        boolean isRetired = member.store().sites().isRetired();
        if (!current.equals(known) || isRetired != wasRetired) {
            wasRetired = isRetired;
            known = current;
            executor.execute(() -> listeners.forEach(Revocations::notifyListener));
        }
    }

    private static void notifyListener(Runnable listener) {
        try {
            listener.run();
        } catch (RuntimeException e) {
            LOG.log(System.Logger.Level.ERROR, "event=revocation_failed", e);
        }
    }

    /// Registers a listener that runs whenever users or permissions have changed.
    ///
    /// @return an action that unregisters the listener
    public Runnable onChange(Runnable task) {
        listeners.add(task);
        return () -> listeners.remove(task);
    }

    /// Calls `onLost` once when the caller no longer has a permission. If the caller lacks it
    /// already, that happens before this method returns.
    ///
    /// @return an action that stops the checks without calling `onLost`
    public Runnable guard(Caller caller, ReadPermission permission, Consumer<Failure> onLost) {
        var check = new Runnable() {
            @Override
            public void run() {
                if (permission.check(member.store().authorizer(), caller) instanceof Failure failure
                        && listeners.remove(this)) {
                    onLost.accept(failure);
                }
            }
        };
        Runnable end = onChange(check);
        check.run();
        return end;
    }
}
