package io.althing.node.transport;

import io.althing.node.environment.Peer;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends requests to members and waits for the responses, each on its own connection. Blocks.
public final class PeerQueryClient implements AutoCloseable {
    /// A reachable machine accepts a connection within this time, even if it is busy.
    private static final long CONNECT_MILLIS_MAX = 1_000;

    private static final String NO_MEMBER = "the response is not that of a member: ";

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("join", true), NettyChannels.ioHandlerFactory());
    private final @Nullable PeerTls tls;

    /// Creates a client with its own network thread.
    ///
    /// @param tls required if any endpoint is encrypted
    public PeerQueryClient(@Nullable PeerTls tls) {
        this.tls = tls;
    }

    /// Asks the member at an endpoint for its cluster's id and members.
    ///
    /// @throws IOException if no member responds in time
    public ClusterInfo ask(Peer.Endpoint where, Duration timeout) throws IOException {
        return clusterInfo(where, request -> request.writeLong(ClusterInfo.MAGIC), timeout);
    }

    /// Asks a process that waits to join a cluster to create one.
    ///
    /// @throws IOException if no such process responds in time
    public void requestCreation(Peer.Endpoint where, Duration timeout) throws IOException {
        clusterInfo(where, request -> request.writeLong(ClusterInfo.CREATE_MAGIC), timeout);
    }

    /// Asks the member at an endpoint to replace a damaged member, and returns the members
    /// including the new one.
    ///
    /// @throws IOException if no member responds in time, or if it refuses; the message gives the
    ///     reason
    public ClusterInfo ask(Peer.Endpoint where, ReplacementRequest request, Duration timeout) throws IOException {
        return clusterInfo(where, request::encode, timeout);
    }

    /// Asks the member at an endpoint for information about itself, and returns the text of its
    /// response.
    ///
    /// @throws IOException if the member does not respond in time, or does not support the request
    public String ask(Peer.Endpoint where, MemberInfoRequest request, Duration timeout) throws IOException {
        return text(where, request::encode, timeout);
    }

    /// Asks the member at an endpoint for its part of a view, and returns the text of its response.
    ///
    /// @throws IOException if the member does not respond in time, or does not support the request
    public String ask(Peer.Endpoint where, MemberInfoRequest.ViewQuery request, Duration timeout) throws IOException {
        return text(where, request::encode, timeout);
    }

    private ClusterInfo clusterInfo(Peer.Endpoint where, Consumer<ByteBuf> request, Duration timeout)
            throws IOException {
        try {
            return ClusterInfo.decode(text(where, request, timeout));
        } catch (IllegalArgumentException e) {
            throw new IOException(NO_MEMBER + e.getMessage(), e);
        }
    }

    private String text(Peer.Endpoint where, Consumer<ByteBuf> request, Duration timeout) throws IOException {
        SocketAddress address = NettyChannels.resolve(where.address());
        PeerTls encryption = where.isEncrypted() ? tls : null;
        if (where.isEncrypted() && encryption == null) {
            throw new IOException("it requires TLS; set --peer-cert-file or --peer-auto-tls");
        }
        CompletableFuture<String> answer = new CompletableFuture<>();
        var connected = new Bootstrap()
                .group(loop)
                .channel(NettyChannels.clientChannelType(address))
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) Math.min(timeout.toMillis(), CONNECT_MILLIS_MAX))
                .handler(NettyChannels.initializer(channel -> {
                    if (encryption != null) {
                        channel.pipeline().addLast(encryption.dialling(where));
                    }
                    channel.pipeline().addLast(new QueryHandler(request, answer));
                }))
                .connect(address);
        connected.addListener(done -> {
            if (!done.isSuccess()) {
                answer.completeExceptionally(done.cause());
            }
        });
        try {
            return answer.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new IOException(String.valueOf(cause.getMessage()), e);
        } catch (TimeoutException e) {
            throw new IOException("no response within " + timeout.toMillis() + " ms", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            Channels.close(connected.channel());
        }
    }

    /// Stops the client's thread after a short quiet period, because a slow TLS handshake may still
    /// be running on another thread.
    @Override
    public void close() {
        Channels.logFailure(loop.shutdownGracefully());
    }

    private static final class QueryHandler extends ByteToMessageDecoder {
        private final Consumer<ByteBuf> request;
        private final CompletableFuture<String> answer;

        QueryHandler(Consumer<ByteBuf> request, CompletableFuture<String> answer) {
            this.request = request;
            this.answer = answer;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            ByteBuf out = context.alloc().buffer(ReplacementRequest.BYTES);
            request.accept(out);
            Channels.logFailure(context.writeAndFlush(out));
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (in.readableBytes() < ClusterInfo.HEAD_BYTES) {
                return;
            }
            int length = in.getInt(in.readerIndex());
            if (length < 0 || length > ClusterInfo.ANSWER_BYTES_MAX) {
                throw new IllegalArgumentException("invalid length " + length);
            }
            if (in.readableBytes() >= ClusterInfo.HEAD_BYTES + length) {
                in.skipBytes(Integer.BYTES);
                int checksum = in.readInt();
                byte[] text = new byte[length];
                in.readBytes(text);
                if (checksum != ClusterInfo.checksum(text)) {
                    throw new IllegalArgumentException("it does not match its checksum");
                }
                answer.complete(new String(text, StandardCharsets.UTF_8));
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) throws Exception {
            super.channelInactive(context);
            answer.completeExceptionally(new IOException("it closed the connection without a response"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            String reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
            answer.completeExceptionally(new IOException(NO_MEMBER + reason, cause));
            Channels.close(context);
        }
    }
}
