package io.althing.embedded;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Random;

/// Finds free ports on the loopback interface. Members need each other's addresses before they
/// start, so they cannot let the operating system choose a port when they bind.
///
/// The ports are below the range for outgoing connections, so no connection can take a port before
/// its member starts or while the member is stopped. Each process reserves its own blocks of ports.
/// The ports of `./althing up` and Kubernetes' node ports, from 30,000 on, are never returned.
/// Thread-safe.
///
/// This class is public only for `althing-testkit`. It is not part of the stable API.
public final class LoopbackPorts {
    /// Nacos' clients expect its gRPC port this far above its HTTP port.
    public static final int NACOS_GRPC_OFFSET = 1_000;

    private static final int FIRST = 10_240;
    private static final int BLOCK = 64;
    private static final int BLOCKS = (30_000 - FIRST) / BLOCK;

    private static final List<Integer> OF_LAUNCHER =
            Arrays.asList(2379, 2380, 2181, 6379, 6443, 7079, 7080, 8080, 8081, 8091, 8500, 8600, 8848, 9848, 9876);

    /// A socket on the first port of each reserved block. It stays open as long as this process
    /// runs, so that other processes skip the block.
    private static final List<ServerSocket> RESERVED = new ArrayList<>();

    private static final Deque<Integer> SINGLE = new ArrayDeque<>();

    /// The lower ports of pairs, whose upper ports are reserved too.
    private static final Deque<Integer> PAIRED = new ArrayDeque<>();

    private LoopbackPorts() {}

    /// Returns `count` different ports, none of which was returned before.
    ///
    /// @throws IOException if no ports are left
    public static synchronized List<Integer> take(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        while (ports.size() < count) {
            int port = next(SINGLE, 0);
            if (isUsable(port)) {
                ports.add(port);
            }
        }
        return ports;
    }

    /// Returns a port for Nacos' HTTP. The port [#NACOS_GRPC_OFFSET] above it is taken too.
    ///
    /// @throws IOException if no ports are left
    public static synchronized int takeForNacos() throws IOException {
        while (true) {
            int port = next(PAIRED, NACOS_GRPC_OFFSET);
            if (isUsable(port) && isUsable(port + NACOS_GRPC_OFFSET)) {
                return port;
            }
        }
    }

    /// Returns the next reserved port. If there is none, it reserves a block, and also the block that
    /// is `offset` ports above it.
    private static int next(Deque<Integer> reserved, int offset) throws IOException {
        int candidates = BLOCKS - offset / BLOCK;
        int start = new Random().nextInt(candidates);
        for (int i = 0; i < candidates && reserved.isEmpty(); i++) {
            int first = FIRST + (start + i) % candidates * BLOCK;
            int upper = first + offset / BLOCK * BLOCK;
            if (reserve(first, upper)) {
                for (int port = first + 1; port + offset < upper + BLOCK; port++) {
                    reserved.add(port);
                }
            }
        }
        if (reserved.isEmpty()) {
            throw new IOException("no free ports left from " + FIRST + " on");
        }
        return reserved.remove();
    }

    /// Reserves the blocks that begin at these ports, which may be equal. It reserves both or none.
    private static boolean reserve(int first, int upper) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            sockets.add(new ServerSocket(first, 1, InetAddress.getLoopbackAddress()));
            if (upper != first) {
                sockets.add(new ServerSocket(upper, 1, InetAddress.getLoopbackAddress()));
            }
            return RESERVED.addAll(sockets);
        } catch (IOException reservedByAnotherProcess) {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
            return false;
        }
    }

    /// DNS uses its port for both TCP and UDP.
    private static boolean isUsable(int port) {
        if (isOfLauncher(port)) {
            return false;
        }
        try {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            new DatagramSocket(port, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (IOException inUse) {
            return false;
        }
    }

    /// Returns whether `./althing up` may use this port. That covers the ports of its first member,
    /// such as 2379, and those ports with a leading digit, such as 22379. The fourth and later
    /// members add 2 or 4 to them.
    static boolean isOfLauncher(int port) {
        for (int offset = 0; offset <= 4; offset += 2) {
            if (OF_LAUNCHER.contains((port - offset) % 10_000)) {
                return true;
            }
        }
        return false;
    }
}
