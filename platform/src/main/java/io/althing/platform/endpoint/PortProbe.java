package io.althing.platform.endpoint;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;

/// Checks whether a server could listen on a TCP address.
///
/// The probe binds a socket, but does not listen. A child process that starts at the same moment
/// briefly holds a copy of each socket, and the copy of a listening probe would block the real server.
public final class PortProbe {
    private PortProbe() {}

    /// Throws if the address is in use, or if this process may not bind it.
    public static void requireFree(SocketAddress address) throws IOException {
        try (var socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(address);
        }
    }

    public static boolean isFree(SocketAddress address) {
        try {
            requireFree(address);
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
