package io.althing.protocol.rocketmq.classic;

import com.google.common.util.concurrent.MoreExecutors;
import io.althing.feature.messaging.service.ConsumerLease;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.node.WriteSource;
import io.althing.node.transport.Channels;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.TcpEndpoint;
import io.althing.platform.grpc.ResponseBudget;
import io.althing.platform.waiting.WaitingCall;
import io.althing.protocol.rocketmq.remoting.RemotingCodec;
import io.althing.protocol.rocketmq.remoting.RemotingFrame;
import io.althing.protocol.rocketmq.remoting.RemotingReply;
import io.althing.protocol.rocketmq.remoting.RemotingRequest;
import io.althing.protocol.rocketmq.remoting.RemotingResult;
import io.althing.store.command.MemoryBudget;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.IdleStateEvent;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The connection of a classic client. Its requests begin in their order, on a thread that may block, because
/// signatures and decompression take milliseconds. Their responses leave in any order.
final class ClassicConnection extends SimpleChannelInboundHandler<RemotingFrame> {
    @Limit(of = "open requests of a classic client")
    private static final int OPEN_MAX = 20_000;

    /// An estimate of the memory of an open request, without its texts and its body.
    private static final int REQUEST_BYTES = 1_024;

    private static final int FIELD_BYTES = 128;

    @Limit(
            of = "waiting requests of all classic clients that have disconnected",
            unit = Limit.Unit.BYTES,
            beyond = "they are dropped")
    private static final int ABANDONED_BYTES_MAX = 16 << 20;

    /// The last offsets of a consumer that stops take less. They are never dropped.
    private static final int FEW_BYTES = 256 << 10;

    private static final long TURN_NANOS = 1_000_000;

    final Channel channel;

    /// The consumers of the client, by their group.
    final Map<String, GroupSession> groups = new ConcurrentHashMap<>();

    /// The producers of the client, by their group.
    final Map<String, ClassicProducer> producers = new ConcurrentHashMap<>();

    final Set<WaitingCall<?>> waitingPulls = ConcurrentHashMap.newKeySet();
    final ConsumerLease lease;
    final Executor inOrder;

    /// Null until a producer waits for a reply. For [#inOrder] only.
    @Nullable
    AwaitedReplies replies;

    /// Completes with the last write of an offset, which clients do not wait for.
    volatile CompletableFuture<?> lastCommit = CompletableFuture.completedFuture(null);

    private final ClassicBroker broker;
    private final ClientConnection client;

    /// The memory of the requests that have not begun.
    private final AtomicLong waitingBytes = new AtomicLong();

    private volatile boolean dropsRequests;

    /// For the event loop only.
    private int open;

    ClassicConnection(ClassicBroker broker, ClientConnection client, Channel channel) {
        this.broker = broker;
        this.client = client;
        this.channel = channel;
        this.inOrder = MoreExecutors.newSequentialExecutor(broker.context.blockingExecutor());
        this.lease = MessagingAccess.of(broker.context).consumers().newLease();
        broker.connections.add(this);
        channel.closeFuture().addListener(_ -> disconnected());
    }

    /// Clients disconnect right after requests that have no response, so these are still served.
    /// But the server no longer counts their memory, and they no longer wait for their user's rate.
    private void disconnected() {
        long left = waitingBytes.get();
        boolean isTooMuch = broker.abandonedBytes.addAndGet(left) > ABANDONED_BYTES_MAX;
        dropsRequests = left > FEW_BYTES && (isTooMuch || client.meter().pauseNanos() > 0);
        inOrder.execute(() -> {
            broker.abandonedBytes.addAndGet(-left);
            closed();
        });
    }

