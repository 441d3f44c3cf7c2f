package io.althing.bench.harness;

import io.althing.testkit.load.LoadDriver.Request;

/// A load that repeats one kind of request.
public interface Traffic extends Load {
    /// Connects the clients, and writes the data that they need.
    Request connect(Turn turn) throws Exception;

    @Override
    default void run(Turn turn) throws Exception {
        TrafficPhases.run(turn, connect(turn));
    }
}
