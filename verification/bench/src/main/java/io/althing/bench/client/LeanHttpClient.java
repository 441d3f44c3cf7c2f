package io.althing.bench.client;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Locale;
import java.util.function.ObjIntConsumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// A minimal HTTP/1.1 client with one connection to a port on the loopback interface. It neither
/// parses JSON nor decompresses, because it shares the processors with the server. Only one thread
/// may use it, but any thread may close it.
public final class LeanHttpClient implements Closeable {
    private static final int BUFFER_BYTES = 16 << 10;
    private static final int ERROR_CHARACTERS_MAX = 400;

    private final Socket plain;
    private final Socket socket;
    private final InputStream in;
    private final String headers;
    private final byte[] buffer = new byte[BUFFER_BYTES];

    /// Connects to the port.
    ///
    /// @param tls the TLS context, or null for plain HTTP
    /// @param token a bearer token, or an empty string to send none
    public LeanHttpClient(int port, @Nullable SSLContext tls, String token) throws IOException {
        plain = new Socket(InetAddress.getLoopbackAddress(), port);
        plain.setTcpNoDelay(true);
        socket = tls == null ? plain : tls.getSocketFactory().createSocket(plain, "127.0.0.1", port, true);
        in = new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES);
        headers = "Host: 127.0.0.1:" + port
                + "\r\nUser-Agent: bench\r\nAccept: application/json\r\nContent-Type: application/json\r\n"
                + (token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n");
    }

    /// Returns a TLS context that accepts any certificate. The benchmark has started the servers
    /// itself, and their certificates are self-signed.
    public static SSLContext trustingAll() throws IOException {
        try {
            var tls = SSLContext.getInstance("TLS");
            tls.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
            return tls;
        } catch (GeneralSecurityException e) {
            throw new IOException("TLS is not available", e);
        }
    }

    /// Sends a request, and returns the body of the response.
    ///
    /// @param body the body of the request, in ASCII
    /// @throws IOException if the request fails or the response has an error status
    public String call(String method, String path, String body) throws IOException {
        return text(begin(method, path, body));
    }

    private String text(long length) throws IOException {
        var text = new StringBuilder();
        read(length, (bytes, count) -> text.append(new String(bytes, 0, count, StandardCharsets.ISO_8859_1)));
        return text.toString();
    }

    /// Sends a request, and reads the headers of the response. Returns the length of the body, or
    /// -1 if it is chunked. The caller must then call [#read].
    ///
    /// @throws IOException if the request fails or the response has an error status
    public long begin(String method, String path, String body) throws IOException {
        String request = method + " " + path + " HTTP/1.1\r\n" + headers + "Content-Length: " + body.length()
                + "\r\n\r\n" + body;
        socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
        String status = line();
        long length = -1;
        for (String header = line(); !header.isEmpty(); header = line()) {
            if (header.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
                length =
                        Long.parseLong(header.substring(header.indexOf(':') + 1).strip());
            }
        }
        if (!status.startsWith("HTTP/1.1 20")) {
            String error = text(length);
            throw new IOException(method + " " + path + ": " + status + " "
                    + error.substring(0, Math.min(error.length(), ERROR_CHARACTERS_MAX)));
        }
        return length;
    }

    /// Reads the body of a response, and passes it to the reader piece by piece, each as a buffer
    /// and a length.
    ///
    /// @param length the value that [#begin] returned
    public void read(long length, ObjIntConsumer<byte[]> reader) throws IOException {
        if (length >= 0) {
            pass(length, reader);
            return;
        }
        for (long size = -1; size != 0; line()) {
            size = Long.parseLong(line(), 16);
            pass(size, reader);
        }
    }

    private void pass(long length, ObjIntConsumer<byte[]> reader) throws IOException {
        for (long left = length; left > 0; ) {
            int count = in.read(buffer, 0, (int) Math.min(left, buffer.length));
            if (count < 0) {
                throw new EOFException("the server has closed the connection");
            }
            reader.accept(buffer, count);
            left -= count;
        }
    }

    private String line() throws IOException {
        var line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the server has closed the connection");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        plain.close();
    }
}
