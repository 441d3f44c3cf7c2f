package io.althing.fuzz.ports;

import java.io.IOException;
import java.net.Socket;
import java.util.function.Supplier;

/// A request that is ready to be sent.
///
/// @param format the name under which its reply is counted
/// @param port the name of its port
/// @param text describes it in the report of a failure
/// @param bytes all that a client sends for it on a new connection, with the handshake
record Request(String format, String port, Supplier<String> text, byte[] bytes, Exchange exchange) {
    interface Exchange {
        /// Sends the request and waits for its reply, until its virtual thread is interrupted.
        Reply run() throws Exception;
    }

    interface Reader {
        Reply read(Socket socket) throws IOException;
    }

    /// Returns a request that has a connection of its own.
    static Request overTcp(String format, FuzzedMember.Port port, String text, byte[] bytes, Reader reader) {
        return new Request(format, port.name(), () -> text, bytes, () -> {
            try (var socket = new Socket()) {
                socket.connect(port.address());
                // A campaign would run out of local ports if they had to wait before their next use.
                socket.setSoLinger(true, 0);
                socket.getOutputStream().write(bytes);
                return reader.read(socket);
            }
        });
    }
}
