package io.althing.feature.coordination.state;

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
final class WorkerNumbers {
    /// The stored state of one worker number.
    ///
    /// @param ownerId the current owner; null while the number is free
    /// @param reservedMillis the time up to which ids may have been generated with this number
    record Worker(@Nullable OwnerId ownerId, long reservedMillis) {}

    private WorkerNumbers() {}

    static CoordinationResponse acquire(CoordinationRequest.AcquireWorkerNumber ask, Workspace keys) {
        Rejections.requireSession(keys, ask.ownerId().session());
        int unused = 0;
        int free = -1;
        long freeReserved = Long.MAX_VALUE;
        for (var row : WORKERS.where(ask.pool()).rows(keys, ask.limit())) {
            int number = row.key().number();
            Worker worker = row.value();
            if (ask.ownerId().equals(worker.ownerId)) {
                return new CoordinationResponse.WorkerNumberGranted(number, worker.reservedMillis);
            }
            unused += number == unused ? 1 : 0;
            // Prefer the free number with the earliest reserved time, which has most likely passed on every clock.
            if (worker.ownerId == null && number < ask.limit() && worker.reservedMillis < freeReserved) {
                free = number;
                freeReserved = worker.reservedMillis;
            }
        }
        SessionSize.require(keys, ask.ownerId().session(), 1);
        if (unused < ask.limit()) {
            return put(keys, new WorkerKey(ask.pool(), unused), ask.ownerId(), 0);
        }
        if (free < 0) {
            throw Rejections.exhausted(ask.pool(), ask.limit());
        }
        return put(keys, new WorkerKey(ask.pool(), free), ask.ownerId(), freeReserved);
    }

    static CoordinationResponse renew(CoordinationRequest.RenewWorkerNumber ask, Workspace keys) {
        var key = new WorkerKey(ask.pool(), ask.number());
        Worker worker = WORKERS.get(keys, key);
        if (worker == null || !ask.ownerId().equals(worker.ownerId)) {
            Rejections.requireSession(keys, ask.ownerId().session());
            throw Rejections.notTaken(ask.pool(), ask.number());
        }
        long reserved = Math.max(worker.reservedMillis, ask.untilMillis());
        return put(keys, key, ask.isRelease() ? null : ask.ownerId(), reserved);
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
