package io.althing.feature.messaging.service;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.ProtocolContext;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A lease that this member renews until it is closed: for consumers that are connected to it. If the
/// member fails, the cluster ends their requests, and delivers their messages to others.
///
/// Its lock guards the fields that change.
public final class ConsumerLease implements AutoCloseable {
    static final Duration TTL = Duration.ofSeconds(10);

    private static final long RENEWAL_MILLIS = TTL.toMillis() / 4;

    private final ProtocolContext context;
    private final Member member;
    private @Nullable CompletableFuture<Long> current;
    private long currentId;
    private @Nullable ScheduledFuture<?> renewal;
    private boolean isClosed;

    ConsumerLease(ProtocolContext context) {
        this.context = context;
        this.member = context.member();
    }

    /// Returns the id, after granting the lease if there is none, or if it has expired. Fails with a
    /// `StatusRuntimeException`.
    public synchronized CompletableFuture<Long> id() {
        if (current == null || current.isCompletedExceptionally()) {
            current = grant();
        }
        return current;
    }

    private CompletableFuture<Long> grant() {
        long id = member.randomId();
        currentId = id;
        var granted = new CompletableFuture<Long>();
        var command = new Command.GrantLease(id, TTL).onBehalfOf(ControllerContext.MEMBER);
        member.write(command, outcome -> {
            switch (outcome) {
                case Outcome.Answered<CommandResult>(CommandResult.Failed(var _, var failure)) ->
                    granted.completeExceptionally(GrpcErrors.of(failure));
                case Outcome.Answered<CommandResult> _ -> {
                    renewLater(id);
                    granted.complete(id);
                }
                case Outcome.Unavailable<CommandResult> unavailable ->
                    granted.completeExceptionally(GrpcErrors.of(unavailable));
            }
        });
        return granted;
    }

    private synchronized void renewLater(long id) {
        if (isClosed) {
            return;
        }
        try {
            renewal = context.timers().schedule(() -> renew(id), RENEWAL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException _) {
            // The member stops.
            isClosed = true;
        }
    }

    private void renew(long id) {
        member.keepAlive(id, outcome -> {
            if (outcome instanceof Outcome.Answered<Long>(var ttlSeconds) && ttlSeconds == 0) {
                lost(id);
            } else {
                renewLater(id);
            }
        });
    }

    /// The lease has expired, as after a long pause of this process. All requests that used it report it:
    /// one that was granted since then stays.
    synchronized void lost(long id) {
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
        if (renewal != null) {
            renewal.cancel(false);
        }
    }

    /// Ends the lease: the cluster delivers its messages to others at once.
    @Override
    public synchronized void close() {
        leave();
        if (current != null) {
            current.thenAccept(this::revoke);
        }
    }
}
