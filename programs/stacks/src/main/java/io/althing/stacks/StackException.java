package io.althing.stacks;

import java.util.Collection;
import java.util.List;

/// Thrown when a stack cannot be planned or applied. The message is meant for users, and has one
/// problem per line.
public final class StackException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public StackException(String problem) {
        super(problem, null, false, false);
    }

    public StackException(Collection<String> problems) {
        this(String.join("\n", problems));
    }

    public List<String> problems() {
        return String.valueOf(getMessage()).lines().toList();
    }
}
