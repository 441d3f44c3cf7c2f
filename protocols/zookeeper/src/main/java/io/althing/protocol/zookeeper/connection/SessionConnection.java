package io.althing.protocol.zookeeper.connection;

import io.althing.feature.zookeeper.state.ZooKeeperError;
import io.althing.node.Outcome;
import io.althing.node.WriteSource;
import io.althing.node.transport.Channels;
import io.althing.node.transport.NettyChannels;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.ScopeHandler;
import io.althing.protocol.zookeeper.wire.ErrorCode;
import io.althing.protocol.zookeeper.wire.OpCode;
import io.althing.protocol.zookeeper.wire.OpCodeAccess;
import io.althing.protocol.zookeeper.wire.Request;
import io.althing.protocol.zookeeper.wire.Response;
import io.althing.store.StoreView;
import io.althing.store.command.CommandResult;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.zookeeper.proto.GetSASLRequest;

/// Handles one connection of a ZooKeeper client. Requests are processed and answered in order.
/// Consecutive writes are replicated together. A read is served after all earlier writes of the
/// connection are applied on this member.
final class SessionConnection extends SimpleChannelInboundHandler<Object> {
    private static final long RETRY_MILLIS = 20;

    /// How long a client has to read its last responses before a closing connection is dropped.
    private static final long LAST_SECONDS_MAX = 5;

    /// After processing one connection's requests for this long, the event loop serves other
    /// connections.
    private static final long TURN_NANOS_MAX = 2_000_000;

    private final ConnectionEnvironment environment;
    private final Channel channel;
    private final ClientConnection client;
    private final Credentials credentials;
    private final ConnectionWatches watches;
    private final ReadRequests reads;
    private final RequestQueue requests = new RequestQueue();
    private final TreeReads treeReads;
    private final RequestThrottle throttle;
    private final LoginRequests logins;
    private final ClientSession session;
    private final RequestCounts counts = new RequestCounts();
    private final long establishedMillis = System.currentTimeMillis();

    /// Whether processing is paused until the session is established or the previous request
    /// completes.
    private boolean isBusy = true;

    /// The memory of this connection as it was last reported to the server.
    private long heldBytes;

    private boolean isProcessing;
    private boolean isConnected;
    private boolean isClosed;
    private boolean isSyncing;

    /// All writes that were committed before this time are known to be applied on this member.
    private long currentAsOfNanos = System.nanoTime();

    SessionConnection(ConnectionEnvironment environment, Channel channel, ClientConnection client) {
        this.environment = environment;
        this.channel = channel;
        this.credentials = Credentials.of(
                environment.member(),
                environment.authentication(),
                client.address(),
                environment.authentication().caller(null, client.certificateUser()),
                channel.pipeline().get(SslHandler.class));
        this.watches = new ConnectionWatches(environment, this, credentials, client);
        this.reads = new ReadRequests(credentials, watches);
        this.treeReads = new TreeReads(environment, this, watches.set(), requests, channel);
        this.client = client;
        this.throttle = new RequestThrottle(environment, this, channel, client.meter(), credentials);
        this.logins = new LoginRequests(environment, this, channel, client, credentials);
        this.session = new ClientSession(environment, this, client);
        environment.traffic().opened(channel);
        ClientEventLoop.scheduleWhileOpen(channel, this::closeWithoutSession, ClientSession.CONNECT_SECONDS_MAX);
    }

    private void closeWithoutSession() {
        if (session.id() == 0) {
            environment.traffic().count(TrafficCounts.Event.SESSIONLESS_CONNECTIONS_EXPIRED, isOpen() ? 1 : 0);
            isClosed = true;
            abort();
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object message) throws IOException {
        session.recordActivity();
        environment.counts().received();
        counts.received();
        environment.traffic().received(message instanceof ByteBuf frame ? frame.readableBytes() : 0);
        if (message instanceof ByteBuf frame && !isConnected) {
            isConnected = true;
            environment.traffic().count(TrafficCounts.Event.CONNECTION_REQUEST_COUNT, 1);
            session.connect(frame);
        } else if (message instanceof ByteBuf frame) {
            requests.add(Request.read(frame));
            if (requests.isFull()) {
                process();
            }
        } else if (message instanceof String word) {
            respondToWord(word);
        }
    }

    private void respondToWord(String word) {
        // Tools such as nc shut down their output after the word, possibly while the response waits for the disk.
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        Background.logFailure(environment
                .commands()
                .respond(environment, state(), word, credentials::isAdmitted)
                .whenCompleteAsync(
                        (text, failure) -> {
                            if (failure == null) {
                                write(text.getBytes(StandardCharsets.UTF_8));
                            }
                            close();
                        },
                        environment.eventLoop()));
    }

    /// Processes the queued requests once all available input is read. This lets writes that
    /// arrived together form one batch. If the first write were sent alone, the others would wait
    /// for its replication.
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        process();
    }

