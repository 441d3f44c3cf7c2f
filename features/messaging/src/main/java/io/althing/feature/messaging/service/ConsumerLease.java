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
import org.jspecify.annotations.Nullable;

/// A lease that this member renews until it is closed: for consumers that are connected to it. If the
/// member fails, the cluster ends their requests, and delivers their messages to others.
///
/// Its lock guards the fields that change.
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

    /// Returns the id, after granting the lease if there is none, or if it has expired. Fails with a
    /// `RequestException`.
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

    /// The lease has expired, as after a long pause of this process. All requests that used it report it:
    /// one that was granted since then stays.
    synchronized void lost(long id) {
        consumers.leases.remove(id);
        if (id == currentId) {
            current = null;
        }
    }

    private void revoke(long id) {
        member.write(new Command.RevokeLease(id).onBehalfOf(ControllerContext.MEMBER), _ -> {});
    }

    /// Stops renewing the lease: the consumer can acknowledge its messages until the lease expires, such
    /// as at another member.
    public synchronized void leave() {
        isClosed = true;
        consumers.leases.remove(currentId);
    }

    /// Ends the lease: the cluster delivers its messages to others at once.
    @Override
    public synchronized void close() {
        leave();
        if (current != null) {
            Background.logFailure(current.thenAccept(this::revoke));
        }
    }
}
