package io.althing.feature.coordination.state;

import io.althing.store.data.Bytes;
import io.althing.store.module.Workspace;

/// Worker numbers for ids that consist of a time, a worker number and a count. No two owners have
/// the same number at a time, and the next owner knows up to which time ids may exist, whatever the
/// clocks of both.
final class WorkerNumbers extends ResourceReader {
    private final Workspace keys;

    /// @param session of the owner; 0 for none
    /// @param reservedMillis the time up to which ids may have been made with it
    private record Worker(long session, String owner, long reservedMillis) {
        Bytes encode() {
            return new FieldCodec.Writer()
                    .int64(session)
                    .text(owner)
                    .int64(reservedMillis)
                    .toBytes();
        }

        static Worker decode(Bytes value) {
            var reader = new FieldCodec.Reader(value);
            return new Worker(reader.int64(), reader.text(), reader.int64());
        }

        boolean isOf(OwnerId who) {
            return session == who.session() && owner.equals(who.owner());
        }
    }

    WorkerNumbers(Workspace keys) {
        super(keys);
        this.keys = keys;
    }

    CoordinationResponse take(CoordinationRequest.AcquireWorkerNumber ask) {
        if (!keys.hasLease(ask.ownerId().session())) {
            return Rejections.sessionLost(ask.ownerId().session());
        }
        int unused = 0;
        int free = -1;
        long freeReserved = Long.MAX_VALUE;
        for (var pair : keys.range(CoordinationKeys.allWorkers(ask.pool()), ask.limit())) {
            int number = CoordinationKeys.workerNumber(pair.key());
            var worker = Worker.decode(pair.value());
            if (worker.isOf(ask.ownerId())) {
                return new CoordinationResponse.WorkerNumberGranted(number, worker.reservedMillis);
            }
            unused += number == unused ? 1 : 0;
            // The one with the earliest time: it is most likely past on every clock.
            if (worker.session == 0 && number < ask.limit() && worker.reservedMillis < freeReserved) {
                free = number;
                freeReserved = worker.reservedMillis;
            }
        }
        if (unused < ask.limit()) {
            return assign(ask, unused, 0);
        }
        return free < 0 ? Rejections.exhausted(ask.pool().toString(), ask.limit()) : assign(ask, free, freeReserved);
    }

    private CoordinationResponse assign(CoordinationRequest.AcquireWorkerNumber ask, int number, long reservedMillis) {
        var key = CoordinationKeys.worker(ask.pool(), number);
        var who = ask.ownerId();
        keys.put(key, new Worker(who.session(), who.owner(), reservedMillis).encode());
        keys.put(CoordinationKeys.sessionWorkerNumber(who.session(), key), Bytes.EMPTY);
        return new CoordinationResponse.WorkerNumberGranted(number, reservedMillis);
    }

    CoordinationResponse keep(CoordinationRequest.RenewWorkerNumber ask) {
        var key = CoordinationKeys.worker(ask.pool(), ask.number());
        var value = value(key);
        var worker = value == null ? null : Worker.decode(value);
        if (worker == null || !worker.isOf(ask.ownerId())) {
            return keys.hasLease(ask.ownerId().session())
                    ? Rejections.notTaken(ask.pool().toString(), ask.number())
                    : Rejections.sessionLost(ask.ownerId().session());
        }
        long reserved = Math.max(worker.reservedMillis, ask.untilMillis());
        if (ask.isRelease()) {
            free(ask.ownerId().session(), key, reserved);
        } else {
            keys.put(key, new Worker(worker.session, worker.owner, reserved).encode());
        }
        return new CoordinationResponse.WorkerNumberGranted(ask.number(), reserved);
    }

    private void free(long session, Bytes key, long reservedMillis) {
        keys.put(key, new Worker(0, "", reservedMillis).encode());
        keys.delete(CoordinationKeys.sessionWorkerNumber(session, key));
    }

    void leaseEnded(long session) {
        for (var pair : keys.range(CoordinationKeys.sessionWorkerNumbers(session), Integer.MAX_VALUE)) {
            var key = CoordinationKeys.worker(pair.key());
            var value = value(key);
            if (value != null) {
                free(session, key, Worker.decode(value).reservedMillis);
            }
        }
    }
}
