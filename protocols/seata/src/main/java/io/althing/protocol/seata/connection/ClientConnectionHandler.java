package io.althing.protocol.seata.connection;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.node.metrics.LogThrottle;
import io.althing.node.transport.Channels;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.protocol.seata.transaction.Client;
import io.althing.protocol.seata.wire.Frame;
import io.althing.store.auth.Caller;
import io.althing.store.data.Limit;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.IdleStateEvent;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.seata.core.protocol.AbstractIdentifyRequest;
import org.apache.seata.core.protocol.AbstractIdentifyResponse;
import org.apache.seata.core.protocol.AbstractMessage;
import org.apache.seata.core.protocol.AbstractResultMessage;
import org.apache.seata.core.protocol.MergeResultMessage;
import org.apache.seata.core.protocol.MergedWarpMessage;
import org.apache.seata.core.protocol.RegisterRMRequest;
import org.apache.seata.core.protocol.RegisterRMResponse;
import org.apache.seata.core.protocol.RegisterTMResponse;
import org.apache.seata.core.protocol.transaction.AbstractBranchEndResponse;
import org.jspecify.annotations.Nullable;

/// One connection of a client: it registers an application, then sends requests, and gets calls for
/// the resources that it has registered. Belongs to its event loop, except for the methods for
/// calls.
public final class ClientConnectionHandler extends SimpleChannelInboundHandler<Frame> {
    private static final System.Logger LOG = System.getLogger(ClientConnectionHandler.class.getName());

    /// Clients need no login to cause these lines.
    @GuardedBy("itself")
    private static final LogThrottle LOG_THROTTLE = new LogThrottle();

    /// With more requests under way, nothing more is read from the client.
    @Limit(of = "requests of a connection under way", beyond = "the connection is not read")
    private static final int REQUESTS_MAX = 1_000;

    /// Names of resources are kept in memory until the client disconnects.
    @Limit(of = "resources of a connection", beyond = "the connection is closed")
    private static final int RESOURCES_MAX = 10_000;

    private final SeataEnvironment environment;
    private final ClientConnection client;
    private final Channel channel;
    private final String memberAddress;

    /// Null until the client has registered.
    private volatile @Nullable String application;

    private String serviceGroup = "";

    private final Set<String> resources = new HashSet<>();

    private int requests;

    public ClientConnectionHandler(SeataEnvironment environment, ClientConnection client, Channel channel) {
        this.environment = environment;
        this.client = client;
        this.channel = channel;
        this.memberAddress = channel.localAddress() instanceof InetSocketAddress address
                ? address.getAddress().getHostAddress() + ":" + address.getPort()
                : "127.0.0.1:0";
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Frame frame) {
        environment.requests().increment();
        if (application != null && !environment.authenticator().admits(client)) {
            // Heartbeats get here too, so an idle client gets no calls for long after it has lost its user.
            close(new IllegalStateException(environment.authenticator().refusal()));
            return;
        }
        switch (frame.message()) {
            case null -> {
                if (frame.type() == Frame.Type.HEARTBEAT) {
                    write(new Frame(Frame.Type.HEARTBEAT_RESPONSE, frame.id(), null));
                }
            }
            case AbstractIdentifyRequest registration -> register(frame.id(), registration);
            case AbstractBranchEndResponse response ->
                environment.participants().responded(this, frame.id(), response);
            case MergedWarpMessage group -> respondToAll(frame.id(), group.msgs);
            case AbstractMessage request -> respond(frame.id(), 1, respond(request));
        }
    }

