package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationTables.FREE_WORKERS;
import static io.althing.feature.coordination.state.CoordinationTables.REMOVED_WORKERS;
import static io.althing.feature.coordination.state.CoordinationTables.SESSION_WORKERS;
import static io.althing.feature.coordination.state.CoordinationTables.WORKERS;

import io.althing.feature.coordination.state.CoordinationTables.WorkerKey;
import io.althing.store.module.Workspace;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Assigns worker numbers to generators of ids that consist of a time, a worker number and a
/// sequence number. No two owners have the same worker number at the same time. A new owner learns
/// up to which time earlier owners may have generated ids, so ids stay unique even if their clocks
/// differ.
///
/// The rows of numbers that have been free for long are removed. One row keeps the latest of their
/// reserved times, and every number without a row starts from that time. So a removal allows no
/// duplicate id, even on a machine whose clock is days behind.
final class WorkerNumbers {
    /// How long a row is kept after its reserved time. That time then applies to all pools, so it
    /// must have passed on every working clock.
    private static final long KEPT_MILLIS = 86_400_000;

    private static final int REMOVED_TOGETHER_MAX = 4;

    /// The stored state of one worker number.
    ///
    /// @param ownerId the current owner; null while the number is free
    /// @param reservedMillis the time up to which ids may have been generated with this number
    record Worker(@Nullable OwnerId ownerId, long reservedMillis) {}

    private WorkerNumbers() {}

    static CoordinationResponse acquire(CoordinationRequest.AcquireWorkerNumber operation, Workspace keys) {
        Rejections.requireSession(keys, operation.ownerId().session());
        int unused = 0;
        int free = -1;
        long freeReserved = Long.MAX_VALUE;
        for (var row : WORKERS.where(operation.pool()).rows(keys, operation.limit())) {
            int number = row.key().number();
            Worker worker = row.value();
            if (operation.ownerId().equals(worker.ownerId)) {
                return new CoordinationResponse.WorkerNumberGranted(number, worker.reservedMillis);
            }
            unused += number == unused ? 1 : 0;
            // Prefer the free number with the earliest reserved time, which has most likely passed on every clock.
            if (worker.ownerId == null && number < operation.limit() && worker.reservedMillis < freeReserved) {
                free = number;
                freeReserved = worker.reservedMillis;
            }
        }
        SessionSize.require(keys, operation.ownerId().session(), 1);
        // Until a promotion, the old primary may have given any number to an owner that this state lacks.
        long lostMillis = keys.lostWrites().timeMillis();
        if (unused < operation.limit()) {
            return put(
                    keys,
                    new WorkerKey(operation.pool(), unused),
                    operation.ownerId(),
                    Math.max(removeOldRows(keys), lostMillis));
        }
        if (free < 0) {
            throw Rejections.exhausted(operation.pool(), operation.limit());
        }
        return put(
                keys, new WorkerKey(operation.pool(), free), operation.ownerId(), Math.max(freeReserved, lostMillis));
    }

    /// Removes a few rows whose numbers have been free for long. Each new row causes this, so the
    /// table cannot grow far beyond the numbers in use.
    ///
    /// @return the latest reserved time of all rows that were ever removed
    private static long removeOldRows(Workspace keys) {
        long before = Objects.requireNonNullElse(REMOVED_WORKERS.get(keys, 0), 0L);
        var old = FREE_WORKERS
                .all()
                .through(keys.time().timestampAgo(KEPT_MILLIS))
                .keys(keys, REMOVED_TOGETHER_MAX);
        old.forEach(free -> WORKERS.delete(keys, free.worker()));
        long after = old.isEmpty() ? before : Math.max(before, old.getLast().reservedMillis());
        if (after > before) {
            keys.runOnAccount(0, () -> REMOVED_WORKERS.put(keys, 0, after));
        }
        return after;
    }

    static CoordinationResponse renew(CoordinationRequest.RenewWorkerNumber operation, Workspace keys) {
        var key = new WorkerKey(operation.pool(), operation.number());
        Worker worker = WORKERS.get(keys, key);
        if (worker == null || !operation.ownerId().equals(worker.ownerId)) {
            Rejections.requireSession(keys, operation.ownerId().session());
            throw Rejections.notTaken(operation.pool(), operation.number());
        }
        long reserved = Math.max(worker.reservedMillis, operation.untilMillis());
        return put(keys, key, operation.isRelease() ? null : operation.ownerId(), reserved);
    }

    static void sessionEnded(long session, Workspace keys) {
        for (var each : SESSION_WORKERS.where(session).keys(keys, Integer.MAX_VALUE)) {
            put(keys, each.worker(), null, Objects.requireNonNull(WORKERS.get(keys, each.worker())).reservedMillis);
        }
    }

    private static CoordinationResponse put(Workspace keys, WorkerKey key, @Nullable OwnerId who, long reservedMillis) {
        WORKERS.put(keys, key, new Worker(who, reservedMillis));
        return new CoordinationResponse.WorkerNumberGranted(key.number(), reservedMillis);
    }
}
