package io.althing.platform.state;

/// The placeholder value for a table that has only keys, such as an index or a table of timers.
public record Empty() {
    public static final Empty VALUE = new Empty();
}
