package io.althing.platform.state;

/// The value in a table whose keys say everything, such as an index or a table of timers.
public record Empty() {
    public static final Empty VALUE = new Empty();
}
