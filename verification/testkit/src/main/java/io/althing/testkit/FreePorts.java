package io.althing.testkit;

import io.althing.platform.endpoint.PortProbe;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/// Finds free ports on the loopback interface. Members need each other's addresses before they
/// start, so they cannot let the operating system choose a port when they bind.
///
/// The ports are below the range for outgoing connections, so no connection can take a port before
/// its member starts or while the member is stopped. Each process reserves its own blocks of ports.
/// The ports of `./althing up` and Kubernetes' node ports, from 30,000 on, are never returned.
/// Thread-safe.
public final class FreePorts {
    private static final int FIRST = 10_240;
    private static final int BLOCK = 64;
    private static final int BLOCKS = (30_000 - FIRST) / BLOCK;

    private static final Set<Integer> OF_LAUNCHER =
            Set.of(2379, 2380, 2181, 6379, 6443, 7079, 7080, 8080, 8081, 8091, 8500, 8600, 8848, 9848, 9876);

    /// A socket on the first port of each reserved block. It stays open as long as this process
    /// runs, so that other processes skip the block.
    private static final List<ServerSocket> RESERVED = new ArrayList<>();

    private static int next;
    private static int end;

    private FreePorts() {}

    /// Returns `count` different ports, none of which was returned before.
    ///
    /// @throws IOException if no ports are left
    public static synchronized List<Integer> take(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        while (ports.size() < count) {
            if (next == end) {
                takeBlock();
            }
            if (!isOfLauncher(next)
                    && PortProbe.isFree(new InetSocketAddress(InetAddress.getLoopbackAddress(), next))) {
                ports.add(next);
            }
            next++;
        }
        return ports;
    }

    private static void takeBlock() throws IOException {
        int start = new Random().nextInt(BLOCKS);
        for (int i = 0; i < BLOCKS; i++) {
            int first = FIRST + (start + i) % BLOCKS * BLOCK;
            try {
                RESERVED.add(new ServerSocket(first, 1, InetAddress.getLoopbackAddress()));
                next = first + 1;
                end = first + BLOCK;
                return;
            } catch (IOException _) {
                // Another process has reserved this block.
            }
        }
        throw new IOException("no free ports left from " + FIRST + " on");
    }

    /// Returns whether `./althing up` may use this port. That covers the ports of its first member,
    /// such as 2379, and those ports with a leading digit, such as 22379. The fourth and later
    /// members add 2 or 4 to them.
    static boolean isOfLauncher(int port) {
        return IntStream.of(0, 2, 4).anyMatch(offset -> OF_LAUNCHER.contains((port - offset) % 10_000));
    }
}