    /// Resumes processing the queued requests, after the session was established or a request has
    /// completed.
    void ready() {
        isBusy = false;
        process();
    }

    private void process() {
        if (isProcessing) {
            // This is a reentrant call after an immediate response. The running loop continues with the next
            // request.
            return;
        }
        isProcessing = true;
        long beganNanos = System.nanoTime();
        while (!isBusy && !isClosed && !requests.isEmpty() && channel.isActive() && channel.isWritable()) {
            if (System.nanoTime() - beganNanos > TURN_NANOS_MAX) {
                environment.eventLoop().execute(this::process);
                break;
            }
            if (!throttle.admit(requests.first(), this::process)) {
                break;
            }
            // All writes need a login. Without a login they are not batched, and are rejected one by one.
            List<Request> writes = credentials.isLoggedIn() ? throttle.removeWrites(requests) : List.of();
            if (writes.isEmpty()) {
                process(requests.remove());
            } else if (session.isReadOnly()) {
                writes.forEach(write -> respond(write, 0, Response.failed(ErrorCode.NOT_READ_ONLY)));
            } else {
                process(WriteGroup.of(writes, session.attachment(), credentials));
            }
        }
        isProcessing = false;
        reportMemory();
        if (channel.config().isAutoRead() == requests.isFull()) {
            channel.config().setAutoRead(!requests.isFull());
        }
    }

    private void process(WriteGroup writes) {
        if (writes.commands().isEmpty()) {
            writes.respond(List.of(), responder);
            return;
        }
        isBusy = true;
        writes.commands().forEach(environment.traffic()::proposed);
        this.<List<CommandResult>>submit(reply -> environment.member().write(writes.commands(), reply), results -> {
            environment.tree().latest();
            // The response to a rejected write shows the current zxid.
            treeReads.read(false, _ -> () -> writes.respond(results, responder), this::ready);
        });
    }

    private final WriteGroup.Responder responder = new WriteGroup.Responder() {
        @Override
        public void respond(Request request, long zxid, Response response) {
            SessionConnection.this.respond(request, zxid, response);
            environment.traffic().updateLatency.observe(System.nanoTime() - request.arrivedNanos());
        }

        @Override
        public void sessionLost(Request request, ZooKeeperError error) {
            session.lost(request, error);
        }

        @Override
        public void unavailable() {
            closeUnserved();
        }
    };

    private void process(Request request) {
        environment.tree().latest();
        if (!credentials.isAdmitted(OpCodeAccess.of(request.type()))) {
            respond(request, 0, Response.failed(ZooKeeperError.NO_AUTH.code()));
            return;
        }
        switch (request.type()) {
            case OpCode.PING -> respond(request, 0, Response.EMPTY);
            case OpCode.ERROR -> respond(request, 0, Response.failed(ErrorCode.MARSHALLING_ERROR));
            case OpCode.AUTH -> {
                isBusy = true;
                logins.addAuth(request, response -> loggedIn(request, response));
            }
            case OpCode.SASL -> {
                isBusy = true;
                logins.sasl(
                        request.body() instanceof GetSASLRequest sasl ? sasl : null,
                        response -> loggedIn(request, response));
            }
            case OpCode.CLOSE_SESSION -> {
                isBusy = true;
                session.end(request);
            }
            default -> {
                boolean mustBeCurrent =
                        request.type() == OpCode.SYNC || environment.options().isLinearizable();
                if (request.type() == OpCode.SYNC && session.isReadOnly()) {
                    respond(request, 0, Response.failed(ErrorCode.NOT_READ_ONLY));
                } else if (mustBeCurrent && request.arrivedNanos() - currentAsOfNanos >= 0) {
                    awaitCurrentState(request);
                } else {
                    answer(request);
                }
            }
        }
    }

    private void answer(Request request) {
        isBusy = true;
        long id = session.attachment().session();
        treeReads.read(
                ReadRequests.setsWatches(request),
                state -> {
                    var response = reads.lookUp(state.tree(), request, id);
                    return () -> answer(request, response.get());
                },
                this::ready);
    }

    private void answer(Request request, Response response) {
        respond(request, 0, response);
        environment.traffic().readLatency.observe(System.nanoTime() - request.arrivedNanos());
        if (response.error() == ZooKeeperError.UNIMPLEMENTED.code()) {
            // ZooKeeper also closes the connection after an unimplemented request.
            close();
        }
    }

    private void awaitCurrentState(Request request) {
        isBusy = true;
        isSyncing = true;
        long now = System.nanoTime();
        this.<StoreView>submit(environment.member()::awaitLinearizable, _ -> {
            isSyncing = false;
            currentAsOfNanos = now;
            environment.tree().latest();
            answer(request);
        });
    }

    private void loggedIn(Request request, Response response) {
        respond(request, 0, response);
        if (response.error() == ErrorCode.OK) {
            ready();
        } else {
            environment.traffic().count(TrafficCounts.Event.AUTH_FAILED_COUNT, 1);
            close();
        }
    }

