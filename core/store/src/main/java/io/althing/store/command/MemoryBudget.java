package io.althing.store.command;

import io.althing.store.command.CommandResult.Failure;
import io.althing.store.data.KeyValue;

/// The memory that a response may use while it is built and sent. Reads reserve it before they use
/// it, so that a huge range is refused and does not exhaust the heap.
@FunctionalInterface
public interface MemoryBudget {
    /// A budget without a limit, for reads that are known to be small.
    MemoryBudget UNBOUNDED = bytes -> {};

    /// The estimated overhead in bytes of one key-value pair, as an object and in the response
    /// message.
    long PAIR_BYTES = 192;

    /// Reserves memory for the response.
    ///
    /// @param bytes the amount; 0 only checks that the client is still waiting
    /// @throws Refused if the limit is reached or the client has cancelled the request
    void reserve(long bytes);

    /// Returns a budget that reserves nothing more, but still detects a cancelled request. Use it
    /// to read data whose memory is already reserved.
    default MemoryBudget alreadyReserved() {
        return bytes -> reserve(0);
    }

    /// Returns a budget of a fixed size, which is not thread-safe.
    static MemoryBudget of(long bytesMax, Failure refusal) {
        long[] left = {bytesMax};
        return bytes -> {
            if (bytes > left[0]) {
                throw new Refused(refusal);
            }
            left[0] -= bytes;
        };
    }

    /// Returns how many bytes to reserve for a pair, not counting its value.
    static long sizeWithoutValue(KeyValue pair) {
        return PAIR_BYTES + pair.key().length();
    }

    /// Thrown when memory cannot be reserved. The response is then abandoned.
    final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final Failure failure;

        public Refused(Failure failure) {
            super(failure.name(), null, false, false);
            this.failure = failure;
        }

        public Failure failure() {
            return failure;
        }
    }
}
