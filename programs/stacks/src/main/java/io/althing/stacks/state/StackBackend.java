package io.althing.stacks.state;

import java.util.List;

/// Keeps the state, the lock and the journal of one stack. Each method returns when its effect is
/// durable, and throws an unchecked exception otherwise.
public interface StackBackend {
    /// The stored state, and the journal entries that go with it.
    interface Contents {
        /// Returns no bytes for a stack without a state.
        byte[] state();

        List<byte[]> journal();
    }

    /// The right to write. It also ends with the process that holds it.
    interface Writer extends AutoCloseable {
        /// Adds an entry to the journal. Several threads may call this at once.
        void append(byte[] entry);

        /// Replaces the state and, if asked to, empties the journal in the same step.
        void write(byte[] state, boolean clearsJournal);

        /// Returns what shows an apply to others.
        default ApplyListener listener() {
            return ApplyListener.NONE;
        }

        @Override
        void close();
    }

    Contents read();

    /// @param operation what others see as the reason for the lock
    Writer lock(String operation);
}
