package io.althing.node.environment;

import io.althing.raft.Promise;
import java.nio.ByteBuffer;

/// A member's [Promise], which is its term, its vote and the entries that it has acknowledged,
/// together with the *run* in which it made the promise. A run is the time from a start of the
/// member to its next start.
///
/// @param runNumber counts the starts on a data directory. A number is used twice if the directory
///     is replaced by an older copy of itself
/// @param runId a random number, which never repeats
public record RunPromise(long runNumber, long runId, Promise promise) {
    /// Stands for a member of which nothing is known.
    public static final RunPromise NONE = new RunPromise(0, 0, Promise.NONE);

    /// The size of the encoding, which is the same in messages and on disk.
    public static final int BYTES = 4 * Long.BYTES + 1;

    public boolean isSameRun(RunPromise other) {
        return runId == other.runId && runNumber == other.runNumber;
    }

    /// Returns this run with a promise that also covers `more`.
    public RunPromise merge(Promise more) {
        return promise.covers(more) ? this : new RunPromise(runNumber, runId, promise.merge(more));
    }

    public byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .putLong(runNumber)
                .putLong(runId)
                .putLong(promise.term())
                .put((byte) (promise.hasVoted() ? 1 : 0))
                .putLong(promise.index())
                .array();
    }

    public static RunPromise decode(ByteBuffer in) {
        return new RunPromise(in.getLong(), in.getLong(), new Promise(in.getLong(), in.get() != 0, in.getLong()));
    }
}
