package io.althing.protocol.redis.connection;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.node.transport.Channels;
import io.althing.node.transport.NettyChannels;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.endpoint.ScopeHandler;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.scope.WorkScope;
import io.althing.platform.usage.ClientMeter;
import io.althing.protocol.redis.connection.PlannedReply.Awaited;
import io.althing.protocol.redis.wire.RespDecoder;
import io.althing.protocol.redis.wire.RespEncoder;
import io.althing.store.data.Limit;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Receives the commands of one client, and sends their replies in order. Commands that arrive
/// while one group of commands is executed form the next group. Use this class only on the
/// connection's event loop, except for the methods marked thread-safe.
public final class RedisConnection extends ChannelInboundHandlerAdapter {
    @Limit(
            of = "commands of a connection that share a log entry",
            per = Limit.Per.CONNECTION,
            beyond = "the others share the next one")
    static final int GROUP_COMMANDS_MAX = 256;

    private static final int GROUP_BYTES_MAX = 64 << 10;

    @Limit(
            of = "commands of a connection that wait for their turn",
            per = Limit.Per.CONNECTION,
            unit = Limit.Unit.BYTES,
            beyond = "the connection is not read")
    private static final int WAITING_BYTES_MAX = 256 << 10;

    @Limit(
            of = "messages that a subscriber has not read",
            per = Limit.Per.CONNECTION,
            unit = Limit.Unit.BYTES,
            beyond = "the connection is closed")
    private static final int UNREAD_BYTES_MAX = 8 << 20;

    private final RedisEnvironment environment;
    private final ClientMeter meter;
    private final Channel channel;
    private final WorkScope scope;
    final RedisSession session;

    private final ArrayDeque<RedisWords> waiting = new ArrayDeque<>();
    private final ArrayDeque<PlannedReply> group = new ArrayDeque<>();
    /// The commands of the replies in `group`, in the same order.
    private final ArrayDeque<RedisWords> commands = new ArrayDeque<>();

    private long groupStartNanos;
    private long waitingBytes;
    private long groupBytes;

    /// The memory of this connection as it was last reported to the server.
    private long heldBytes;

    private @Nullable RedisReply protocolError;

    /// Whether processing is paused for a response from the cluster, or for the user's rate limit.
    private boolean isBusy;

    private boolean isClosing;
    private boolean isFlushDue;
    private @Nullable ByteBuf output;

    /// Completes when the last reply has been written, or the connection is closed.
    private final CompletableFuture<@Nullable Void> outputEnded = new CompletableFuture<>();

    public RedisConnection(RedisEnvironment environment, ClientConnection client, Channel channel) {
        this.environment = environment;
        this.meter = client.meter();
        this.channel = channel;
        this.scope = ScopeHandler.scopeOf(channel);
        this.session = new RedisSession(environment, client, this);
        channel.closeFuture().addListener(_ -> {
            environment.connections.remove(this);
            outputEnded.complete(null);
            session.close();
            session.stopWaiting();
            // Free the queue now. A pending login or write can keep this object alive after the server stops
            // counting its memory.
            waiting.clear();
            commands.clear();
        });
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        channel.pipeline().addLast(new LingeringClose(environment));
        if (channel.isOpen()) {
            environment.connections.add(this);
        }
        context.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof RedisWords words && channel.isActive() && !isClosing) {
            waiting.add(words);
            environment.statistics.inputBytes.add(RespDecoder.sizeOf(words));
            waitingBytes += RedisSession.sizeOf(words);
        } else if (message instanceof RespDecoder.Malformed(var reply)) {
            protocolError = reply;
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        advance();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        // Use a new task, because Netty can call this method in the middle of a write.
        execute(this::advance);
        context.fireChannelWritabilityChanged();
    }

