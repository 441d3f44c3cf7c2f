package io.althing.feature.messaging.service;

import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.waiting.WatchSubscription;
import io.althing.store.watch.StoreWatcher.PollResult;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Sends [MessagingOperation.RunDue] when something is due, by the clock of the leader. All members
/// wait for it, so that a new leader does what the last one has not done.
///
/// Its lock guards the fields that change.
final class DueMessages implements AutoCloseable {
    /// A request can fail, and the leader can change.
    private static final long RETRY_MILLIS = 250;

    /// Clocks can be set.
    private static final long WAIT_MILLIS_MAX = Duration.ofMinutes(1).toMillis();

    private final ProtocolContext context;
    private final Member member;
    private final InstantSource clock;
    private @Nullable WatchSubscription watch;
    private @Nullable ScheduledFuture<?> timer;
    private long timerMillis = Long.MAX_VALUE;
    private boolean isSending;
    private boolean isClosed;

    DueMessages(ProtocolContext context, InstantSource clock) {
        this.context = context;
        this.member = context.member();
        this.clock = clock;
    }

    synchronized void start() {
        if (watch != null) {
            watch.close();
        }
        if (!isClosed) {
            var hub = member.store().watches(MessagingModule.NUMBER);
            watch = context.watch(hub, MessagingReader.changesOfDue(), 0, this::changed);
            check();
        }
    }

    private void changed(PollResult events) {
        // After a snapshot from the leader, changes can be missing.
        if (events instanceof PollResult.Compacted) {
            start();
        } else {
            check();
        }
    }

    /// Sends a request if something is due, and sets the timer for the next time. Cheap: it runs after
    /// each delivery.
    private synchronized void check() {
        if (isClosed || isSending) {
            return;
        }
        long dueMillis = MessagingAccess.read(member, MessagingReader::nextDueMillis);
        long now = clock.millis();
        if (dueMillis > now) {
            schedule(dueMillis);
            return;
        }
        var status = member.status();
        if (status.leaderId() != status.memberId()) {
            schedule(now + RETRY_MILLIS);
            return;
        }
        isSending = true;
        MessagingAccess.sendAsMember(member, clock, new MessagingOperation.RunDue())
                .whenComplete((_, failure) -> sent(failure));
    }

    private synchronized void sent(@Nullable Throwable failure) {
        isSending = false;
        if (failure == null) {
            check();
        } else {
            schedule(clock.millis() + RETRY_MILLIS);
        }
    }

    private synchronized void schedule(long dueMillis) {
        // A timer that is too early costs less than a new one for each delivery.
        if (isClosed || dueMillis == Long.MAX_VALUE || timerMillis <= dueMillis) {
            return;
        }
        if (timer != null) {
            timer.cancel(false);
        }
        timerMillis = dueMillis;
        long waitMillis = Math.clamp(dueMillis - clock.millis(), 1, WAIT_MILLIS_MAX);
        try {
            timer = context.timers().schedule(this::fire, waitMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException _) {
            // The member stops.
            isClosed = true;
        }
    }

    private synchronized void fire() {
        timerMillis = Long.MAX_VALUE;
        check();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (watch != null) {
            watch.close();
        }
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
