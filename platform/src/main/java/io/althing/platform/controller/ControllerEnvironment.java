package io.althing.platform.controller;

import io.althing.node.Member;
import io.althing.node.environment.MonotonicClock;
import io.althing.node.environment.SerialScheduler;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The dependencies through which controllers reach the outside world. The simulator supplies
/// deterministic replacements.
///
/// @param scheduler runs the controllers
/// @param blocking runs tasks that may block
/// @param provided returns the object of a type, for [ControllerContext#provided]
/// @param onDefect is called with a controller's name and an exception that indicates a bug, as
///     opposed to a failed request, an I/O error or a timeout
/// @param crashGuard protects [ControllerContext#workOn]; null to run that work unprotected
public record ControllerEnvironment(
        Member member,
        SerialScheduler scheduler,
        MonotonicClock clock,
        RandomGenerator random,
        Executor blocking,
        Function<Class<?>, Object> provided,
        BiConsumer<String, Throwable> onDefect,
        @Nullable CrashGuard crashGuard) {

    /// Returns whether the controllers run in a [io.althing.platform.scope.WorkScope]. Without a
    /// crash guard they do not, because the simulator must not depend on measurements.
    boolean hasScopes() {
        return crashGuard != null;
    }
}
