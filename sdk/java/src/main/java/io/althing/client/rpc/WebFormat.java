package io.althing.client.rpc;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Requests and responses of HTTP/1.1 in the binary format of
/// [gRPC-Web](https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-WEB.md).
final class WebFormat {
    private static final String CONTENT_TYPE = "application/grpc-web+proto";
    private static final String END_OF_HEAD = "\r\n\r\n";
    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] (\\d{3})( .*)?");
    private static final Pattern LENGTH = Pattern.compile("\r\ncontent-length: *(\\d{1,9})\r\n");
    private static final int HEAD_BYTES_MAX = 16 << 10;
    private static final int TRAILERS = 0x80;

    private WebFormat() {}

    /// The status line and headers of an HTTP response.
    ///
    /// @param status the HTTP status code
    /// @param text the whole head, in lower case
    record Head(int status, String text) {
        /// Whether the server waits for the body of the request.
        boolean isContinue() {
            return status == 100;
        }

        /// Returns whether the server rejected the request without processing it, because it does
        /// not support gRPC-Web. etcd does that. A 502 does not count, because a proxy may have
        /// lost its connection after forwarding the request.
        boolean isRefusal() {
            return status / 100 == 4 || status == 501;
        }

        boolean isInFormat() {
            return status == 200
                    && text.contains("\r\ncontent-type: " + CONTENT_TYPE)
                    && !text.contains("\r\ntransfer-encoding:");
        }

        /// Returns the content length in bytes, or [Integer#MAX_VALUE] if the content lasts until
        /// the connection closes.
        int length() {
            Matcher length = LENGTH.matcher(text);
            return length.find() ? Integer.parseInt(length.group(1)) : Integer.MAX_VALUE;
        }
    }

    record Response<A>(@Nullable A message, Status status, Metadata trailers) {}

    /// Returns a message with its length in front.
    static byte[] frame(byte[] message) throws IOException {
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(frame);
        out.writeByte(0);
        out.writeInt(message.length);
        out.write(message);
        return frame.toByteArray();
    }

    /// Returns the request line and headers. They include `expect: 100-continue`, so the server
    /// must ask for the body.
    ///
    /// @param headers the gRPC metadata; binary entries are skipped, and this client has none
    static byte[] head(String host, MethodDescriptor<?, ?> method, Metadata headers, int bodyBytes) {
        StringBuilder head = new StringBuilder("POST /" + method.getFullMethodName() + " HTTP/1.1\r\nhost: " + host
                + "\r\ncontent-type: " + CONTENT_TYPE + "\r\ncontent-length: " + bodyBytes
                + "\r\nexpect: 100-continue\r\nconnection: close");
        for (String name : headers.keys()) {
            if (!name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
                head.append("\r\n").append(name).append(": ").append(headers.get(key(name)));
            }
        }
        return head.append(END_OF_HEAD).toString().getBytes(StandardCharsets.US_ASCII);
    }

    /// Reads the status line and headers of a response.
    static Head readHead(InputStream in) throws IOException {
        StringBuilder text = new StringBuilder();
        while (text.length() < HEAD_BYTES_MAX) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException("the connection was closed before the response");
            }
            text.append((char) next);
            if (next == '\n' && text.indexOf(END_OF_HEAD, text.length() - END_OF_HEAD.length()) >= 0) {
                Matcher status = STATUS.matcher(text.substring(0, text.indexOf("\r\n")));
                if (status.matches()) {
                    return new Head(
                            Integer.parseInt(status.group(1)), text.toString().toLowerCase(Locale.ROOT));
                }
                break;
            }
        }
        throw new IOException("the response is not one of HTTP/1.1");
    }

    /// Decodes the content of a response.
    ///
    /// @throws IOException if its end is missing
    static <A> Response<A> response(byte[] content, MethodDescriptor<?, A> method) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(content));
        A message = null;
        while (true) {
            int kind = in.readUnsignedByte();
            int length = in.readInt();
            if (length < 0 || length > in.available()) {
                throw new EOFException("the connection was closed before the end of the response");
            }
            byte[] frame = in.readNBytes(length);
            if (kind == TRAILERS) {
                Metadata trailers = trailers(new String(frame, StandardCharsets.US_ASCII));
                return new Response<>(message, status(trailers), trailers);
            }
            message = method.parseResponse(new ByteArrayInputStream(frame));
        }
    }

    private static Metadata trailers(String lines) throws IOException {
        Metadata trailers = new Metadata();
        for (String line : lines.split("\r\n")) {
            int colon = line.indexOf(':');
            if (colon < 0) {
                throw new IOException("the response has a malformed trailer");
            }
            String name = line.substring(0, colon).toLowerCase(Locale.ROOT);
            if (!name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
                trailers.put(key(name), line.substring(colon + 1).strip());
            }
        }
        return trailers;
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    private static Status status(Metadata trailers) throws IOException {
        String code = trailers.get(key("grpc-status"));
        String message = trailers.get(key("grpc-message"));
        try {
            Status status = Status.fromCodeValue(Integer.parseInt(String.valueOf(code)));
            // In this encoding a plus sign stands for itself.
            return message == null
                    ? status
                    : status.withDescription(URLDecoder.decode(message.replace("+", "%2B"), StandardCharsets.UTF_8));
        } catch (IllegalArgumentException e) {
            throw new IOException("the response has no valid status", e);
        }
    }
}
