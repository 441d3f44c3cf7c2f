package io.althing.cli.migrate.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/// Sends and receives the packets of MySQL's client protocol on one socket.
final class MySqlPackets implements AutoCloseable {
    /// A longer message continues in the next packet.
    private static final int PACKET_BYTES_MAX = 0xFFFFFF;

    private static final int MESSAGE_BYTES_MAX = 256 << 20;
    private static final int BUFFER_BYTES = 64 << 10;

    private Socket socket;
    private DataInputStream in;
    private OutputStream out;
    private int sequence;

    MySqlPackets(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
        this.out = new BufferedOutputStream(socket.getOutputStream());
    }

    /// Continues with TLS, and checks that the server's certificate names the host.
    void startTls(SSLContext tls, String host) throws IOException {
        var secure = (SSLSocket) tls.getSocketFactory().createSocket(socket, host, socket.getPort(), true);
        var parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secure.setSSLParameters(parameters);
        socket = secure;
        secure.startHandshake();
        in = new DataInputStream(new BufferedInputStream(secure.getInputStream(), BUFFER_BYTES));
        out = new BufferedOutputStream(secure.getOutputStream());
    }

    /// Sends the first message of a command.
    void begin(byte[] message) throws IOException {
        sequence = 0;
        send(message);
    }

    void send(byte[] message) throws IOException {
        for (int from = 0; from <= message.length; from += PACKET_BYTES_MAX) {
            int length = Math.min(PACKET_BYTES_MAX, message.length - from);
            out.write(buffer(4).putInt(length | sequence++ << 24).array());
            out.write(message, from, length);
        }
        out.flush();
    }

    /// Receives a message.
    ///
    /// @throws SqlException if the message is an error
    ByteBuffer receive() throws IOException {
        byte[] message = {};
        for (int length = PACKET_BYTES_MAX; length == PACKET_BYTES_MAX; ) {
            int header = Integer.reverseBytes(in.readInt());
            length = header & PACKET_BYTES_MAX;
            sequence = (header >>> 24) + 1;
            if (message.length + length > MESSAGE_BYTES_MAX) {
                throw new IOException("a row has more than " + MESSAGE_BYTES_MAX + " bytes");
            }
            message = Arrays.copyOf(message, message.length + length);
            in.readFully(message, message.length - length, length);
        }
        ByteBuffer received = ByteBuffer.wrap(message).order(ByteOrder.LITTLE_ENDIAN);
        if (received.get(0) != (byte) 0xFF) {
            return received;
        }
        String text = new String(message, 3, message.length - 3, UTF_8);
        boolean hasState = text.startsWith("#");
        throw new SqlException(
                Short.toUnsignedInt(received.getShort(1)),
                hasState ? text.substring(1, 6) : "HY000",
                text.substring(hasState ? 6 : 0));
    }

    static ByteBuffer buffer(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /// Reads a length-encoded number. The mark for `NULL` is read as 0.
    static long number(ByteBuffer message) {
        int first = Byte.toUnsignedInt(message.get());
        return switch (first) {
            case 0xFB -> 0;
            case 0xFC -> Short.toUnsignedInt(message.getShort());
            case 0xFD -> Short.toUnsignedInt(message.getShort()) | Byte.toUnsignedInt(message.get()) << 16;
            case 0xFE -> message.getLong();
            default -> first;
        };
    }

    static String text(ByteBuffer message, int length) {
        int from = message.position();
        message.position(from + length);
        return new String(message.array(), message.arrayOffset() + from, length, UTF_8);
    }

    /// Reads a text that ends with a zero byte, or with the message.
    static String terminatedText(ByteBuffer message) {
        int length = 0;
        while (length < message.remaining() && message.get(message.position() + length) != 0) {
            length++;
        }
        String text = text(message, length);
        message.position(Math.min(message.limit(), message.position() + 1));
        return text;
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException _) {
            // The server rolls an open transaction back in any case.
        }
    }
}
