package io.althing.bench.client;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;

/// A minimal ZooKeeper client with one connection for one session. ZooKeeper's own client has two
/// threads per session. Here one thread serves all sessions, so that the load leaves most of the
/// CPU to the servers.
// Netty's futures are ignored, because listeners would distort the measurement. A failed write reaches
// exceptionCaught.
@SuppressWarnings("FutureReturnValueIgnored")
public final class LoadSession extends SimpleChannelInboundHandler<ByteBuf> implements AutoCloseable {
    private static final EventLoopGroup LOOP = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int PING_MILLIS = TIMEOUT_MILLIS / 3;

    private static final int FRAME_BYTES_MAX = 16 << 20;

    private static final int PING_XID = -2;

    /// Identifies a session, so that another connection can continue it.
    public record Identity(long id, byte[] password) {
        static final Identity NEW = new Identity(0, new byte[16]);
    }

    private final CompletableFuture<LoadSession> opened;
    /// The callbacks of the requests in flight, in order. Only the event loop may access them.
    private final Deque<IntConsumer> responses = new ArrayDeque<>();

    private final Channel channel;
    private Identity identity;
    private int xid;

    /// Starts connecting. This must run on the event loop, so that the constructor ends before
    /// anything is received.
    private LoadSession(String endpoint, Identity identity, CompletableFuture<LoadSession> opened) {
        super(ByteBuf.class);

        this.opened = opened;
        this.identity = identity;
        String[] address = endpoint.split(":", 2);
        this.channel = new Bootstrap()
                .group(LOOP)
                .channel(EpollSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel created) {
                        created.pipeline()
                                .addLast(
                                        new FlushConsolidationHandler(),
                                        new LengthFieldBasedFrameDecoder(FRAME_BYTES_MAX, 0, 4, 0, 4),
                                        LoadSession.this);
                    }
                })
                .connect(new InetSocketAddress(address[0], Integer.parseInt(address[1])))
                .addListener(connected -> {
                    if (connected.isSuccess()) {
                        write(new ConnectRequest(0, 0, TIMEOUT_MILLIS, identity.id(), identity.password(), false));
                    } else {
                        opened.completeExceptionally(connected.cause());
                    }
                })
                .channel();
    }

    /// Opens a new session.
    ///
    /// @param endpoint the member's address, as `host:port`
    public static CompletableFuture<LoadSession> open(String endpoint) {
        return open(endpoint, Identity.NEW);
    }

    /// Resumes an existing session on a new connection. The future fails if the session has
    /// expired.
    public static CompletableFuture<LoadSession> open(String endpoint, Identity identity) {
        CompletableFuture<LoadSession> opened = new CompletableFuture<>();
        LOOP.execute(() -> new LoadSession(endpoint, identity, opened));
        return opened;
    }

    public Identity identity() {
        return identity;
    }

    private void send(int code, IntConsumer response, Record... request) {
        if (!channel.isActive()) {
            response.accept(Code.CONNECTIONLOSS.intValue());
        } else if (channel.eventLoop().inEventLoop()) {
            responses.add(response);
            RequestHeader header = new RequestHeader(xid++, code);
            write(Stream.concat(Stream.of(header), Arrays.stream(request)).toArray(Record[]::new));
        } else {
            channel.eventLoop().execute(() -> send(code, response, request));
        }
    }

    /// Sends a request, and returns a future that fails if the response has an error code.
    ///
    /// @param code the type of the request, from [OpCode]
    /// @param request the body of the request; some types have none
    public CompletableFuture<Void> request(int code, Record... request) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        send(
                code,
                error -> {
                    if (error == 0) {
                        end.complete(null);
                    } else {
                        end.completeExceptionally(new IOException("the response is " + Code.get(error)));
                    }
                },
                request);
        return end;
    }

    private void write(Record... records) {
        ByteBuf frame = channel.alloc().buffer();
        frame.writeInt(0);
        try (ByteBufOutputStream out = new ByteBufOutputStream(frame)) {
            BinaryOutputArchive archive = BinaryOutputArchive.getArchive(out);
            for (Record each : records) {
                each.serialize(archive, "");
            }
        } catch (IOException e) {
            throw new IllegalStateException("a buffer in memory cannot fail", e);
        }
        frame.setInt(0, frame.readableBytes() - Integer.BYTES);
        channel.writeAndFlush(frame, channel.voidPromise());
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) throws IOException {
        BinaryInputArchive in = BinaryInputArchive.getArchive(new ByteBufInputStream(frame));
        if (!opened.isDone()) {
            ConnectResponse response = new ConnectResponse();
            response.deserialize(in, "");
            connected(response);
            return;
        }
        ReplyHeader header = new ReplyHeader();
        header.deserialize(in, "");
        if (header.getXid() != PING_XID) {
            responses.remove().accept(header.getErr());
        }
    }

    private void connected(ConnectResponse response) {
        if (response.getSessionId() == 0) {
            opened.completeExceptionally(new IOException("the session has expired"));
            return;
        }
        schedulePing();
        identity = new Identity(response.getSessionId(), response.getPasswd());
        opened.complete(this);
    }

    private void schedulePing() {
        channel.eventLoop().schedule(this::ping, PING_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void ping() {
        if (channel.isActive()) {
            write(new RequestHeader(PING_XID, OpCode.ping));
            schedulePing();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        opened.completeExceptionally(new IOException("the member has closed the connection"));
        while (!responses.isEmpty()) {
            responses.remove().accept(Code.CONNECTIONLOSS.intValue());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        opened.completeExceptionally(cause);
        context.close();
    }

    /// Closes the connection. The session continues until its timeout.
    public void disconnect() {
        channel.close();
    }

    /// Ends the session. Does not wait for the response.
    @Override
    public void close() {
        send(OpCode.closeSession, _ -> {});
    }
}
