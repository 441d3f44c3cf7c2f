package io.althing.server.listener;

import io.althing.platform.activity.ClientId;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.endpoint.HttpStream;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.scope.WorkCancelledException;
import io.althing.platform.scope.WorkScope;
import io.althing.store.data.Limit;
import io.althing.store.memory.MemoryPool;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.util.AttributeMap;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// One HTTP request to a protocol's route, and its response. Only the first response is sent.
final class RouteExchange implements HttpExchange, PendingResponse {
    /// Longer than the longest wait that a protocol allows its clients.
    @Limit(
            of = "time until the response to an HTTP request begins",
            per = Limit.Per.REQUEST,
            beyond = "further work for it is cancelled")
    private static final Duration DEADLINE = Duration.ofMinutes(15);

    /// How much of a body counts while a read for the request waits. Routes that accept longer
    /// bodies lease the memory for them themselves.
    private static final long QUEUED_BODY_BYTES_MAX = 2 << 20;

    private final ChannelHandlerContext context;
    private final FullHttpRequest request;
    private final ClientConnection client;
    private final String name;
    private final WorkScope scope;
    private final RequestActivity activity;
    private final boolean isKept;
    private final boolean isHead;
    private final AtomicBoolean hasResponse = new AtomicBoolean();
    private Runnable disconnected = () -> {};

    RouteExchange(ChannelHandlerContext context, FullHttpRequest request, ClientConnection client, MemoryPool memory) {
        this.context = context;
        this.request = request;
        this.client = client.request();
        this.client
                .meter()
                .transferred((long) request.uri().length() + request.content().readableBytes());
        this.activity = client.activity().beginAnonymous(operationOf(request));
        this.client.meter().identifies(activity);
        this.isKept = HttpUtil.isKeepAlive(request);
        this.isHead = request.method().equals(HttpMethod.HEAD);
        this.name = nameOf(request);
        this.scope = WorkScope.ofRequest(name);
        scope.expireAfter(DEADLINE.toNanos());
        scope.reserveIn(memory);
        scope.memory()
                .received(request.uri().length() + Math.min(request.content().readableBytes(), QUEUED_BODY_BYTES_MAX));
    }

    @Override
    public ClientRoute route() {
        return ClientRoute.of(context.channel(), request);
    }

    /// Describes a request for the log, without its query, which can hold a token.
    static String nameOf(HttpRequest request) {
        int query = request.uri().indexOf('?');
        return request.method() + " "
                + (query < 0 ? request.uri() : request.uri().substring(0, query));
    }

    /// Returns the method and the first segment of the path. The rest can hold names and secrets.
    private static String operationOf(HttpRequest request) {
        String uri = request.uri();
        int end = 1;
        while (end < uri.length() && uri.charAt(end) != '/' && uri.charAt(end) != '?') {
            end++;
        }
        return request.method() + " " + uri.substring(0, Math.min(end, uri.length()));
    }

    /// Reports who sends a request. Behind a proxy, each request of a connection can have another
    /// client.
    static void describeClient(ClientConnection client, String protocol, HttpRequest request) {
        client.activity().arrivesBy(protocol, client.address());
        client.activity()
                .sentHeaders(
                        null,
                        request.headers().get(ClientId.APPLICATION_HEADER),
                        request.headers().get(HttpHeaderNames.USER_AGENT));
    }

    @Override
    public RequestActivity activity() {
        return activity;
    }

    private void report(int status) {
        if (status == ErrorKind.PERMISSION_DENIED.httpStatus() || status == ErrorKind.UNAUTHENTICATED.httpStatus()) {
            activity.refuse(Integer.toString(status));
        } else if (status >= ErrorKind.INVALID_ARGUMENT.httpStatus() && status != ErrorKind.NOT_FOUND.httpStatus()) {
            activity.fail(Integer.toString(status));
        } else {
            activity.end();
        }
    }

    /// Passes this exchange to its handler, in the request's scope.
    void serve(Consumer<HttpExchange> handler) {
        try (var _ = scope.begin()) {
            handler.accept(this);
        } catch (WorkCancelledException e) {
            respond(e.kind().httpStatus(), e.getMessage() + "\n");
        }
    }

    @Override
    public FullHttpRequest request() {
        return request;
    }

    @Override
    public ClientConnection client() {
        return client;
    }

    @Override
    public AttributeMap connectionAttributes() {
        return context.channel();
    }

    @Override
    public void respond(FullHttpResponse response) {
        if (hasResponse.getAndSet(true)) {
            response.release();
            return;
        }
        if (response.status().code() == ErrorKind.PERMISSION_DENIED.httpStatus()) {
            client.refused(name);
        }
        report(response.status().code());
        client.meter().transferred(response.content().readableBytes());
        long pauseNanos = client.meter().pauseNanos();
        try {
            // Queue the write even when called on the event loop, so that responses keep the order of their
            // requests.
            if (pauseNanos == 0) {
                context.executor().execute(() -> write(response));
            } else {
                Background.schedule(context.executor(), () -> write(response), pauseNanos, TimeUnit.NANOSECONDS);
            }
        } catch (RejectedExecutionException _) {
            // The event loop has stopped, so the connection is closed.
            response.release();
            scope.close();
        }
    }

    @Override
    public HttpStream stream(HttpResponse head, boolean mayUpgrade) {
        return open(head, mayUpgrade, "");
    }

    @Override
    public HttpStream webSocket(String subprotocol) {
        return open(HttpExchange.response(200, "", Unpooled.EMPTY_BUFFER), true, subprotocol);
    }

    private HttpStream open(HttpResponse head, boolean mayUpgrade, String subprotocol) {
        hasResponse.set(true);
        scope.becomeStream();
        activity.becomeStream();
        var stream = new StreamedResponse(context, client.meter(), request, head, mayUpgrade, subprotocol);
        Background.logFailure(stream.closed().thenRun(() -> {
            activity.end();
            scope.clientLeft();
            scope.memory().release();
        }));
        return stream;
    }

    private void write(FullHttpResponse response) {
        HttpUtil.setContentLength(response, response.content().readableBytes());
        HttpUtil.setKeepAlive(response, isKept);
        FullHttpResponse sent = response;
        if (isHead) {
            sent = response.replace(Unpooled.EMPTY_BUFFER);
            response.release();
        }
        ChannelFuture written = context.writeAndFlush(sent);
        written.addListener(_ -> scope.close());
        if (!isKept) {
            written.addListener(ChannelFutureListener.CLOSE);
        }
    }

    @Override
    public void onDisconnect(Runnable task) {
        disconnected = task;
    }

    @Override
    public void resume() {}

    @Override
    public void cancel() {
        if (!hasResponse.getAndSet(true)) {
            activity.end();
            scope.clientLeft();
            releaseAfterGrace();
            disconnected.run();
        }
    }

    /// Releases the memory of an abandoned request when its work has been cancelled.
    private void releaseAfterGrace() {
        try {
            Background.schedule(
                    context.executor(), scope.memory()::release, WorkScope.GRACE.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException _) {
            scope.memory().release();
        }
    }
}