    private void advance() {
        while (!isBusy && (hasReply() || channel.isWritable() && (!group.isEmpty() || plan()))) {
            switch (group.element()) {
                case PlannedReply.Known(var reply) -> {
                    group.remove();
                    count(reply);
                    // A blocking pop runs alone, so any reply ends it, and its memory is no longer counted.
                    session.stopWaiting();
                    if (reply instanceof RedisReply.Failure(var text) && text.contains("NOPERM ")) {
                        session.client.refused("redis command");
                    }
                    encoder().write(reply);
                }
                case PlannedReply.Pushed(var messages) -> {
                    group.remove();
                    count(RedisReply.OK);
                    messages.forEach(encoder()::push);
                }
                case PlannedReply.Deferred(var next) ->
                    await(next, planned -> {
                        group.remove();
                        group.addFirst(RedisSession.orError(planned));
                    });
                case Awaited _ -> {
                    var operations = new ArrayList<Awaited>(group.size());
                    for (PlannedReply each : group) {
                        if (each instanceof Awaited awaited) {
                            operations.add(awaited);
                        }
                    }
                    session.tracking.executionStarted();
                    await(new OperationGroups(environment).execute(this, session.caller(), operations), this::answer);
                }
            }
            if (output != null && output.readableBytes() > GROUP_BYTES_MAX) {
                flush();
            }
        }
        flush();
        if (isClosing && !isBusy && group.isEmpty() && outputEnded.complete(null)) {
            LingeringClose.finish(channel);
        }
        boolean hasSpace = waitingBytes < WAITING_BYTES_MAX && channel.isWritable();
        // A lingering connection discards its input until the client closes it.
        channel.config().setAutoRead(isClosing ? environment.isDraining : hasSpace);
        long bytes = waitingBytes + (group.isEmpty() ? 0 : groupBytes) + session.heldBytes();
        scope.memory().hold(bytes - heldBytes);
        heldBytes = bytes;
    }

    private void count(RedisReply reply) {
        RedisWords words = commands.poll();
        environment.statistics.count(words == null ? "" : words.name(), System.nanoTime() - groupStartNanos, reply);
        if (words != null) {
            new CommandActivity(words).report(session, groupStartNanos, reply);
        }
    }

    /// Returns whether the next reply is ready. A ready reply is written even if the client does
    /// not read, because the server only counts the memory of written replies.
    private boolean hasReply() {
        return channel.isActive()
                && (group.peek() instanceof PlannedReply.Known || group.peek() instanceof PlannedReply.Pushed);
    }

    /// Takes waiting commands and plans them as the next group. Returns whether the group has any
    /// commands.
    private boolean plan() {
        long pauseNanos = waiting.isEmpty() ? 0 : meter.pauseNanos();
        if (pauseNanos > 0) {
            var turn = new CompletableFuture<Boolean>();
            schedule(() -> turn.complete(true), pauseNanos);
            await(turn, _ -> {});
            return false;
        }
        long commandsMax = Math.clamp(meter.batchMax(), 1, GROUP_COMMANDS_MAX);
        groupStartNanos = System.nanoTime();
        long bytes = 0;
        while (!isClosing && !waiting.isEmpty() && group.size() < commandsMax) {
            RedisWords words = waiting.element();
            boolean isAlone = RedisSession.needsOwnGroup(words);
            bytes += session.plannedBytes(words);
            if (!group.isEmpty() && (isAlone || bytes > GROUP_BYTES_MAX)) {
                break;
            }
            groupBytes = bytes;
            waitingBytes -= RedisSession.sizeOf(waiting.remove());
            environment.statistics.commands.increment();
            commands.add(words);
            group.add(RedisSession.orError(() -> session.plan(words)));
            if (environment.isDraining) {
                closeAfterReplies();
            }
            if (isAlone) {
                break;
            }
        }
        if (!isClosing && waiting.isEmpty() && protocolError != null) {
            group.add(new PlannedReply.Known(protocolError));
            isClosing = true;
        }
        return !group.isEmpty();
    }