    InetSocketAddress localAddress() {
        return (InetSocketAddress) channel.localAddress();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, RemotingFrame request) {
        if (request.isResponse()) {
            return;
        }
        long bytes = (long) REQUEST_BYTES
                + request.body().length()
                + request.remark().length();
        for (var field : request.fields().entrySet()) {
            bytes += FIELD_BYTES + field.getKey().length() + field.getValue().length();
        }
        long heldBytes = bytes;
        hold(1, heldBytes);
        if (open > OPEN_MAX) {
            respond(request, heldBytes, RemotingResult.BUSY.reply("the client has " + OPEN_MAX + " open requests"));
            return;
        }
        waitingBytes.addAndGet(heldBytes);
        inOrder.execute(() -> serve(request, heldBytes));
    }

    private void serve(RemotingFrame request, long heldBytes) {
        waitingBytes.addAndGet(-heldBytes);
        if (dropsRequests) {
            return;
        }
        long startNanos = System.nanoTime();
        ResponseBudget.Reservation memory = broker.context.responseBudget().open();
        WriteSource.run(
                this,
                () -> Background.logFailure(begin(request)
                        .thenApply(reply -> reserved(reply, memory))
                        .exceptionally(RemotingResult::replyTo)
                        .thenAcceptAsync(reply -> respond(request, heldBytes, reply), channel.eventLoop())
                        .whenComplete((_, _) -> memory.close())));
        if (System.nanoTime() - startNanos > TURN_NANOS) {
            // A virtual thread keeps its processor until it waits, and all others share a few.
            LockSupport.parkNanos(1);
        }
    }

    /// Counts a reply while it waits for the event loop. From then on, it counts for the connection.
    private static RemotingReply reserved(RemotingReply reply, ResponseBudget.Reservation memory) {
        try {
            if (reply.body().length() > REQUEST_BYTES) {
                memory.reserve(reply.body().length());
            }
            return reply;
        } catch (MemoryBudget.Refused e) {
            throw ResponseBudget.error(e);
        }
    }

    private CompletableFuture<RemotingReply> begin(RemotingFrame request) {
        try {
            for (long nanos = client.meter().pauseNanos();
                    nanos > 0 && channel.isActive();
                    nanos = client.meter().pauseNanos()) {
                LockSupport.parkNanos(nanos);
            }
            return broker.serve(new ClassicCall(request, broker.authenticator.require(request, client), this));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /// Counts memory that outlasts its request; a negative number gives it back. Any thread.
    void keep(long bytes) {
        if (bytes != 0 && channel.isActive()) {
            channel.eventLoop().execute(() -> hold(0, bytes));
        }
    }

    private void hold(int requests, long bytes) {
        open += requests;
        if (channel.attr(TcpEndpoint.HELD_MEMORY).get() instanceof LongConsumer held) {
            held.accept(bytes);
        }
    }

    private void respond(RemotingFrame request, long heldBytes, RemotingReply reply) {
        hold(-1, -heldBytes);
        broker.count(reply);
        if (request.isOneWay()) {
            return;
        }
        var sent = channel.writeAndFlush(RemotingCodec.encode(request.response(reply)));
        if (request.code() == RemotingRequest.ROUTE.code && reply.result() == RemotingResult.UNAVAILABLE) {
            // A client asks another name server only when it has lost its connection.
            sent.addListener(ChannelFutureListener.CLOSE);
        }
    }

    /// Sends a request that has no response. Any thread.
    void tell(int code, Map<String, String> fields, Bytes body) {
        Channels.logFailure(channel.writeAndFlush(RemotingCodec.encode(RemotingFrame.oneWay(code, fields, body))));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent) {
            Channels.close(context);
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    /// Runs after the last request has begun.
    private void closed() {
        broker.connections.remove(this);
        if (replies != null) {
            replies.close();
        }
        waitingPulls.forEach(WaitingCall::cancel);
        groups.values().forEach(GroupSession::close);
        // The other consumers take over when the lease ends, and must find the last offsets.
        Background.logFailure(lastCommit.whenComplete((_, _) -> lease.close()));
    }
}
