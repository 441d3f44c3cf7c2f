package io.althing.lab.stage;

/// A request of a client.
///
/// @param name `v3` for the third request if it writes that value, and `r3` if it reads
public record StageRequest(String name, int node) {
    /// The result of a read before all writes.
    public static final String NO_VALUE = "∅";

    public boolean isWrite() {
        return isWrite(name);
    }

    public static boolean isWrite(String name) {
        return name.startsWith("v");
    }
}
