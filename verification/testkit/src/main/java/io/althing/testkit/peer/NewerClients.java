package io.althing.testkit.peer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Plays clients that are newer than the server: they announce a higher version, or send a request
/// that the server does not know. The resource `newer-clients.txt` has the conversations, with the
/// responses of the original systems. Tests run them against a member, and against each original
/// that they start, so the recorded responses cannot be wrong for long.
public final class NewerClients {
    /// The kinds of conversation that each protocol must have.
    public static final List<String> KINDS = List.of("higher version", "unknown request");

    private static final int TIMEOUT_MILLIS = 30_000;
    private static final Pattern TOKEN = Pattern.compile("'([^']*)'|(\\d)\\(|\\)|\\p{XDigit}+");

    /// One conversation on one connection.
    ///
    /// @param kind one of [#KINDS]
    public record Conversation(String protocol, String kind, List<String> lines) {}

    private NewerClients() {}

    /// Returns the conversations for a protocol, by its name in `--protocols`.
    public static List<Conversation> of(String protocol) {
        try (InputStream in = Objects.requireNonNull(NewerClients.class.getResourceAsStream("newer-clients.txt"))) {
            String text = new String(in.readAllBytes(), UTF_8).replaceAll("(?m)^#.*\n", "");
            return Stream.of(text.strip().split("\n\n+"))
                    .map(block -> block.replace("\n    ", " ").lines().toList())
                    .filter(lines -> lines.getFirst().startsWith(protocol + ": "))
                    .map(lines -> new Conversation(
                            protocol,
                            lines.getFirst().substring(protocol.length() + 2),
                            lines.subList(1, lines.size())))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Holds all conversations of a protocol with a server on loopback.
    ///
    /// @throws AssertionError if a response is not the recorded one
    public static void check(String protocol, int port) throws IOException {
        List<String> failures = new ArrayList<>();
        for (Conversation conversation : of(protocol)) {
            try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.setSoTimeout(TIMEOUT_MILLIS);
                hold(conversation, socket);
            } catch (AssertionError e) {
                failures.add(protocol + ", " + conversation.kind() + ": " + e.getMessage());
            }
        }
        if (!failures.isEmpty()) {
            throw new AssertionError(String.join("\n", failures));
        }
    }

    private static void hold(Conversation conversation, Socket socket) throws IOException {
        var received = new ByteArrayOutputStream();
        for (String line : conversation.lines()) {
            String[] words = line.split(" ", 2);
            String rest = words.length > 1 ? words[1] : "";
            if (!words[0].startsWith("expect")) {
                received.reset();
            }
            switch (words[0]) {
                case "send" -> socket.getOutputStream().write(bytes(TOKEN.matcher(rest)));
                case "http" -> socket.getOutputStream().write(httpRequest(rest.split(" ", 3)));
                case "grpc" -> {
                    received.writeBytes(call(socket.getPort(), rest.split(" ", 2)));
                    socket.close();
                }
                case "expect" -> await(socket, received, line, all -> find(rest, new String(all, ISO_8859_1)));
                case "expect-hex" ->
                    await(
                            socket,
                            received,
                            line,
                            all -> find(rest.replace(" ", ""), HexFormat.of().formatHex(all)));
                case "expect-end" -> awaitEnd(socket);
                default -> throw new IllegalArgumentException("a conversation has an unknown line: " + line);
            }
        }
    }

    private static boolean find(String pattern, String text) {
        return Pattern.compile(pattern, Pattern.DOTALL).matcher(text).find();
    }

    /// Converts tokens to bytes, up to the closing bracket or the end.
    private static byte[] bytes(Matcher tokens) {
        var out = new ByteArrayOutputStream();
        while (tokens.find() && !tokens.group().equals(")")) {
            if (tokens.group(1) != null) {
                out.writeBytes(tokens.group(1).getBytes(UTF_8));
            } else if (tokens.group(2) != null) {
                int lengthBytes = Integer.parseInt(tokens.group(2));
                byte[] content = bytes(tokens);
                out.writeBytes(HexFormat.of().parseHex(HexFormat.of().toHexDigits(content.length, 2 * lengthBytes)));
                out.writeBytes(content);
            } else {
                out.writeBytes(HexFormat.of().parseHex(tokens.group()));
            }
        }
        return out.toByteArray();
    }

    private static byte[] httpRequest(String[] words) {
        String body = words.length > 2 ? words[2] : "";
        return (words[0] + " " + words[1] + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\nContent-Length: "
                        + body.length() + "\r\n\r\n" + body)
                .getBytes(UTF_8);
    }

    /// Returns the name of the status of a unary call.
    private static byte[] call(int port, String[] words) {
        var marshaller = new RawMarshaller();
        var method = MethodDescriptor.newBuilder(marshaller, marshaller)
                .setFullMethodName(words[0])
                .setType(MethodDescriptor.MethodType.UNARY)
                .build();
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                        "127.0.0.1", port, InsecureChannelCredentials.create())
                .build();
        try {
            var options = CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
            var _ = ClientCalls.blockingUnaryCall(channel, method, options, bytes(TOKEN.matcher(words[1])));
            return "OK".getBytes(UTF_8);
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode().name().getBytes(UTF_8);
        } finally {
            channel.shutdownNow();
        }
    }

    private static void await(Socket socket, ByteArrayOutputStream received, String line, Predicate<byte[]> isComplete)
            throws IOException {
        while (!isComplete.test(received.toByteArray())) {
            if (!read(socket, received)) {
                throw new AssertionError("\"%s\" has failed, because the server has sent only %s (in hex: %s)"
                        .formatted(
                                line,
                                received.toString(ISO_8859_1),
                                HexFormat.of().formatHex(received.toByteArray())));
            }
        }
    }

    private static void awaitEnd(Socket socket) throws IOException {
        try {
            socket.getInputStream().readAllBytes();
        } catch (SocketTimeoutException e) {
            throw new AssertionError("the server has not closed the connection", e);
        } catch (SocketException _) {
            // A reset is an end, too.
        }
    }

    /// Reads what has arrived, and returns false if nothing more will come.
    private static boolean read(Socket socket, ByteArrayOutputStream received) throws IOException {
        try {
            byte[] buffer = new byte[4_096];
            int count = socket.getInputStream().read(buffer);
            received.write(buffer, 0, Math.max(0, count));
            return count > 0;
        } catch (SocketTimeoutException | SocketException _) {
            return false;
        }
    }

    private static final class RawMarshaller implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
