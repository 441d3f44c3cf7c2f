package io.althing.server;

import io.althing.platform.endpoint.PortProbe;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/// Finds free ports for the tests of this module. They cannot use the test kit's `FreePorts`,
/// because the test kit depends on the server.
///
/// A port that the operating system has chosen can be chosen again before the test binds it. These
/// ports are below that range, and differ from those of the test kit and of `./althing up`.
/// Several JVMs run these tests at the same time, so each reserves its own blocks of ports.
/// Thread-safe.
public final class TestPorts {
    private static final int FIRST = 3_400;
    private static final int BLOCK = 50;
    private static final int BLOCKS = 40;

    /// A socket on the first port of each reserved block. It stays open as long as this process
    /// runs, so that other processes skip the block.
    private static final List<ServerSocket> RESERVED = new ArrayList<>();

    private static int next;
    private static int endOfBlock;

    private TestPorts() {}

    /// Returns a port that no other test on this machine gets while this process runs.
    public static synchronized int take() throws IOException {
        while (true) {
            if (next == endOfBlock) {
                reserveBlock();
            }
            int port = next++;
            if (PortProbe.isFree(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))) {
                return port;
            }
        }
    }

    private static void reserveBlock() throws IOException {
        for (int first = FIRST; first < FIRST + BLOCK * BLOCKS; first += BLOCK) {
            try {
                RESERVED.add(new ServerSocket(first, 1, InetAddress.getLoopbackAddress()));
                next = first + 1;
                endOfBlock = first + BLOCK;
                return;
            } catch (BindException _) {
                // This block is reserved already, so the next one is tried.
            }
        }
        throw new IOException("no free ports left from " + FIRST + " on");
    }
}
