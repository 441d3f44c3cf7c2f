package io.althing.feature.stacks.state;

import io.althing.platform.encoding.Validated;

/// An operation of [StackModule], which is replicated through the log.
public sealed interface StackOperation {
    /// Applies a change to one stack.
    ///
    /// @param user the caller's user name, which the member takes from the login; empty for an
    ///     anonymous caller
    record Request(String name, String user, StackChange change) implements StackOperation, Validated {
        @Override
        public void validate() {
            StackNames.checked(name);
        }
    }

    /// Removes waiting clients that have stopped retrying, and expired chunks that belong to no
    /// version.
    record RemoveDue() implements StackOperation {}
}
