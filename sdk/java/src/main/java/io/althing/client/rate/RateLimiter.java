package io.althing.client.rate;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.v1.RateLimitsGrpc;
import io.althing.api.v1.TakePermitsRequest;
import io.althing.client.error.AlthingException;
import io.althing.client.error.ClientClosedException;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import io.althing.client.rpc.ScheduledTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A rate limiter that is shared by all clients that use the same name.
///
/// ```java
/// RateLimiter mails = althing.numbers().rateLimiter("mails", Rate.perSecond(100));
/// mails.acquire().await();
/// if (!mails.tryAcquire().await()) { … }
/// ```
///
/// The limiter is thread-safe, so one object per process and name is enough. It fetches permits
/// **in advance**: as many as it has recently used, but at most 200 ms worth. Callers in one
/// process are served in order; there is no order between processes.
///
/// **Guarantee.** Since the name was first used, all clients together have received at most one
/// burst plus the permits for the elapsed time. A permit is dropped 200 ms after its grant, unless
/// it was used or is reserved for a caller that was already waiting. So in any period, clients use
/// at most one burst plus the permits for that period, for 200 ms more, and for the time of one
/// response. Time is measured by the members' clocks; see docs/use/coordination.md. A process that
/// pauses after receiving a permit acts late, so the limiter bounds the number of actions and not
/// their exact time.
///
/// **Lost permits.** A crash or [#close()] wastes the permits that were fetched in advance, and a
/// lost response wastes those that it granted. Clients never receive too many.
///
/// Requests for permits fail with [io.althing.client.error.UnavailableException] if the cluster
/// cannot be reached. The caller then decides whether to continue without a permit.
public final class RateLimiter implements AutoCloseable {
    /// How long unused permits are kept if no caller waits for them.
    static final long KEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /// Extra waiting time, so that one request brings several permits.
    private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long WANTED_MAX = 1_000_000_000;
    private static final int DOUBLINGS_MAX = 3;

    private final String name;
    private final Rate rate;
    private final PermitSource source;
    private final Scheduling scheduling;

    /// Guards all fields below. No code waits or calls listeners while it holds this lock.
    private final Object lock = new Object();

    private final PermitBuffer permitBuffer;

    @GuardedBy("lock")
    private final LinkedHashSet<PendingAcquire> waiting = new LinkedHashSet<>();

    @GuardedBy("lock")
    private boolean isAsking;

    @GuardedBy("lock")
    private @Nullable ScheduledTask pause;

    @GuardedBy("lock")
    private long noneBeforeNanos;

    @GuardedBy("lock")
    private int missesInRow;

    @GuardedBy("lock")
    private boolean isClosed;

    /// The clock, the timer and the callback executor that the limiter uses.
    record Scheduling(LongSupplier nanos, DelayedExecutor delayedExecutor, Executor callbacks) {}

    @FunctionalInterface
    interface DelayedExecutor {
        ScheduledTask after(long nanos, Runnable task);
    }

    RateLimiter(String name, Rate rate, PermitSource source, Scheduling scheduling) {
        this.name = name;
        this.rate = rate;
        this.source = source;
        this.scheduling = scheduling;
        this.permitBuffer = new PermitBuffer(KEEP_NANOS, (long) Math.min(rate.in(KEEP_NANOS), (double) rate.burst()));
        this.noneBeforeNanos = scheduling.nanos.getAsLong();
    }

    /// Creates a limiter. Applications use [io.althing.client.coordination.Numbers#rateLimiter]
    /// instead.
    public static RateLimiter of(Rpc rpc, String name, Rate rate) {
        TakePermitsRequest request = TakePermitsRequest.newBuilder()
                .setName(name)
                .setPermits(rate.permits())
                .setPeriodMillis(rate.period().toMillis())
                .setBurst(rate.burst())
                .build();
        // Mark the request as a read, so that it is retried. That is safe: the permits in a lost response are
        // wasted, never used twice.
        PermitSource source = wanted -> rpc.read(
                RateLimitsGrpc.getTakeMethod(),
                request.toBuilder().setWanted(wanted).build(),
                answer -> new PermitSource.Taken(
                        answer.getGranted(), TimeUnit.MILLISECONDS.toNanos(answer.getWaitMillis())));
        return new RateLimiter(name, rate, source, new Scheduling(System::nanoTime, rpc::after, rpc.callbacks()));
    }

    /// Waits for a permit. Completes with the waiting time.
    public Answer<Duration> acquire() {
        return acquire(1);
    }

