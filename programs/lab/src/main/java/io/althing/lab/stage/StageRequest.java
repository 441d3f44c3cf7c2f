package io.althing.lab.stage;

/// A client's read or write at one node.
///
/// @param name identifies the request. The third request is named `v3` if it is a write, and `r3`
///     if it is a read. A write stores its own name as the value
public record StageRequest(String name, int node) {
    /// The result of a read if nothing has been written yet.
    public static final String NO_VALUE = "∅";

    public boolean isWrite() {
        return isWrite(name);
    }

    public static boolean isWrite(String name) {
        return name.startsWith("v");
    }
}
