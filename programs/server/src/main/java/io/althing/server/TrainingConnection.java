package io.althing.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// A connection of [TrainingRequests]. The server has no client libraries of other systems, so the
/// messages are written by hand, as strings with one character for each byte.
final class TrainingConnection implements AutoCloseable {
    private static final int TIMEOUT_SECONDS = 60;

    private final Socket socket;
    private final StringBuilder unread = new StringBuilder();

    TrainingConnection(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(TIMEOUT_SECONDS * 1_000);
    }

    static TrainingConnection to(InetSocketAddress address) throws IOException {
        return new TrainingConnection(new Socket(address.getAddress(), address.getPort()));
    }

    /// Sends bytes, and reads until the received bytes contain a match of a regular expression.
    MatchResult call(String request, String expected) throws IOException {
        socket.getOutputStream().write(request.getBytes(ISO_8859_1));
        Pattern pattern = Pattern.compile(expected, Pattern.DOTALL);
        var buffer = new byte[1 << 16];
        while (true) {
            var matcher = pattern.matcher(unread.toString());
            if (matcher.find()) {
                unread.delete(0, matcher.end());
                return matcher.toMatchResult();
            }
            try {
                int count = socket.getInputStream().read(buffer);
                if (count < 0) {
                    throw new IOException("the connection was closed");
                }
                unread.append(new String(buffer, 0, count, ISO_8859_1));
            } catch (IOException e) {
                throw new IOException("the request " + request + " got only this response: " + unread, e);
            }
        }
    }

    /// Sends a request such as `PUT /path BODY`, and waits for a successful status.
    void http(String request) throws IOException {
        String[] parts = (request + " ").split(" ", 3);
        String body = parts[2].strip();
        String status = call(
                        parts[0] + " " + parts[1] + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: " + body.length()
                                + (body.startsWith("{") ? "\r\nContent-Type: application/json" : "") + "\r\n\r\n"
                                + body,
                        "HTTP/1.1 (\\d{3})")
                .group(1);
        if (!status.startsWith("2")) {
            throw new IOException("the request " + request + " has failed: " + status + unread);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    static String hex(String digits) {
        return new String(HexFormat.of().parseHex(digits), ISO_8859_1);
    }

    static String int32(int number) {
        return new String(ByteBuffer.allocate(Integer.BYTES).putInt(number).array(), ISO_8859_1);
    }

    /// Puts the length in front of some bytes, in four bytes.
    static String framed(String bytes) {
        return int32(bytes.length()) + bytes;
    }

    /// Puts the length in front of some bytes, in two bytes.
    static String shortFramed(String bytes) {
        return framed(bytes).substring(Short.BYTES);
    }

    /// Returns a field of protobuf that holds a string or a message of less than 16 KiB.
    static String field(int number, String bytes) {
        int length = bytes.length();
        String varint = length < 128 ? "" + (char) length : "" + (char) (length % 128 + 128) + (char) (length / 128);
        return (char) (number * 8 + 2) + varint + bytes;
    }

    /// A connection for gRPC, whose calls stay open until the connection is closed.
    static final class Grpc implements AutoCloseable, MethodDescriptor.Marshaller<String> {
        private final ManagedChannel channel;

        Grpc(InetSocketAddress address) {
            channel = NettyChannelBuilder.forAddress(address).usePlaintext().build();
        }

        /// Sends one message, and checks that the first response contains some bytes.
        ///
        /// @param isStream whether the client's side of the call stays open
        void call(String method, boolean isStream, String request, String expected) throws IOException {
            var response = new CompletableFuture<String>();
            var call = channel.newCall(
                    MethodDescriptor.newBuilder(this, this)
                            .setFullMethodName(method)
                            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                            .build(),
                    CallOptions.DEFAULT);
            var headers = new Metadata();
            headers.put(Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER), "training");
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onMessage(String message) {
                            response.complete(message);
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            response.complete(status.toString());
                        }
                    },
                    headers);
            call.request(Integer.MAX_VALUE);
            call.sendMessage(request);
            if (!isStream) {
                call.halfClose();
            }
            String received = response.completeOnTimeout("no response", TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join();
            if (!received.contains(expected)) {
                throw new IOException("the request " + request + " to " + method + " has failed: " + received);
            }
        }

        @Override
        public InputStream stream(String message) {
            return new ByteArrayInputStream(message.getBytes(ISO_8859_1));
        }

        @Override
        public String parse(InputStream message) {
            try {
                return new String(message.readAllBytes(), ISO_8859_1);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() {
            channel.shutdownNow();
        }
    }
}
