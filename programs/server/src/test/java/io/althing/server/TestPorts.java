package io.althing.server;

import io.althing.platform.endpoint.PortProbe;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/// Finds free ports for the tests of this module. They cannot use the test kit's `FreePorts`,
/// because the test kit depends on the server.
///
/// A port that the operating system has chosen can be chosen again before the test binds it. These
/// ports are below that range, and differ from those of the test kit and of `./althing up`.
/// Thread-safe.
public final class TestPorts {
    private static final int FIRST = 3_400;
    private static final int BLOCK = 200;
    private static final int BLOCKS = 10;

    /// Each process starts in its own block, so that concurrent test runs rarely meet.
    private static int next = (int) (ProcessHandle.current().pid() % BLOCKS) * BLOCK;

    private TestPorts() {}

    public static synchronized int take() throws IOException {
        for (int attempt = 0; attempt < BLOCK * BLOCKS; attempt++) {
            int port = FIRST + next++ % (BLOCK * BLOCKS);
            if (PortProbe.isFree(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))) {
                return port;
            }
        }
        throw new IOException("no free port from " + FIRST + " on");
    }
}
