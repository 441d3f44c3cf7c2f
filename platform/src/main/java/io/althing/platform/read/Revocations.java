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

/// Tells what outlasts its request, such as a stream, a waiting call or a session, within a second that
/// users or permissions have changed. A [Subscription] needs none of this. Any thread.
public final class Revocations {
    private static final System.Logger LOG = System.getLogger(Revocations.class.getName());

    private final Member member;
    private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
    /// Used by the timer only.
    private AuthState known;

    /// @param executor runs the callbacks, which must not block
    public Revocations(Member member, Executor executor, ScheduledExecutorService timers) {
        this.member = member;
        this.known = member.store().auth();
        Background.scheduleWithFixedDelay(timers, () -> check(executor), 1, 1, TimeUnit.SECONDS);
    }

    private void check(Executor executor) {
        AuthState current = member.store().auth();
        if (!current.equals(known)) {
            known = current;
            executor.execute(() -> listeners.forEach(Revocations::tell));
        }
    }

    private static void tell(Runnable listener) {
        try {
            listener.run();
        } catch (RuntimeException e) {
            LOG.log(System.Logger.Level.ERROR, "event=revocation_failed", e);
        }
    }

    /// Runs a task after each change.
    ///
    /// @return ends this
    public Runnable onChange(Runnable task) {
        listeners.add(task);
        return () -> listeners.remove(task);
    }

    /// Calls back once when a caller does not have a permission any more, possibly within this call.
    ///
    /// @return ends this without a callback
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
