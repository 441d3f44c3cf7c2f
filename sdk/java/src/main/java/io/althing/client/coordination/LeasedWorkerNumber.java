package io.althing.client.coordination;

import io.althing.api.v1.Claimant;
import io.althing.api.v1.ReserveWorkerRequest;
import io.althing.api.v1.TakeWorkerRequest;
import io.althing.api.v1.WorkerNumbersGrpc;
import io.althing.api.v1.WorkerResponse;
import io.althing.client.error.AlthingException;
import io.althing.client.error.NotHeldException;
import io.althing.client.error.SessionLostException;
import io.althing.client.id.WorkerNumber;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import io.althing.client.rpc.ScheduledTask;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A worker number that the cluster assigns. The client reserves the times that ids may carry ten
/// seconds ahead, before it uses them, and the next worker with this number starts after the last
/// reserved time. So ids stay unique when a clock is set back, when a container restarts, and when
/// a process does not notice that it has lost its session.
///
/// While the cluster cannot be reached, ids are made for up to ten more seconds; then
/// [io.althing.client.error.WorkerNumberException] is thrown.
public final class LeasedWorkerNumber implements WorkerNumber, AutoCloseable {
    static final Duration AHEAD = Duration.ofSeconds(10);

    /// How many times the reservation is renewed within one reserved time span.
    private static final int PARTS = 3;

    private static final Duration CLOSE_WAIT = Duration.ofSeconds(2);

    private final Rpc rpc;
    private final Session session;
    private final ReserveWorkerRequest reservation;
    private final Times times;
    private final long firstMillis;
    private volatile long endMillis;
    private volatile boolean isOver;
    private volatile @Nullable ScheduledTask next;

    /// The clock and the length of a reservation.
    ///
    /// @param clockMillis returns the time in milliseconds since 1970
    /// @param ahead how far ahead of the clock time is reserved
    record Times(LongSupplier clockMillis, Duration ahead) {
        static final Times USUAL = new Times(System::currentTimeMillis, AHEAD);
    }

    private LeasedWorkerNumber(
            Rpc rpc, Session session, ReserveWorkerRequest reservation, Times times, long takenMillis) {
        this.rpc = rpc;
        this.session = session;
        this.reservation = reservation;
        this.times = times;
        this.firstMillis = takenMillis;
        this.endMillis = takenMillis;
    }

    static Answer<LeasedWorkerNumber> take(Rpc rpc, Session session, String pool, int limit, Times times) {
        Claimant claimant = Claimant.newBuilder()
                .setSession(session.id())
                .setOwner(session.newOwner())
                .build();
        TakeWorkerRequest request = TakeWorkerRequest.newBuilder()
                .setClaimant(claimant)
                .setPool(pool)
                .setLimit(limit)
                .build();
        // A retry is safe: the cluster returns the same number to the same session and owner.
        return rpc.idempotent(WorkerNumbersGrpc.getTakeMethod(), request, answer -> answer)
                .then(taken -> {
                    ReserveWorkerRequest reservation = ReserveWorkerRequest.newBuilder()
                            .setClaimant(claimant)
                            .setPool(pool)
                            .setNumber(taken.getNumber())
                            .build();
                    return new LeasedWorkerNumber(rpc, session, reservation, times, taken.getReservedMillis()).begin();
                });
    }

    /// Waits until the reserved time of the previous worker is over, so that the caller can make
    /// ids at once.
    private Answer<LeasedWorkerNumber> begin() {
        CompletableFuture<LeasedWorkerNumber> ready = new CompletableFuture<>();
        long waitMillis = firstMillis + 1 - times.clockMillis.getAsLong();
        rpc.after(
                TimeUnit.MILLISECONDS.toNanos(Math.max(waitMillis, 0)),
                () -> reserve().directly((answer, failure) -> {
                    if (answer != null) {
                        reserved(answer);
                        ready.complete(this);
                    } else if (failure != null) {
                        ready.completeExceptionally(failure);
                    }
                }));
        return new Answer<>(ready, rpc.callbacks());
    }

    private Answer<WorkerResponse> reserve() {
        ReserveWorkerRequest request = reservation.toBuilder()
                .setUntilMillis(times.clockMillis.getAsLong() + times.ahead.toMillis())
                .build();
        return rpc.idempotent(WorkerNumbersGrpc.getReserveMethod(), request, answer -> answer);
    }

    private void reserved(WorkerResponse answer) {
        endMillis = Math.max(endMillis, answer.getReservedMillis());
        scheduleRenewal();
    }

    private void scheduleRenewal() {
        if (!isOver && !session.isOver() && !rpc.isClosed()) {
            next = rpc.after(times.ahead.toNanos() / PARTS, this::renewReservation);
        }
    }

    private void renewReservation() {
        if (isOver || session.isOver() || rpc.isClosed()) {
            return;
        }
        reserve().directly((answer, failure) -> {
            if (answer != null) {
                reserved(answer);
            } else if (failure instanceof SessionLostException || failure instanceof NotHeldException) {
                isOver = true;
            } else {
                scheduleRenewal();
            }
        });
    }

    @Override
    public long number() {
        return reservation.getNumber();
    }

    @Override
    public long firstMillis() {
        return firstMillis;
    }

    @Override
    public long endMillis() {
        return isOver ? Math.min(endMillis, firstMillis) : endMillis;
    }

    /// Releases the number, so that another worker gets it when the reserved time is over. No more
    /// ids can be made with it.
    @Override
    public void close() {
        if (isOver) {
            return;
        }
        isOver = true;
        ScheduledTask scheduledTask = next;
        if (scheduledTask != null) {
            scheduledTask.cancel();
        }
        ReserveWorkerRequest request = reservation.toBuilder()
                .setUntilMillis(endMillis)
                .setGiveBack(true)
                .build();
        try {
            rpc.idempotent(WorkerNumbersGrpc.getReserveMethod(), request, answer -> true)
                    .await(CLOSE_WAIT);
        } catch (AlthingException | TimeoutException e) {
            // The number will be released when the session ends.
        }
    }
}
