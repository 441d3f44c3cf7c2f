package io.althing.bench.client;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Matches numbered changes, such as messages, with their arrival at receivers. Thread-safe.
public final class Arrivals {
    /// A change on its way. Numbers begin at 1.
    public record Change(long number, AtomicInteger missing, CompletableFuture<Boolean> arrival) {
        /// Writes the number into the first eight bytes of a value.
        public byte[] stamp(byte[] value) {
            return ByteBuffer.wrap(value).putLong(number).array();
        }
    }

    private final AtomicLong lastNumber = new AtomicLong();
    private final Map<Long, Change> expected = new ConcurrentHashMap<>();

    public Change expect(int receivers) {
        var change = new Change(lastNumber.incrementAndGet(), new AtomicInteger(receivers), new CompletableFuture<>());
        expected.put(change.number, change);
        return change;
    }

    /// Records that one more receiver has a change. Unknown numbers are ignored.
    public void arrived(long number) {
        Change change = expected.get(number);
        if (change != null && change.missing.decrementAndGet() == 0) {
            expected.remove(number);
            change.arrival.complete(true);
        }
    }
}
