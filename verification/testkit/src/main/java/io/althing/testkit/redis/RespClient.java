package io.althing.testkit.redis;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// A connection to a Redis server that returns each reply as one line of text with RESP's type
/// markers, such as `*[$a, :1, _]`. Each character in a string stands for one byte. Not
/// thread-safe.
public final class RespClient implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;

    private final Socket socket;
    private final InputStream in;

    /// Connects to a port on loopback.
    public RespClient(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    public RespClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        this.in = new BufferedInputStream(socket.getInputStream());
    }

    /// Encodes a command in RESP, as a string with one character per byte.
    public static String encode(List<String> words) {
        var text = new StringBuilder("*").append(words.size()).append("\r\n");
        words.forEach(word -> text.append('$')
                .append(word.length())
                .append("\r\n")
                .append(word)
                .append("\r\n"));
        return text.toString();
    }

    /// Sends a command whose words are separated by spaces, and returns its reply.
    public String run(String line) throws IOException {
        return call(line.split(" ", -1));
    }

    /// Sends a command, and returns its reply.
    public String call(String... words) throws IOException {
        send(encode(List.of(words)));
        return read();
    }

    /// Sends bytes without waiting for a reply.
    public void send(String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }

    /// Reads the next reply or pushed message. A RESP2 null is returned as `$-1` or `*-1`.
    ///
    /// @throws EOFException if the server has closed the connection
    public String read() throws IOException {
        String line = readLine();
        char type = line.charAt(0);
        if ("$=*~>%".indexOf(type) < 0 || line.endsWith("-1")) {
            return line;
        }
        int length = Integer.parseInt(line.substring(1));
        if (type == '$' || type == '=') {
            String text = new String(in.readNBytes(length), StandardCharsets.ISO_8859_1);
            readLine();
            return type + text;
        }
        var elements = new ArrayList<String>();
        for (int i = type == '%' ? 2 * length : length; i > 0; i--) {
            elements.add(read());
        }
        return type + elements.toString();
    }

    private String readLine() throws IOException {
        var line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the server has closed the connection");
            }
            line.append((char) next);
        }
        return line.substring(0, line.length() - 1);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
