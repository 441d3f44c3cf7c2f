package io.althing.platform.controller;

import io.althing.node.Member;
import io.althing.node.environment.MonotonicClock;
import io.althing.node.environment.SerialScheduler;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/// Everything outside of controllers that they use. The simulator provides its own.
///
/// @param scheduler runs the controllers
/// @param blocking runs what may block
/// @param provided returns the settings or the I/O of a type
/// @param onDefect receives the name of a controller and an exception that no fault outside of it explains
public record ControllerEnvironment(
        Member member,
        SerialScheduler scheduler,
        MonotonicClock clock,
        RandomGenerator random,
        Executor blocking,
        Function<Class<?>, Object> provided,
        BiConsumer<String, Throwable> onDefect) {}
