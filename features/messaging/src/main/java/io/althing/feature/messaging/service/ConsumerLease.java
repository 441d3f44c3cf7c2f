package io.althing.feature.messaging.service;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.concurrent.Background;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.error.RequestErrors;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// A lease for a consumer that is connected to this member. The member renews it until it is
/// closed. If the member fails, the lease expires, and the cluster cancels the consumer's waiting
/// requests and delivers its messages to other consumers.
///
/// Thread-safe: the object's lock guards the mutable fields.
public final class ConsumerLease implements AutoCloseable {
    static final Duration TTL = Duration.ofSeconds(10);

    private final ConnectedConsumers consumers;
    private final Member member;

    @GuardedBy("this")
    private @Nullable CompletableFuture<Long> current;

    @GuardedBy("this")
    private long currentId;

    @GuardedBy("this")
    private boolean isClosed;

    ConsumerLease(ConnectedConsumers consumers) {
        this.consumers = consumers;
        this.member = consumers.member;
    }

    /// Returns the id of the lease. Grants a new lease first if there is none yet, or if the last
    /// one has expired. The future fails with a `RequestException`.
    public synchronized CompletableFuture<Long> id() {
        if (current == null || current.isCompletedExceptionally()) {
            current = grant();
        }
        return current;
    }

    @GuardedBy("this")
    private CompletableFuture<Long> grant() {
        long id = member.randomId();
        currentId = id;
        var granted = new CompletableFuture<Long>();
        var command = new Command.GrantLease(id, TTL).onBehalfOf(ControllerContext.MEMBER);
        member.write(command, outcome -> {
            switch (outcome) {
                case Outcome.Answered<CommandResult>(CommandResult.Failed(var _, var failure)) ->
                    granted.completeExceptionally(RequestErrors.of(failure));
                case Outcome.Answered<CommandResult> _ -> {
                    beginToRenew(id);
                    granted.complete(id);
                }
                case Outcome.Unavailable<CommandResult> unavailable ->
                    granted.completeExceptionally(RequestErrors.of(unavailable));
            }
        });
        return granted;
    }

    private synchronized void beginToRenew(long id) {
        if (!isClosed) {
            consumers.leases.put(id, this);
        }
    }

    /// Records that a lease has expired, for example after a long pause of this process. Every
    /// request that used the lease reports this, so a newer lease that was granted meanwhile is
    /// kept.
    synchronized void lost(long id) {
        consumers.leases.remove(id);
        if (id == currentId) {
            current = null;
        }
    }

    private void revoke(long id) {
        member.write(new Command.RevokeLease(id).onBehalfOf(ControllerContext.MEMBER), _ -> {});
    }

    /// Stops renewing the lease, without revoking it. Until the lease expires, the consumer can
    /// still acknowledge its messages, for example through another member.
    public synchronized void leave() {
        isClosed = true;
        consumers.leases.remove(currentId);
    }

    /// Revokes the lease after an action with its id has succeeded. If the action fails, the lease
    /// is left to expire. Nothing happens if there is no lease.
    public synchronized void closeAfter(LongFunction<CompletableFuture<?>> action) {
        leave();
        if (current != null) {
            var _ = current.thenCompose(id -> action.apply(id).thenRun(() -> revoke(id)));
        }
    }

    /// Revokes the lease, so that the cluster delivers its messages to other consumers at once.
    @Override
    public synchronized void close() {
        leave();
        if (current != null) {
            Background.logFailure(current.thenAccept(this::revoke));
        }
    }
}