    /// Waits for `permits` permits, which may be more than a burst. Completes with the waiting
    /// time. The wait also ends with [Answer#withdraw()], which happens when a thread is
    /// interrupted in [Answer#await()].
    public Answer<Duration> acquire(long permits) {
        long sinceNanos = scheduling.nanos.getAsLong();
        return start(permits, PendingAcquire.FOREVER)
                .map(any -> Duration.ofNanos(scheduling.nanos.getAsLong() - sinceNanos));
    }

    /// Takes a permit if one is available now, and completes with true if it did. A request is sent
    /// only if no permit is buffered locally and the cluster may have one.
    public Answer<Boolean> tryAcquire() {
        return tryAcquire(1);
    }

    /// Takes `permits` permits if all are available now, otherwise none; completes with whether it
    /// took them.
    ///
    /// @throws IllegalArgumentException for more than a burst, which is never available at once
    public Answer<Boolean> tryAcquire(long permits) {
        if (permits > rate.burst()) {
            throw new IllegalArgumentException(
                    permits + " permits are never available at once: the burst of '" + name + "' is " + rate.burst());
        }
        return start(permits, 0);
    }

    /// Waits for `permits` permits, at most for `atMost`; completes with whether they were granted.
    /// Completes earlier if they certainly cannot be granted in time.
    public Answer<Boolean> tryAcquire(long permits, Duration atMost) {
        if (atMost.isNegative()) {
            throw new IllegalArgumentException("the time to wait must not be negative: " + atMost);
        }
        boolean isForever = atMost.compareTo(Duration.ofNanos(PendingAcquire.FOREVER)) >= 0;
        return start(permits, isForever ? PendingAcquire.FOREVER : atMost.toNanos());
    }

    private Answer<Boolean> start(long permits, long atMostNanos) {
        if (permits < 1 || permits > WANTED_MAX) {
            throw new IllegalArgumentException("the number of permits must be 1 to " + WANTED_MAX + ", not " + permits);
        }
        PendingAcquire pendingAcquire;
        boolean isToAsk;
        synchronized (lock) {
            long now = scheduling.nanos.getAsLong();
            permitBuffer.expire(now);
            if (isClosed) {
                return answer(CompletableFuture.failedFuture(closed()));
            }
            if (waiting.isEmpty() && permitBuffer.count() >= permits) {
                permitBuffer.spend(permits);
                return answer(CompletableFuture.completedFuture(true));
            }
            pendingAcquire = new PendingAcquire(permits, now, atMostNanos);
            if (pendingAcquire.isTooLate(noneBeforeNanos) || (atMostNanos == 0 && !waiting.isEmpty())) {
                return answer(CompletableFuture.completedFuture(false));
            }
            waiting.add(pendingAcquire);
            isToAsk = !isAsking && (pause == null || now - noneBeforeNanos >= 0 && atMostNanos == 0);
            isAsking |= isToAsk;
        }
        if (atMostNanos > 0 && atMostNanos != PendingAcquire.FOREVER) {
            pendingAcquire.end = scheduling.delayedExecutor.after(atMostNanos, () -> leave(pendingAcquire, false));
        }
        if (isToAsk) {
            sendRequest();
        }
        return new Answer<>(pendingAcquire.result, scheduling.callbacks, () -> leave(pendingAcquire, true));
    }

    private Answer<Boolean> answer(CompletableFuture<Boolean> known) {
        return new Answer<>(known, scheduling.callbacks);
    }

    private ClientClosedException closed() {
        return new ClientClosedException("the rate limiter '" + name + "' is closed; no permit was granted", null);
    }

    private void sendRequest() {
        long wanted = 0;
        synchronized (lock) {
            if (pause != null) {
                pause.cancel();
                pause = null;
            }
            for (PendingAcquire each : waiting) {
                wanted = Math.min(wanted + each.missing(), WANTED_MAX);
            }
            if (wanted == 0 || isClosed) {
                isAsking = false;
                return;
            }
            wanted = Math.max(wanted, permitBuffer.step(scheduling.nanos.getAsLong()));
        }
        long requested = wanted;
        long sentNanos = scheduling.nanos.getAsLong();
        source.take(requested).directly((taken, failure) -> {
            if (taken != null) {
                granted(taken, requested, sentNanos);
            } else if (failure != null) {
                failed(failure);
            }
        });
    }

