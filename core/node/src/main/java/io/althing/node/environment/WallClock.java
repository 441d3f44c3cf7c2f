package io.althing.node.environment;

/// A clock that shows the milliseconds since 1970. The wall clocks of members can differ, and can
/// jump in either direction.
@FunctionalInterface
public interface WallClock {
    long millis();
}
