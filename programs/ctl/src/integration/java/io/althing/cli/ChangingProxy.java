package io.althing.cli;

import com.google.protobuf.Message;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/// Forwards calls in gRPC-Web, as `ctl` and other short-lived clients make them, to a member. A
/// repeated request gets the response to the first one, so a client sees no other difference than
/// the change of the response.
final class ChangingProxy extends MessageProxy {
    private static final String CONTENT_TYPE = "application/grpc-web+proto";
    private static final int PREFIX_BYTES = 5;

    static {
        // Otherwise each response waits 40 ms for an acknowledgement.
        System.setProperty("sun.net.httpserver.nodelay", "true");
    }

    private final URI member;
    private final MethodDescriptor<? extends Message, ? extends Message> method;
    private final HttpServer server;

    /// Only the server's single thread uses this map.
    private final Map<String, byte[]> known = new HashMap<>();

    ChangingProxy(URI member, MethodDescriptor<? extends Message, ? extends Message> method) throws IOException {
        this.member = member;
        this.method = method;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
        server.createContext("/", this::respond);
        server.start();
    }

    @Override
    String endpoint() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            byte[] request = exchange.getRequestBody().readAllBytes();
            String key = path + Arrays.toString(request);
            if (!known.containsKey(key)) {
                known.put(key, forward(path, exchange.getRequestHeaders().getFirst("token"), request));
            }
            byte[] response = known.get(key);
            // An error has only a frame with trailers.
            if (path.equals("/" + method.getFullMethodName()) && response[0] == 0) {
                requests.add(method.parseRequest(firstMessage(request)));
                response = changed(response);
            }
            exchange.getResponseHeaders().add("content-type", CONTENT_TYPE);
            exchange.sendResponseHeaders(200, response.length);
            exchange.getResponseBody().write(response);
        }
    }

    private byte[] forward(String path, String token, byte[] request) throws IOException {
        var connection = (HttpURLConnection) member.resolve(path).toURL().openConnection();
        connection.setRequestProperty("content-type", CONTENT_TYPE);
        if (token != null) {
            connection.setRequestProperty("token", token);
        }
        connection.setDoOutput(true);
        connection.getOutputStream().write(request);
        try (InputStream response = connection.getInputStream()) {
            return response.readAllBytes();
        }
    }

    private byte[] changed(byte[] frames) {
        byte[] message = pass(method.parseResponse(firstMessage(frames))).toByteArray();
        int trailers = PREFIX_BYTES + firstLength(frames);
        return ByteBuffer.allocate(PREFIX_BYTES + message.length + frames.length - trailers)
                .put((byte) 0)
                .putInt(message.length)
                .put(message)
                .put(frames, trailers, frames.length - trailers)
                .array();
    }

    private static InputStream firstMessage(byte[] frames) {
        return new ByteArrayInputStream(frames, PREFIX_BYTES, firstLength(frames));
    }

    private static int firstLength(byte[] frames) {
        return ByteBuffer.wrap(frames).getInt(1);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
