package io.althing.client.coordination;

import io.althing.client.counter.DistributedBarrier;
import io.althing.client.counter.DistributedLatch;
import io.althing.client.counter.DistributedNumber;
import io.althing.client.id.SegmentSource;
import io.althing.client.rate.Rate;
import io.althing.client.rate.RateLimiter;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;

/// Shared counters by name, and tools built on them. Everything with the same name uses the same
/// counter, so use different names for different purposes.
public final class Numbers {
    private final Rpc rpc;
    private final Sessions sessions;

    public Numbers(Rpc rpc, Sessions sessions) {
        this.rpc = rpc;
        this.sessions = sessions;
    }

    /// A counter with add, set, and compare-and-set. With [DistributedNumber#increment()] alone it
    /// is a strict sequence: each number once, in the order of the log, without gaps.
    public DistributedNumber number(String name) {
        return new DistributedNumber(rpc, name);
    }

    /// A latch that opens when it is counted down to zero.
    public DistributedLatch latch(String name) {
        return new DistributedLatch(number(name));
    }

    /// A barrier that blocks clients until it is lifted.
    public DistributedBarrier barrier(String name) {
        return new DistributedBarrier(number(name));
    }

    /// Segments of ids, from 1 on, for [io.althing.client.id.SegmentIds]: one request per segment.
    /// No number is assigned twice.
    public SegmentSource segments(String name) {
        DistributedNumber number = number(name);
        return count -> number.add(count)
                .map(after -> new SegmentSource.Segment(after - count + 1, after + 1))
                .future();
    }

    /// A rate limit that all clients with this name share. They must use the same rate: a different
    /// one replaces the rate for all. Create one object per process, because each takes permits in
    /// advance.
    public RateLimiter rateLimiter(String name, Rate rate) {
        return RateLimiter.of(rpc, name, rate);
    }

    /// Assigns a worker number that no other worker has, for [io.althing.client.id.Snowflakes].
    /// Close it to release it; it is also released with the client's default session.
    ///
    /// Fails with [io.althing.client.error.OverloadedException] if all numbers are assigned.
    ///
    /// @param pool each pool has its own numbers
    /// @param limit numbers are below this: 1024 for ten bits; at most 65,536
    public Answer<LeasedWorkerNumber> workerNumber(String pool, int limit) {
        return workerNumber(pool, limit, LeasedWorkerNumber.Times.USUAL);
    }

    Answer<LeasedWorkerNumber> workerNumber(String pool, int limit, LeasedWorkerNumber.Times times) {
        return sessions.own().then(session -> LeasedWorkerNumber.take(rpc, session, pool, limit, times));
    }
}