    /// Replaces the first awaited operations of the group by their replies.
    private void answer(List<RedisReply> replies) {
        session.tracking.executionEnded();
        Iterator<RedisReply> left = replies.iterator();
        for (int i = group.size(); i > 0; i--) {
            PlannedReply planned = group.remove();
            group.add(planned instanceof Awaited && left.hasNext() ? new PlannedReply.Known(left.next()) : planned);
        }
        isClosing |= replies.getFirst() instanceof RedisReply.Failure && environment.sentinel.isCutOff();
    }

    private <T> void await(CompletableFuture<T> future, Consumer<T> then) {
        isBusy = true;
        Background.logFailure(future.whenComplete((result, failure) -> execute(() -> {
            if (failure != null) {
                throw RequestErrors.of(failure);
            }
            isBusy = false;
            then.accept(result);
            advance();
        })));
    }

    /// Runs a task on the event loop in the connection's scope, and closes the connection if the
    /// task throws. Thread-safe.
    void execute(Runnable task) {
        try {
            channel.eventLoop().execute(() -> {
                try (var _ = scope.begin()) {
                    task.run();
                } catch (RuntimeException e) {
                    channel.pipeline().fireExceptionCaught(e);
                    Channels.close(channel);
                }
            });
        } catch (RejectedExecutionException _) {
            // The server has stopped, and has closed this connection.
        }
    }

    @CanIgnoreReturnValue
    Future<?> schedule(Runnable task, long delayNanos) {
        return Background.schedule(channel.eventLoop(), task, delayNanos, TimeUnit.NANOSECONDS);
    }

    private RespEncoder encoder() {
        if (output == null) {
            output = channel.alloc().buffer();
        }
        return new RespEncoder(output, session.isResp3);
    }

    private void flush() {
        ByteBuf full = output;
        output = null;
        if (full != null) {
            environment.statistics.outputBytes.add(full.readableBytes());
            Channels.logFailure(channel.writeAndFlush(full, channel.voidPromise()));
        }
    }

    /// Sends a push message. A client with too many unread bytes is disconnected instead, so that
    /// it notices the missed messages.
    void push(List<RedisReply> message) {
        if (!channel.isActive() || outputEnded.isDone()) {
            return;
        }
        if (channel.bytesBeforeWritable() > UNREAD_BYTES_MAX) {
            dropSubscriber();
            return;
        }
        environment.messages.increment();
        encoder().push(message);
        if (Objects.requireNonNull(output).readableBytes() > GROUP_BYTES_MAX) {
            flush();
        } else if (!isFlushDue) {
            isFlushDue = true;
            execute(() -> {
                isFlushDue = false;
                flush();
            });
        }
    }

    /// Disconnects a subscriber that would miss a message, and counts it. Thread-safe.
    void dropSubscriber() {
        if (channel.isActive()) {
            environment.droppedSubscribers.increment();
            Channels.close(channel);
        }
    }

    /// Stops executing new commands, and closes the connection after the running commands are
    /// answered.
    void closeAfterReplies() {
        isClosing = true;
        session.stopWaiting();
    }

    /// Closes the connection after the running commands are answered. Thread-safe.
    ///
    /// @return completes when their replies have been written, or the connection is closed
    @CanIgnoreReturnValue
    CompletableFuture<?> closeWhenIdle() {
        execute(() -> {
            closeAfterReplies();
            advance();
        });
        return outputEnded;
    }

    /// Closes the connection if its user was deleted, has a new password, or may no longer read one
    /// of the subscribed channels. Thread-safe.
    void checkRights() {
        execute(() -> {
            if (!session.isStillAllowed()) {
                Channels.close(channel);
            }
        });
    }

    int localPort() {
        return channel.localAddress() instanceof InetSocketAddress address ? address.getPort() : 0;
    }

    /// Returns the client's address and port. Thread-safe.
    String remoteAddress() {
        return NettyChannels.clientAddress(channel) instanceof InetSocketAddress address
                ? address.getHostString() + ":" + address.getPort()
                : "";
    }

    ClientRoute route() {
        return ClientRoute.of(channel);
    }
}