    private void register(int id, AbstractIdentifyRequest registration) {
        boolean isResource = registration instanceof RegisterRMRequest;
        AbstractIdentifyResponse response = isResource ? new RegisterRMResponse() : new RegisterTMResponse();
        response.setVersion(registration.getVersion());
        response.setIdentified(environment.authenticator().admits(client));
        if (response.isIdentified()) {
            client.meter().admit(environment.authenticator().of(client));
            application = registration.getApplicationId();
            serviceGroup = String.valueOf(registration.getTransactionServiceGroup());
            if (registration instanceof RegisterRMRequest request && request.getResourceIds() != null) {
                addResources(List.of(request.getResourceIds().split(",", RESOURCES_MAX + 1)));
            }
        } else if (isLogged("refused")) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=seata_client_refused address={0} application=\"{1}\" reason=\"{2}\"",
                    client.address(),
                    registration.getApplicationId(),
                    environment.authenticator().refusal());
        }
        write(new Frame(Frame.Type.RESPONSE, id, response));
    }

    private void addResources(List<String> names) {
        resources.addAll(names);
        if (resources.size() > RESOURCES_MAX
                || names.stream().anyMatch(name -> name.length() > BranchCall.TARGET_LENGTH_MAX)) {
            throw new IllegalArgumentException("a client can register " + RESOURCES_MAX + " resources with names of "
                    + BranchCall.TARGET_LENGTH_MAX + " characters");
        }
        environment.participants().add(this, names);
    }

    private CompletableFuture<? extends AbstractResultMessage> respond(AbstractMessage request) {
        String name = application;
        if (name == null) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("the client has sent a request before its registration"));
        }
        Caller caller = environment.authenticator().of(client);
        var sender = new Client(name, serviceGroup, client.address(), memberAddress, caller);
        client.meter().admit(caller);
        long pauseNanos = client.meter().wholePauseNanos();
        if (pauseNanos == 0) {
            return environment.transactions().respond(sender, request);
        }
        // The protocol has no "try later", so a request above a rate waits.
        var turn = new CompletableFuture<Void>();
        Background.schedule(channel.eventLoop(), () -> turn.complete(null), pauseNanos, TimeUnit.NANOSECONDS);
        return turn.thenCompose(_ -> environment.transactions().respond(sender, request));
    }

    private void respondToAll(int id, List<AbstractMessage> group) {
        var responses = new ArrayList<CompletableFuture<? extends AbstractResultMessage>>();
        group.forEach(request -> responses.add(respond(request)));
        respond(
                id,
                group.size(),
                CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                        .thenApply(_ -> {
                            var result = new MergeResultMessage();
                            result.setMsgs(responses.stream()
                                    .map(CompletableFuture::join)
                                    .toArray(AbstractResultMessage[]::new));
                            return result;
                        }));
    }

    /// @param count how many requests get this response
    private void respond(int id, int count, CompletableFuture<? extends AbstractMessage> response) {
        requests += count;
        updateReading();
        Background.logFailure(response.whenComplete((message, failure) -> channel.eventLoop()
                .execute(() -> {
                    requests -= count;
                    updateReading();
                    if (failure == null) {
                        write(new Frame(Frame.Type.RESPONSE, id, message));
                    } else {
                        close(failure);
                    }
                })));
    }

    private void updateReading() {
        channel.config().setAutoRead(requests < REQUESTS_MAX && channel.isWritable());
    }

    private void write(Frame frame) {
        Channels.logFailure(channel.writeAndFlush(frame.encode(), channel.voidPromise()));
    }

    /// Calls the application. Any thread.
    void request(int id, AbstractMessage request) {
        write(new Frame(Frame.Type.REQUEST, id, request));
    }

    /// Whether the client takes what was sent to it. Any thread.
    boolean isReading() {
        return channel.isActive() && channel.isWritable();
    }

    /// Any thread.
    boolean isOpen() {
        return channel.isActive();
    }

    /// Any thread.
    Caller caller() {
        return environment.authenticator().of(client);
    }

    /// IP address of the client. Any thread.
    String address() {
        return client.address();
    }

    /// The application that has registered; empty if there is none. Any thread.
    String application() {
        String name = application;
        return name == null ? "" : name;
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        updateReading();
    }

    /// The client has sent nothing for a while, not even heartbeats, or does not read.
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent) {
            Channels.close(channel);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        close(cause);
    }

    private static boolean isLogged(String event) {
        synchronized (LOG_THROTTLE) {
            return LOG_THROTTLE.admit(event, System.nanoTime()) >= 0;
        }
    }

    private void close(Throwable reason) {
        var cause = reason.getCause() == null ? reason : reason.getCause();
        if (channel.isActive() && isLogged("disconnected")) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "event=seata_client_disconnected address={0} application=\"{1}\" reason=\"{2}\"",
                    client.address(),
                    application(),
                    cause.getMessage());
        }
        Channels.close(channel);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        environment.participants().remove(this);
    }
}
