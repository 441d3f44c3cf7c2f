package io.althing.feature.config.service;

import io.althing.feature.config.state.ConfigModule;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigReader;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.waiting.WatchSubscription;
import io.althing.store.watch.StoreWatcher.PollResult;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Releases drafts and promotes canaries when their time has come, by the clock of the leader. All
/// members wait for it, so that a new leader does what the last one has not done. Without anything
/// scheduled there is a watch, and nothing else.
///
/// Its lock guards the fields that change.
final class DueReleases implements AutoCloseable {
    /// A request can fail, and the leader can change.
    private static final long RETRY_MILLIS = Duration.ofSeconds(1).toMillis();

    /// Clocks can be set.
    private static final long WAIT_MILLIS_MAX = Duration.ofMinutes(1).toMillis();

    private final ProtocolContext context;
    private final Member member;
    private final InstantSource clock;
    private final ConfigWrites writes;
    private @Nullable WatchSubscription watch;
    private @Nullable ScheduledFuture<?> timer;
    private boolean isClosed;

    DueReleases(ProtocolContext context, InstantSource clock, ConfigWrites writes) {
        this.context = context;
        this.member = context.member();
        this.clock = clock;
        this.writes = writes;
    }

    synchronized void start() {
        if (watch != null) {
            watch.close();
        }
        if (!isClosed) {
            var hub = member.store().watches(ConfigModule.NUMBER);
            watch = context.watch(hub, ConfigReader.changesOfDue(), 0, this::changed);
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

    /// Sends a request if something is due, and sets the timer for the next time.
    private synchronized void check() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
        long dueMillis = ConfigAccess.read(member, ConfigReader::nextDueMillis);
        if (isClosed || dueMillis == Long.MAX_VALUE) {
            return;
        }
        long waitMillis = Math.min(WAIT_MILLIS_MAX, dueMillis - clock.millis());
        if (waitMillis <= 0) {
            waitMillis = RETRY_MILLIS;
            var status = member.status();
            if (status.leaderId() == status.memberId()) {
                // The watch reports the effect.
                writes.writeAsMember(List.of(new ConfigOperation.RunDue()));
            }
        }
        try {
            timer = context.timers().schedule(this::check, waitMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException _) {
            // The member stops.
            isClosed = true;
        }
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
