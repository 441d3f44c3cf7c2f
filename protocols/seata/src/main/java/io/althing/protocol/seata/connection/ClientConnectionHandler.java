package io.althing.protocol.seata.connection;

import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.node.metrics.LogThrottle;
import io.althing.node.transport.Channels;
import io.althing.node.transport.NettyChannels;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.UseType;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.ScopeHandler;
import io.althing.platform.error.RequestErrors;
import io.althing.protocol.seata.transaction.Client;
import io.althing.protocol.seata.wire.Frame;
import io.althing.protocol.seata.wire.ResourceUnregistration;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.IdleStateEvent;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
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
import org.apache.seata.core.protocol.ResultCode;
import org.apache.seata.core.protocol.transaction.AbstractBranchEndResponse;
import org.apache.seata.core.protocol.transaction.AbstractTransactionResponse;
import org.apache.seata.core.protocol.transaction.BranchRegisterRequest;
import org.apache.seata.core.protocol.transaction.GlobalLockQueryRequest;
import org.jspecify.annotations.Nullable;

/// Handles one connection of a Seata client. The client first registers its application. Then it
/// sends requests, and receives calls for the resources that it has registered. Use this class only
/// on the connection's event loop, except for the methods marked thread-safe.
public final class ClientConnectionHandler extends SimpleChannelInboundHandler<Frame> {
    private static final System.Logger LOG = System.getLogger(ClientConnectionHandler.class.getName());

    /// Limits the rate of log lines, because clients can cause them without logging in.
    private static final LogThrottle LOG_THROTTLE = new LogThrottle();

    /// When this many requests await their response, the member stops reading from the connection.
    @Limit(of = "requests of a connection under way", per = Limit.Per.CONNECTION, beyond = "the connection is not read")
    private static final int REQUESTS_MAX = 1_000;

    /// The most resources that one connection may register. Their names stay in memory until the
    /// client disconnects.
    @Limit(of = "resources of a connection", per = Limit.Per.CONNECTION, beyond = "the connection is closed")
    private static final int RESOURCES_MAX = 10_000;

    /// The estimated memory of a resource, not counting its name.
    private static final int RESOURCE_BYTES = 192;

    /// The release of Seata that a member reports. Clients choose their requests by it, so it must not
    /// be later than the requests that are served. From this release on, they unregister resources.
    private static final String RELEASE = "2.6.0";

    private final SeataEnvironment environment;
    private final ClientConnection client;
    private final Channel channel;
    private final String memberAddress;

    /// The name of the client's application, or null until the client has registered.
    private volatile @Nullable String application;

    private String serviceGroup = "";

    private final Set<String> resources = new HashSet<>();

    private int requests;