    private void granted(PermitSource.Taken taken, long requested, long sentNanos) {
        List<PendingAcquire> served = new ArrayList<>();
        List<PendingAcquire> timedOut = new ArrayList<>();
        synchronized (lock) {
            isAsking = false;
            if (isClosed) {
                return;
            }
            permitBuffer.expire(scheduling.nanos.getAsLong());
            permitBuffer.add(taken.granted(), sentNanos);
            missesInRow = taken.granted() > 0 ? 0 : missesInRow + 1;
            if (taken.granted() < requested) {
                noneBeforeNanos = sentNanos + taken.waitNanos();
            }
            serve(served);
            dropTimedOut(timedOut);
            serve(served);
            scheduleNextRequest(taken.waitNanos());
        }
        complete(served, true);
        complete(timedOut, false);
    }

    /// Serves callers in order. A caller that needs fewer permits does not overtake one that needs
    /// more.
    @GuardedBy("lock")
    private void serve(List<PendingAcquire> served) {
        Iterator<PendingAcquire> all = waiting.iterator();
        while (all.hasNext()) {
            PendingAcquire first = all.next();
            if (first.has == 0) {
                first.hasSinceNanos = permitBuffer.oldestNanos();
            }
            first.has += permitBuffer.spend(first.missing());
            if (first.missing() > 0) {
                return;
            }
            all.remove();
            served.add(first);
        }
    }

    /// Ends the wait of callers whose timeout comes before the next permit.
    @GuardedBy("lock")
    @SuppressWarnings("GuardedBy") // The lambda runs at once, while the lock is held.
    private void dropTimedOut(List<PendingAcquire> timedOut) {
        waiting.removeIf(each -> {
            boolean isLate = each.isTooLate(noneBeforeNanos + rate.nanosFor(each.missing() - 1));
            if (isLate) {
                permitBuffer.addBack(each.has, each.hasSinceNanos);
                timedOut.add(each);
            }
            return isLate;
        });
    }

    /// Schedules the next request for the callers that still wait. Random jitter spreads out the
    /// requests of different clients.
    @GuardedBy("lock")
    private void scheduleNextRequest(long waitNanos) {
        if (waiting.isEmpty()) {
            return;
        }
        long missing = 0;
        for (PendingAcquire each : waiting) {
            missing = Math.min(missing + each.missing(), WANTED_MAX);
        }
        long gather = waitNanos == 0 ? 0 : Math.min(rate.nanosFor(missing - 1), GATHER_NANOS);
        long spread = Math.min(waitNanos, GATHER_NANOS) << Math.min(missesInRow, DOUBLINGS_MAX);
        long nanos = waitNanos + gather + ThreadLocalRandom.current().nextLong(spread + 1);
        pause = scheduling.delayedExecutor.after(nanos, this::requestAgain);
    }

    private void requestAgain() {
        synchronized (lock) {
            if (isAsking) {
                return;
            }
            isAsking = true;
        }
        sendRequest();
    }

    private void failed(AlthingException failure) {
        List<PendingAcquire> all;
        synchronized (lock) {
            isAsking = false;
            all = List.copyOf(waiting);
            waiting.clear();
        }
        all.forEach(each -> end(each).completeExceptionally(failure));
    }

    private void leave(PendingAcquire pendingAcquire, boolean isWithdrawn) {
        List<PendingAcquire> served = new ArrayList<>();
        synchronized (lock) {
            if (!waiting.remove(pendingAcquire)) {
                return;
            }
            permitBuffer.addBack(pendingAcquire.has, pendingAcquire.hasSinceNanos);
            permitBuffer.expire(scheduling.nanos.getAsLong());
            serve(served);
        }
        complete(served, true);
        if (isWithdrawn) {
            end(pendingAcquire)
                    .completeExceptionally(new CancellationException("the request for permits was withdrawn"));
        } else {
            end(pendingAcquire).complete(false);
        }
    }

    private static void complete(List<PendingAcquire> all, boolean isServed) {
        all.forEach(each -> end(each).complete(isServed));
    }

    private static CompletableFuture<Boolean> end(PendingAcquire pendingAcquire) {
        ScheduledTask end = pendingAcquire.end;
        if (end != null) {
            end.cancel();
        }
        return pendingAcquire.result;
    }

    /// Closes the limiter: waiting callers fail, and permits that were requested in advance are
    /// lost.
    @Override
    public void close() {
        synchronized (lock) {
            isClosed = true;
            if (pause != null) {
                pause.cancel();
                pause = null;
            }
        }
        failed(closed());
    }

    @Override
    public String toString() {
        return "RateLimiter[name=" + name + ", rate=" + rate + "]";
    }
}
