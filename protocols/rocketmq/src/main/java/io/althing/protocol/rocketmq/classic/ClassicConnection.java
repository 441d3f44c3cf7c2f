package io.althing.protocol.rocketmq.classic;

import com.google.common.util.concurrent.MoreExecutors;
import io.althing.feature.messaging.service.ConsumerLease;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.node.WriteSource;
import io.althing.node.transport.Channels;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.endpoint.ScopeHandler;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.scope.WorkScope;
import io.althing.platform.waiting.WaitingCall;
import io.althing.protocol.rocketmq.remoting.RemotingCodec;
import io.althing.protocol.rocketmq.remoting.RemotingFrame;
import io.althing.protocol.rocketmq.remoting.RemotingReply;
import io.althing.protocol.rocketmq.remoting.RemotingRequest;
import io.althing.protocol.rocketmq.remoting.RemotingResult;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryLease;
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
import org.jspecify.annotations.Nullable;

/// The connection of a classic client. Its requests start in the order of their arrival, on a
/// thread that may block, because checking signatures and decompressing take milliseconds.
/// Responses may be sent in any order.
final class ClassicConnection extends SimpleChannelInboundHandler<RemotingFrame> {
    @Limit(of = "open requests of a classic client", per = Limit.Per.CONNECTION)
    private static final int OPEN_MAX = 20_000;

    /// The estimated memory of an open request, excluding its strings and its body.
    private static final int REQUEST_BYTES = 1_024;

    private static final int FIELD_BYTES = 128;

    /// If a closed connection has at most this many bytes of queued requests, they are always
    /// served. This covers the final offset commits of a consumer that stops.
    private static final int ALWAYS_SERVED_BYTES = 256 << 10;

    private static final long TURN_NANOS = 1_000_000;

    final Channel channel;

    /// The client's consumers, by consumer group.
    final Map<String, GroupSession> groups = new ConcurrentHashMap<>();

    /// The client's producers, by producer group.
    final Map<String, ClassicProducer> producers = new ConcurrentHashMap<>();

    final Set<WaitingCall<?>> waitingPulls = ConcurrentHashMap.newKeySet();
    final ConsumerLease lease;
    final Executor inOrder;
    final ClassicActivity activity;

    /// Forwards replies to this client. It is null until a producer waits for a reply. Accessed
    /// only on [#inOrder].
    @Nullable
    AwaitedReplies replies;

    /// Completes when the latest offset commit has been written. Clients do not wait for their
    /// commits, so later reads of offsets wait for this future.
    volatile CompletableFuture<?> lastCommit = CompletableFuture.completedFuture(null);

    private final ClassicBroker broker;
    private final ClientConnection client;

    /// The memory, in bytes, of the requests that are queued and have not started.
    private final AtomicLong waitingBytes = new AtomicLong();

    private volatile boolean dropsRequests;
    private volatile @Nullable InetSocketAddress storeHost;

    /// The number of requests without a response. Accessed only on the event loop.
    private int open;

    ClassicConnection(ClassicBroker broker, ClientConnection client, Channel channel) {
        this.broker = broker;
        this.client = client;
        this.channel = channel;
        this.activity = new ClassicActivity(client.activity());
        this.inOrder = MoreExecutors.newSequentialExecutor(broker.context.blockingExecutor());
        this.lease = MessagingAccess.of(broker.context).consumers().newLease();
        broker.connections.add(this);
        channel.closeFuture().addListener(_ -> disconnected());
    }

    /// Decides whether the queued requests of a closed connection are served or dropped. They are
    /// normally served, because clients disconnect right after sending one-way requests. But the
    /// memory limits and the user's rate limit no longer apply to them. So a large backlog is
    /// dropped if the user is being throttled, or if it does not fit into the pool for work.
    private void disconnected() {
        long left = waitingBytes.get();
        MemoryLease memory = broker.context
                .member()
                .memory(HeapShare.WORK)
                .open(client.meter().userName());
        dropsRequests = left > ALWAYS_SERVED_BYTES && (client.meter().pauseNanos() > 0 || !memory.tryReserve(left));
        inOrder.execute(() -> {
            memory.close();
            closed();
        });
    }

    ClientRoute route() {
        return ClientRoute.of(channel);
    }