    Credentials credentials() {
        return credentials;
    }

    TreeReads treeReads() {
        return treeReads;
    }

    ClientSession session() {
        return session;
    }

    /// Returns the client's IP address and port.
    private String address() {
        String address = String.valueOf(NettyChannels.clientAddress(channel));
        return address.substring(address.indexOf('/') + 1);
    }

    ConnectionState state() {
        return new ConnectionState(
                address(),
                session.id(),
                session.timeoutMillis(),
                establishedMillis,
                requests.size() + (isBusy ? 1 : 0),
                channel.config().isAutoRead(),
                isSyncing,
                counts,
                watches.set().paths());
    }

    /// Sends a request to the member, and passes the result to `next` on the event loop. If there
    /// is no result, the connection is closed. It is then unknown whether the request took effect,
    /// so the client must not send more requests on this connection.
    ///
    /// @param attempt starts the request and passes its outcome to the given callback. It is
    ///     retried while the member is overloaded, because disconnected clients would only
    ///     reconnect
    <T> void submit(Consumer<Consumer<Outcome<T>>> attempt, Consumer<T> next) {
        Consumer<Outcome<T>> reply = outcome -> environment.eventLoop().execute(() -> {
            if (outcome instanceof Outcome.Answered<T>(var value)) {
                next.accept(value);
            } else if (!isClosed && outcome.equals(new Outcome.Unavailable<T>(Outcome.Reason.OVERLOADED, true))) {
                Background.schedule(
                        channel.eventLoop(), () -> submit(attempt, next), RETRY_MILLIS, TimeUnit.MILLISECONDS);
            } else {
                closeUnserved();
            }
        });
        WriteSource.run(channel, () -> attempt.accept(reply));
    }

    void closeUnserved() {
        if (!isClosed) {
            environment.counts().unavailable();
            new SessionActivity(client.activity()).unserved();
            environment.traffic().count(TrafficCounts.Event.CONNECTION_DROP_COUNT, 1);
            environment
                    .traffic()
                    .count(TrafficCounts.Event.CNXN_CLOSED_WITHOUT_ZK_SERVER_RUNNING, session.id() == 0 ? 1 : 0);
        }
        close();
    }

    /// Charges the queued requests to the connection. The server closes the connections that hold
    /// the most when all together hold too much.
    private void reportMemory() {
        ScopeHandler.scopeOf(channel).memory().hold(requests.sizeBytes() - heldBytes);
        heldBytes = requests.sizeBytes();
    }

    boolean isOpen() {
        return channel.isActive() && !isClosed;
    }

    /// Sends the response to a request, and records its latency.
    ///
    /// @param zxid the zxid of the change that the request made, or 0 if it made no change
    void respond(Request request, long zxid, Response response) {
        if (response.error() == ZooKeeperError.NO_AUTH.code()) {
            client.refused("zookeeper opcode " + request.type());
        }
        new SessionActivity(client.activity()).answered(request, response.error());
        long shown = zxid == 0 ? treeReads.zxid() : zxid;
        environment.traffic().responded(response, isOpen());
        write(environment.encoder().response(request.xid(), shown, response));
        long tookNanos = System.nanoTime() - request.arrivedNanos();
        environment.counts().answered(tookNanos);
        counts.answered(tookNanos);
    }

    /// Sends a watch event. Disconnects the client if it has too many unread bytes.
    void notify(byte[] event) {
        environment.traffic().count(TrafficCounts.Event.WATCH_BYTES, isOpen() ? event.length - Integer.BYTES : 0);
        write(event);
        if (channel.bytesBeforeWritable() > ConnectionWatches.UNREAD_BYTES_MAX) {
            abort();
        }
    }

    /// Sends a frame, unless the connection is closing. A client that has missed an event must not
    /// see a later state.
    void write(byte[] frame) {
        if (isClosed || !channel.isActive()) {
            return;
        }
        environment.counts().sent();
        counts.sent();
        environment.traffic().sent(frame.length);
        Channels.logFailure(channel.writeAndFlush(Unpooled.wrappedBuffer(frame), channel.voidPromise()));
    }

    /// Closes the connection after the pending output is sent, or after five seconds if the client
    /// does not read it.
    void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        ClientEventLoop.scheduleWhileOpen(channel, () -> Channels.close(channel), LAST_SECONDS_MAX);
    }

    /// Closes the connection at once, and discards the pending output.
    void abort() {
        environment.traffic().count(TrafficCounts.Event.CONNECTION_DROP_COUNT, isOpen() ? 1 : 0);
        isClosed = true;
        Channels.close(channel);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        process();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        environment.traffic().count(TrafficCounts.Event.STALE_REQUESTS, requests.size());
        session.disconnected();
        watches.disconnected();
    }
}
