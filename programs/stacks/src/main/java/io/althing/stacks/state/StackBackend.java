package io.althing.stacks.state;

import java.util.List;
import java.util.Optional;

/// Stores the state, the lock and the journal of one stack. Each method returns only after its
/// effect is durable, and throws an unchecked exception if it fails.
public interface StackBackend {
    /// The stored state, and the journal entries that go with it.
    interface Contents {
        /// Returns the state file, or an empty array if the stack has no state.
        byte[] state();

        List<byte[]> journal();
    }

    /// Writes to a stack while holding its lock. The lock is released when the writer is closed or
    /// its process dies.
    interface Writer extends AutoCloseable {
        /// Adds an entry to the journal. Several threads may call this at once.
        void append(byte[] entry);

        /// Replaces the state. If `clearsJournal` is true, also empties the journal atomically.
        void write(byte[] state, boolean clearsJournal);

        /// Returns a listener that publishes the progress of an apply to other users.
        default ApplyListener listener() {
            return ApplyListener.NONE;
        }

        @Override
        void close();
    }

    Contents read();

    /// Returns the state file of another stack, or empty if that stack has no state.
    Optional<byte[]> readOther(String name);

    /// Acquires the stack's lock, and returns the writer that holds it.
    ///
    /// @param operation the reason for the lock, which other clients can see
    Writer lock(String operation);
}