    public ClientConnectionHandler(SeataEnvironment environment, ClientConnection client, Channel channel) {
        this.environment = environment;
        this.client = client;
        this.channel = channel;
        this.memberAddress = NettyChannels.localAddress(channel) instanceof InetSocketAddress address
                ? address.getAddress().getHostAddress() + ":" + address.getPort()
                : "127.0.0.1:0";
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Frame frame) {
        environment.requests().increment();
        if (application != null && !environment.authenticator().admits(client)) {
            // Heartbeats are checked here too, so even an idle client is disconnected soon after its user is no
            // longer admitted.
            close(new IllegalStateException(environment.authenticator().refusal()));
            return;
        }
        switch (frame.message()) {
            case null -> {
                if (frame.type() == Frame.Type.HEARTBEAT) {
                    write(new Frame(Frame.Type.HEARTBEAT_RESPONSE, frame.id(), null));
                }
            }
            case ResourceUnregistration request -> unregister(frame.id(), request);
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
        response.setVersion(RELEASE);
        String refusal = environment.authenticator().refusalOf(client, registration);
        response.setIdentified(refusal == null);
        if (response.isIdentified()) {
            client.meter().admit(environment.authenticator().of(client));
            client.activity().application(registration.getApplicationId());
            client.activity().library("Seata " + registration.getVersion());
            long heldBytes = bytesOf(application) + bytesOf(serviceGroup);
            application = registration.getApplicationId();
            serviceGroup = String.valueOf(registration.getTransactionServiceGroup());
            ScopeHandler.scopeOf(channel).memory().hold(bytesOf(application) + bytesOf(serviceGroup) - heldBytes);
            if (registration instanceof RegisterRMRequest request && request.getResourceIds() != null) {
                addResources(List.of(request.getResourceIds().split(",", RESOURCES_MAX + 1)));
            }
        } else {
            refused(registration, refusal);
        }
        write(new Frame(Frame.Type.RESPONSE, id, response));
    }

    private void refused(AbstractIdentifyRequest registration, @Nullable String refusal) {
        RequestActivity activity = client.activity().begin("registration");
        activity.application(registration.getApplicationId());
        activity.refuse("UNAUTHENTICATED");
        if (isLogged("refused")) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=seata_client_refused address={0} application=\"{1}\" reason=\"{2}\"",
                    client.address(),
                    registration.getApplicationId(),
                    refusal);
        }
    }

    /// Stops calling this client for some of its resources. A call that it has already received for
    /// one of them is repeated at another client.
    private void unregister(int id, ResourceUnregistration request) {
        String names = Objects.requireNonNullElse(request.getResourceIds(), "");
        var response = new ResourceUnregistration.Response();
        response.setVersion(RELEASE);
        response.setIdentified(application != null && !names.isBlank());
        for (String name : names.split(",", RESOURCES_MAX + 1)) {
            if (resources.remove(name)) {
                environment.participants().remove(this, name);
                client.activity().stop(UseType.HOLD, NameKind.DATABASE, Bytes.utf8(name), false);
                ScopeHandler.scopeOf(channel).memory().hold(-RESOURCE_BYTES - bytesOf(name));
            }
        }
        write(new Frame(Frame.Type.RESPONSE, id, response));
    }

    private static long bytesOf(@Nullable String name) {
        return name == null ? 0 : 2L * name.length();
    }

    private void addResources(List<String> names) {
        long newBytes = 0;
        for (String name : names) {
            newBytes += resources.add(name) ? RESOURCE_BYTES + bytesOf(name) : 0;
        }
        ScopeHandler.scopeOf(channel).memory().hold(newBytes);
        if (resources.size() > RESOURCES_MAX
                || names.stream().anyMatch(name -> name.length() > BranchCall.TARGET_LENGTH_MAX)) {
            throw new IllegalArgumentException("a client can register at most " + RESOURCES_MAX
                    + " resources, with names of at most " + BranchCall.TARGET_LENGTH_MAX + " characters");
        }
        environment.participants().add(this, names);
        names.stream()
                .filter(name -> !name.isEmpty())
                .forEach(name -> client.activity().start(UseType.HOLD, NameKind.DATABASE, Bytes.utf8(name), false));
    }

    private CompletableFuture<? extends AbstractResultMessage> respond(AbstractMessage request) {
        String name = application;
        if (name == null) {
            return CompletableFuture.failedFuture(
                    new IllegalArgumentException("the client has sent a request before its registration"));
        }
        Caller caller = environment.authenticator().of(client);
        var sender = new Client(name, serviceGroup, client.address(), memberAddress, caller, this::isOpen);
        client.meter().admit(caller);
        long pauseNanos = client.meter().wholePauseNanos();
        if (pauseNanos == 0) {
            return execute(sender, request);
        }
        // The protocol has no "try later" response, so a request that exceeds the user's rate limit is delayed.
        var turn = new CompletableFuture<Void>();
        Background.schedule(channel.eventLoop(), () -> turn.complete(null), pauseNanos, TimeUnit.NANOSECONDS);
        return turn.thenCompose(_ -> execute(sender, request));
    }

    private CompletableFuture<? extends AbstractResultMessage> execute(Client sender, AbstractMessage request) {
        RequestActivity activity = client.activity().begin(request.getClass().getSimpleName());
        // A query of locks is a subclass of the registration of a branch.
        if (request instanceof BranchRegisterRequest branch && branch.getResourceId() != null) {
            UseType type = request instanceof GlobalLockQueryRequest ? UseType.READ : UseType.WRITE;
            activity.uses(type, NameKind.DATABASE, Bytes.utf8(branch.getResourceId()), false);
        }
        return environment.transactions().respond(sender, request).whenComplete((response, failure) -> {
            if (failure != null) {
                activity.fail(RequestErrors.kindOf(failure).name());
            } else if (String.valueOf(response.getMsg()).contains("permission denied")) {
                // Seata has no code for a missing permission, so only the text shows it.
                client.refused("seata " + request.getClass().getSimpleName());
                activity.refuse("PERMISSION_DENIED");
            } else if (response.getResultCode() == ResultCode.Failed
                    && response instanceof AbstractTransactionResponse failed) {
                activity.fail(String.valueOf(failed.getTransactionExceptionCode()));
            } else {
                activity.end();
            }
        });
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

    /// Sends the response when it is ready, or closes the connection if the future fails.
    ///
    /// @param count the number of requests that this one response answers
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

    /// Sends a request to the application. Thread-safe.
    void request(int id, AbstractMessage request) {
        write(new Frame(Frame.Type.REQUEST, id, request));
    }

    /// Returns whether the connection is open and the client keeps up with reading what is sent to
    /// it. Thread-safe.
    boolean isReading() {
        return channel.isActive() && channel.isWritable();
    }

    /// Returns whether the connection is open. Thread-safe.
    boolean isOpen() {
        return channel.isActive();
    }

    /// Returns the user on whose behalf the client acts. Thread-safe.
    Caller caller() {
        return environment.authenticator().of(client);
    }

    /// Returns the IP address of the client. Thread-safe.
    String address() {
        return client.address();
    }

    /// Returns the name of the registered application, or an empty string before the registration.
    /// Thread-safe.
    String application() {
        String name = application;
        return name == null ? "" : name;
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        updateReading();
    }

    /// Closes an idle connection. It is idle if the client has sent nothing for a while, not even
    /// heartbeats, or if reading is paused because the client does not read its responses.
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
        return LOG_THROTTLE.admit(event, System.nanoTime()) >= 0;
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
