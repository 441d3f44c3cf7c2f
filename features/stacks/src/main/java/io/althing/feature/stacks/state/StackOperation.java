package io.althing.feature.stacks.state;

import io.althing.platform.encoding.Validated;

/// What changes stacks.
public sealed interface StackOperation {
    /// A change of one stack.
    ///
    /// @param user the member takes it from the login; empty for none
    record Request(String name, String user, StackChange change) implements StackOperation, Validated {
        @Override
        public void validate() {
            StackNames.checked(name);
        }
    }

    /// Removes waiting clients that have given up, and chunks that no version has.
    record RemoveDue() implements StackOperation {}
}
