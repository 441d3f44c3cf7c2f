package io.althing.client.coordination;

import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import io.althing.client.rpc.ScheduledTask;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/// A lock, or several that are acquired and released together.
///
/// ```java
/// try (Grant grant = althing.locks().lock("stock/42").acquire().await()) {
///     stock.update(…, grant.token());
/// }
/// ```
///
/// Each acquisition is a separate holder, whichever thread makes it: a thread that acquires the
/// lock twice waits for itself. [#asLock()] returns a lock that is reentrant per thread. Immutable:
/// each option returns a new view of the same lock.
public final class DistributedLock {
    /// How much longer than the caller's timeout the client waits for the member to report that
    /// timeout.
    private static final Duration ANSWER_WAIT = Duration.ofMillis(200);

    private final Rpc rpc;
    private final Sessions sessions;
    private final @Nullable Session session;
    private final Claim claim;

    DistributedLock(Rpc rpc, Sessions sessions, @Nullable Session session, Claim claim) {
        this.rpc = rpc;
        this.sessions = sessions;
        this.session = session;
        this.claim = claim;
    }

    private DistributedLock with(Claim other) {
        return new DistributedLock(rpc, sessions, session, other);
    }

    /// Returns a view that holds the lock in the given session instead of the client's default
    /// session.
    public DistributedLock in(Session other) {
        return new DistributedLock(rpc, sessions, other, claim);
    }

    /// Returns a view whose requests may overtake waiting requests whenever the lock is available.
    public DistributedLock unfair() {
        return with(claim.unfair());
    }

    /// Returns a view whose requests wait with this priority. Higher priorities are served first,
    /// and the default is 0.
    public DistributedLock priority(int other) {
        return with(claim.priority(other));
    }

    /// Returns a view whose grants are released automatically after `limit`, even if the holder is
    /// still running. If the limit expires before this client learns of the grant, for example
    /// because a member was paused, the request rejoins the end of the queue for its remaining wait
    /// time.
    ///
    /// @param limit the hold limit, at least 1 s; it is rounded down to whole seconds
    public DistributedLock holdAtMost(Duration limit) {
        return with(claim.holdAtMost(limit));
    }

    /// Requests the lock, and completes when it is granted. The request fails if the session ends.
    /// [Answer#withdraw()] cancels it, and so does interrupting a thread that waits in
    /// [Answer#await()].
    public Answer<Grant> acquire() {
        return acquire(Rpc.FOREVER).map(Optional::orElseThrow);
    }

    /// Acquires the lock if it is free and no request is waiting. Otherwise completes with an empty
    /// result.
    public Answer<Optional<Grant>> tryAcquire() {
        return acquire(Duration.ZERO);
    }

    /// Waits for the lock, at most for `atMost`; completes with an empty result on timeout.
    public Answer<Optional<Grant>> tryAcquire(Duration atMost) {
        if (atMost.isNegative()) {
            throw new IllegalArgumentException("the time to wait must not be negative: " + atMost);
        }
        return acquire(atMost);
    }

    private Answer<Optional<Grant>> acquire(Duration atMost) {
        Session named = session;
        Answer<Optional<Grant>> answer = named != null
                ? new Acquisition(rpc, named, claim).start(atMost)
                : sessions.defaultSession().then(own -> new Acquisition(rpc, own, claim).start(atMost));
        boolean isBounded = !atMost.isZero() && atMost.compareTo(Rpc.FOREVER) < 0;
        return isBounded ? within(atMost.plus(ANSWER_WAIT), answer) : answer;
    }

    /// Adds a client-side timeout. Normally the member reports the timeout, but if the member is
    /// paused, the client must cancel the claim itself.
    private Answer<Optional<Grant>> within(Duration atMost, Answer<Optional<Grant>> answer) {
        CompletableFuture<Optional<Grant>> result = new CompletableFuture<>();
        ScheduledTask end = rpc.after(atMost.toNanos(), () -> {
            if (!rpc.isClosed() && result.complete(Optional.empty())) {
                answer.abandon();
            }
        });
        answer.directly((granted, failure) -> {
            end.cancel();
            if (granted != null) {
                result.complete(granted);
            } else {
                result.completeExceptionally(failure);
            }
        });
        return new Answer<>(result, rpc.callbacks(), answer::abandon);
    }

    /// Returns this lock as a [Lock] of the JDK: reentrant per thread, without conditions.
    public Lock asLock() {
        return new ReentrantLockAdapter(this);
    }

    @Override
    public String toString() {
        return "DistributedLock"
                + claim.resources().stream().map(each -> each.getName()).toList();
    }
}
