package io.althing.testkit;

import io.althing.node.environment.FatalErrorHandler;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Fails the test if a member halts, or if a command fails with an exception when it is applied.
record FailOnDefect(int member, Consumer<AssertionError> fail) implements FatalErrorHandler {
    @Override
    public void halt(String reason, @Nullable Throwable cause) {
        fail.accept(new AssertionError("member " + member + " halted: " + reason, cause));
    }

    @Override
    public void contained(String reason, RuntimeException cause) {
        fail.accept(new AssertionError("at member " + member + ", " + reason, cause));
    }
}
