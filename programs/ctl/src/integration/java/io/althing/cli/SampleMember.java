package io.althing.cli;

import com.google.protobuf.Message;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.etcd.jetcd.api.MemberListResponse;
import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.BinaryOperator;

/// Responds to every unary call with a given function. Like a member, it serves gRPC and gRPC-Web
/// on one port, because `ctl` uses both.
final class SampleMember implements AutoCloseable {
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();
    private static final int PREFIX_BYTES = 5;
    private static final byte[] TRAILERS = "grpc-status:0\r\n".getBytes(StandardCharsets.US_ASCII);

    static {
        // Otherwise each response waits 40 ms for an acknowledgement.
        System.setProperty("sun.net.httpserver.nodelay", "true");
    }

    private final BinaryOperator<Message> responses;
    private final ServerSocket port = new ServerSocket(0, 0, HOST);
    private final HttpServer web = HttpServer.create(new InetSocketAddress(HOST, 0), 0);
    private final Server grpc;

    /// Starts the member.
    ///
    /// @param responses receives the request and an empty response, and returns the response
    SampleMember(BinaryOperator<Message> responses) throws IOException {
        this.responses = responses;
        web.createContext("/althing.v1.", this::respond);
        web.createContext("/etcdserverpb.", this::respond);
        web.start();
        grpc = NettyServerBuilder.forAddress(new InetSocketAddress(HOST, 0))
                .fallbackHandlerRegistry(new HandlerRegistry() {
                    @Override
                    public ServerMethodDefinition<?, ?> lookupMethod(String name, String authority) {
                        return ServerMethodDefinition.create(
                                method(name), ServerCalls.asyncUnaryCall((request, call) -> {
                                    call.onNext(response(method(name), request));
                                    call.onCompleted();
                                }));
                    }
                })
                .build()
                .start();
        Thread.startVirtualThread(this::accept);
    }

    String endpoint() {
        return "127.0.0.1:" + port.getLocalPort();
    }

    @SuppressWarnings("unchecked") // All generated methods exchange messages.
    private static MethodDescriptor<Message, Message> method(String name) {
        String[] parts = name.replace("etcdserverpb", "etcd.jetcd.api")
                .replace("althing", "althing.api")
                .split("/", 2);
        try {
            return (MethodDescriptor<Message, Message>) Class.forName("io." + parts[0] + "Grpc")
                    .getMethod("get" + parts[1] + "Method")
                    .invoke(null);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    private Message response(MethodDescriptor<Message, Message> method, Message request) {
        var marshaller = (MethodDescriptor.PrototypeMarshaller<Message>) method.getResponseMarshaller();
        Message response = responses.apply(request, marshaller.getMessagePrototype());
        if (response instanceof MemberListResponse list) {
            // Some commands connect to the members of this list.
            var reachable = list.toBuilder();
            reachable.getMembersBuilder(0).setClientURLs(0, endpoint());
            return reachable.build();
        }
        return response;
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            var method = method(exchange.getRequestURI().getPath().substring(1));
            exchange.getRequestBody().readNBytes(PREFIX_BYTES);
            byte[] message = response(method, method.parseRequest(exchange.getRequestBody()))
                    .toByteArray();
            var frames = ByteBuffer.allocate(2 * PREFIX_BYTES + message.length + TRAILERS.length);
            frames.put((byte) 0).putInt(message.length).put(message);
            frames.put((byte) 0x80).putInt(TRAILERS.length).put(TRAILERS);
            exchange.getResponseHeaders().add("content-type", "application/grpc-web+proto");
            exchange.sendResponseHeaders(200, frames.capacity());
            exchange.getResponseBody().write(frames.array());
        }
    }

    private void accept() {
        try (Socket client = port.accept()) {
            Thread.startVirtualThread(this::accept);
            byte[] start = client.getInputStream().readNBytes(3);
            boolean isHttp2 = new String(start, StandardCharsets.US_ASCII).equals("PRI");
            try (var server =
                    new Socket(HOST, isHttp2 ? grpc.getPort() : web.getAddress().getPort())) {
                server.getOutputStream().write(start);
                Thread.startVirtualThread(() -> copy(server, client));
                copy(client, server);
            }
        } catch (IOException _) {
            // The member or the client is closed.
        }
    }

    private static void copy(Socket from, Socket to) {
        try (to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // The other direction has ended.
        }
    }

    @Override
    public void close() throws IOException {
        port.close();
        web.stop(0);
        grpc.shutdownNow();
    }
}
