package io.althing.feature.kubernetes.webhook;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.althing.api.mapping.StageFailures;
import io.althing.feature.kubernetes.logs.SessionRequest;
import io.althing.node.transport.Channels;
import io.althing.platform.OutboundConnections;
import io.althing.platform.OutboundThreads;
import io.althing.platform.TargetNetworks;
import io.althing.platform.concurrent.Background;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.store.data.Limit;
import io.althing.store.share.FairSlots;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpContentException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.NetUtil;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Calls webhooks over HTTPS, and only in the networks that the operator allows, or in containers on
/// the nodes of this cluster. Connections stay open for the next call.
public final class HttpsTransport implements WebhookTransport {
    public static final ProtocolSetting<TargetNetworks> NETWORKS = new ProtocolSetting<>(
            "webhook-networks",
            "",
            "networks in which members may call the webhooks of Kubernetes, such as 10.0.0.0/8; by default none",
            TargetNetworks::parse);

    @Limit(of = "response of a webhook", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES, beyond = "the call fails")
    private static final int RESPONSE_BYTES_MAX = 8 << 20;

    @Limit(
            of = "calls of webhooks that a member has open",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "the call fails")
    private static final int CALLS_MAX = 256;

    private static final int IDLE_SECONDS = 40;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);

    private final OutboundThreads threads;
    private final TargetNetworks networks;
    private final UnaryOperator<String> ownerOfNamespace;
    private final FairSlots calls = new FairSlots(CALLS_MAX);

    /// The idle connections, oldest first. Only the event loop may use this list.
    private final List<Link> idle = new ArrayList<>();

    public HttpsTransport(OutboundThreads threads, TargetNetworks networks, UnaryOperator<String> ownerOfNamespace) {
        this.ownerOfNamespace = ownerOfNamespace;
        this.threads = threads;
        this.networks = networks;
    }

    @Override
    public CompletableFuture<byte[]> send(Target target, Post request, Duration timeout) {
        var loop = threads.eventLoop();
        String owner = ownerOfNamespace.apply(request.namespace());
        if (!calls.tryAcquire(owner)) {
            return CompletableFuture.failedFuture(new IOException(
                    "this member has " + CALLS_MAX + " open calls of webhooks, or your team has its share"));
        }
        var response = new CompletableFuture<byte[]>();
        var deadline = loop.schedule(
                () -> response.completeExceptionally(new IOException("context deadline exceeded")),
                timeout.toMillis(),
                TimeUnit.MILLISECONDS);
        loop.execute(() -> {
            Link open = idle.reversed().stream()
                    .filter(each -> each.target.equals(target))
                    .findFirst()
                    .orElse(null);
            if (open == null) {
                connect(target, request, response);
            } else {
                idle.remove(open);
                // The webhook may just have closed this idle connection. In that case, retry on a new one.
                open.send(request, response, () -> connect(target, request, response));
            }
        });
        return response.whenCompleteAsync(
                (_, _) -> {
                    deadline.cancel(false);
                    calls.release(owner);
                },
                threads.tasks());
    }

    private void connect(Target target, Post request, CompletableFuture<byte[]> response) {
        threads.lookups(ownerOfNamespace.apply(request.namespace())).execute(() -> {
            try {
                if (!response.isDone()) {
                    connect(
                            new Link(target),
                            target.container() instanceof Container container
                                    ? container.agent().address()
                                    : new InetSocketAddress(allowedAddress(target.host()), target.port()),
                            trusting(target.caBundle()),
                            request,
                            response);
                }
            } catch (IOException | RuntimeException e) {
                response.completeExceptionally(e);
            }
        });
    }

    private InetAddress allowedAddress(String host) throws IOException {
        try {
            return networks.resolve(host);
        } catch (UnknownHostException e) {
            throw new IOException("lookup " + host + ": no such host", e);
        } catch (IOException e) {
            throw new IOException(e.getMessage() + " (--webhook-networks)", e);
        }
    }

    private static SslContext trusting(String caBundle) throws IOException {
        var builder =
                SslContextBuilder.forClient().sslProvider(SslProvider.JDK).endpointIdentificationAlgorithm("HTTPS");
        try {
            return (caBundle.isEmpty()
                            ? builder
                            : builder.trustManager(
                                    new ByteArrayInputStream(Base64.getDecoder().decode(caBundle))))
                    .build();
        } catch (IllegalArgumentException e) {
            throw new IOException("unable to load root certificates: the caBundle has no certificate in PEM", e);
        }
    }

    private void connect(
            Link link, InetSocketAddress peer, SslContext tls, Post request, CompletableFuture<byte[]> response) {
        AgentHandshake toAgent = link.target.container() instanceof Container container
                ? new AgentHandshake(
                        container.agent(),
                        SessionRequest.toPort(container.podUid(), SessionRequest.WEBHOOK, link.target.port()))
                : null;
        ChannelFuture connecting = OutboundConnections.connect(threads.eventLoop(), peer, CONNECT_TIMEOUT, channel -> {
            if (toAgent != null) {
                channel.pipeline().addLast(toAgent);
            }
        });
        Background.logFailure(response.whenComplete((_, failure) -> {
            if (failure != null) {
                Channels.close(connecting.channel());
            }
        }));
        connecting.addListener(_ -> {
            if (!connecting.isSuccess()) {
                String cause = connecting.cause() instanceof ConnectException
                        ? "connection refused"
                        : String.valueOf(connecting.cause().getMessage());
                response.completeExceptionally(new IOException("dial tcp "
                        + NetUtil.toSocketAddressString(peer.getAddress().getHostAddress(), peer.getPort())
                        + ": connect: " + cause));
            } else if (toAgent == null) {
                link.start(connecting.channel(), tls, request, response);
            } else {
                var _ = toAgent.opened
                        .thenRun(() -> link.start(connecting.channel(), tls, request, response))
                        .exceptionally(failure -> {
                            response.completeExceptionally(StageFailures.cause(failure));
                            return null;
                        });
            }
        });
    }

    /// One connection to a webhook. Only the event loop may use it.
    private final class Link extends SimpleChannelInboundHandler<FullHttpResponse> {
        private final Target target;
        private @Nullable Channel channel;
        private CompletableFuture<byte[]> response = completedFuture(new byte[0]);
        private @Nullable Runnable retry;

        Link(Target target) {
            this.target = target;
        }

        void start(Channel open, SslContext tls, Post request, CompletableFuture<byte[]> first) {
            channel = open;
            response = first;
            var handshake = tls.newHandler(open.alloc(), target.serverName(), target.port());
            handshake.setHandshakeTimeoutMillis(0);
            open.pipeline()
                    .addLast(
                            handshake,
                            new IdleStateHandler(0, 0, IDLE_SECONDS),
                            OutboundConnections.httpCodec(),
                            new HttpObjectAggregator(RESPONSE_BYTES_MAX),
                            this);
            send(request, first, null);
        }

        void send(Post request, CompletableFuture<byte[]> next, @Nullable Runnable ifClosed) {
            Channel open = Objects.requireNonNull(channel);
            response = next;
            retry = ifClosed;
            Background.logFailure(next.whenComplete((_, failure) -> {
                if (failure != null) {
                    Channels.close(open);
                }
            }));
            var http = new DefaultFullHttpRequest(
                    HttpVersion.HTTP_1_1, HttpMethod.POST, request.path(), Unpooled.wrappedBuffer(request.json()));
            http.headers()
                    .set("Host", NetUtil.toSocketAddressString(target.serverName(), target.port()))
                    .set("Content-Type", "application/json")
                    .set("Accept", "application/json, */*")
                    .setInt("Content-Length", request.json().length);
            Channels.logFailure(open.writeAndFlush(http));
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse http) {
            boolean isSuccess =
                    http.decoderResult().isSuccess() && http.status().code() / 100 == 2;
            if (isSuccess && !response.isDone() && HttpUtil.isKeepAlive(http) && idle.size() < CALLS_MAX) {
                idle.add(this);
            } else {
                context.executor().execute(() -> Channels.close(context));
            }
            if (isSuccess) {
                response.complete(ByteBufUtil.getBytes(http.content()));
            } else {
                // Do not report the body: it could come from an internal service that the caller cannot otherwise
                // reach.
                response.completeExceptionally(new IOException(
                        http.decoderResult().isSuccess()
                                ? "the server responded with the status code "
                                        + http.status().code()
                                : "the response is not HTTP"));
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
            if (failure instanceof TooLongHttpContentException) {
                response.completeExceptionally(
                        new IOException("the response is larger than " + RESPONSE_BYTES_MAX + " bytes"));
            } else if (retry == null) {
                response.completeExceptionally(new IOException(describe(cause)));
            }
            Channels.close(context);
        }

        private static String describe(Throwable cause) {
            String message = String.valueOf(cause.getMessage());
            if (cause instanceof NotSslRecordException) {
                return "http: server gave HTTP response to HTTPS client";
            } else if (message.contains("PKIX path building failed")) {
                return "tls: failed to verify certificate: x509: certificate signed by unknown authority";
            }
            return cause instanceof SSLException ? "tls: " + message : message;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof IdleStateEvent) {
                idle.remove(this);
                Channels.close(context);
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            idle.remove(this);
            if (retry != null && !response.isDone()) {
                retry.run();
            } else {
                response.completeExceptionally(new IOException("EOF"));
            }
        }
    }
}