    /// Returns the address that messages name as the host that stores them.
    InetSocketAddress storeHost() {
        InetSocketAddress known = storeHost;
        if (known == null) {
            known = broker.addresses.storeHost(route());
            storeHost = known;
        }
        return known;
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
        open++;
        keep(heldBytes);
        if (open > OPEN_MAX) {
            respond(request, heldBytes, RemotingResult.BUSY.reply("the client has " + OPEN_MAX + " open requests"));
            return;
        }
        waitingBytes.addAndGet(heldBytes);
        // Clients disconnect right after a one-way request, so its work does not depend on the connection.
        WorkScope scope =
                request.isOneWay() ? WorkScope.ofRequest("one-way request of RocketMQ") : ScopeHandler.scopeOf(channel);
        inOrder.execute(() -> scope.enter(() -> serve(request, heldBytes)));
    }

    private void serve(RemotingFrame request, long heldBytes) {
        waitingBytes.addAndGet(-heldBytes);
        if (dropsRequests) {
            return;
        }
        long startNanos = System.nanoTime();
        MemoryLease memory = broker.context.responseMemory().open(client.meter().userName());
        RequestActivity reported = activity.begin(request);
        WriteSource.run(
                this,
                () -> Background.logFailure(begin(request, reported)
                        .thenApply(reply -> reserved(reply, memory))
                        .exceptionally(failure -> {
                            if (RequestErrors.kindOf(failure) == ErrorKind.PERMISSION_DENIED) {
                                client.refused("rocketmq request " + request.code());
                            }
                            return RemotingResult.replyTo(failure);
                        })
                        .whenComplete((reply, _) -> ClassicActivity.end(reported, request, reply.result()))
                        .thenAcceptAsync(reply -> respond(request, heldBytes, reply), channel.eventLoop())
                        .whenComplete((_, _) -> memory.close())));
        if (System.nanoTime() - startNanos > TURN_NANOS) {
            // Yield after a long turn. A virtual thread keeps its carrier thread until it waits, and all virtual
            // threads share a few carriers.
            LockSupport.parkNanos(1);
        }
    }

    /// Reserves memory for a large reply while it waits for the event loop. After that, the reply
    /// counts towards the memory of the connection.
    private static RemotingReply reserved(RemotingReply reply, MemoryLease memory) {
        if (reply.body().length() > REQUEST_BYTES) {
            memory.reserve(reply.body().length());
        }
        return reply;
    }

    private CompletableFuture<RemotingReply> begin(RemotingFrame request, RequestActivity reported) {
        try {
            for (long nanos = client.meter().pauseNanos();
                    nanos > 0 && channel.isActive();
                    nanos = client.meter().pauseNanos()) {
                LockSupport.parkNanos(nanos);
            }
            Caller caller = broker.authenticator.require(request, client);
            reported.user(caller);
            return broker.serve(new ClassicCall(request, caller, this, reported));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /// Charges the connection for memory. A negative number releases memory. Any thread may call
    /// this method.
    void keep(long bytes) {
        ScopeHandler.scopeOf(channel).memory().hold(bytes);
    }

    private void respond(RemotingFrame request, long heldBytes, RemotingReply reply) {
        open--;
        keep(-heldBytes);
        broker.count(reply);
        if (request.isOneWay()) {
            return;
        }
        var sent = channel.writeAndFlush(RemotingCodec.encode(request.response(reply)));
        if (request.code() == RemotingRequest.ROUTE.code && reply.result() == RemotingResult.UNAVAILABLE) {
            // Close the connection, because only that makes the client try another name server.
            sent.addListener(ChannelFutureListener.CLOSE);
        }
    }

    /// Sends a one-way request to the client. Any thread may call this method.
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

    /// Releases the subscriptions and the lease of a closed connection. Runs after its last request
    /// has started.
    private void closed() {
        broker.connections.remove(this);
        if (replies != null) {
            replies.close();
        }
        waitingPulls.forEach(WaitingCall::cancel);
        groups.values().forEach(GroupSession::close);
        // Wait for the last commit. Other consumers take over when the lease ends, and must see the final offsets.
        Background.logFailure(lastCommit.whenComplete((_, _) -> lease.close()));
    }
}
