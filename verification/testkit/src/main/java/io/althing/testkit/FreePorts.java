package io.althing.testkit;

import io.althing.embedded.LoopbackPorts;
import java.io.IOException;
import java.util.List;

/// Finds free ports on the loopback interface, which no other test on this machine gets. Both test
/// kits reserve their ports in the same way: see [LoopbackPorts]. Thread-safe.
public final class FreePorts {
    private FreePorts() {}

    /// Returns `count` different ports, none of which was returned before.
    ///
    /// @throws IOException if no ports are left
    public static List<Integer> take(int count) throws IOException {
        return LoopbackPorts.take(count);
    }
}
