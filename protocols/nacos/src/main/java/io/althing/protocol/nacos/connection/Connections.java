package io.althing.protocol.nacos.connection;

import com.alibaba.nacos.api.remote.request.ConnectResetRequest;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.endpoint.CertificateUser;
import io.althing.platform.endpoint.ClientRoute;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Tracks the open gRPC connections. A handler gets the connection of its call from [#current].
public final class Connections extends ServerTransportFilter implements ServerInterceptor {
    private static final long MOVE_MILLIS_MAX = 2_000;
    private static final Attributes.Key<Connection> ATTRIBUTE = Attributes.Key.create("nacos-connection");
    private static final Context.Key<Connection> CURRENT = Context.key("nacos-connection");

    private final String member;
    private final ScheduledExecutorService timers;
    private final AtomicLong last = new AtomicLong();
    private final Set<Connection> open = ConcurrentHashMap.newKeySet();

    private volatile boolean isDraining;

    /// @param member the name of this member, which becomes the prefix of connection ids
    public Connections(String member, ScheduledExecutorService timers) {
        this.member = member;
        this.timers = timers;
    }

    @Override
    public Attributes transportReady(Attributes transport) {
        CertificateUser user = transport.get(AuthenticationInterceptor.CERTIFICATE_USER);
        var connection = new Connection(
                member + "_" + last.incrementAndGet(), Objects.requireNonNullElse(user, CertificateUser.NONE), timers);
        connection.isOpenedWhileDraining = isDraining;
        if (transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress remote) {
            connection.host = remote.getAddress().getHostAddress();
        }
        open.add(connection);
        return transport.toBuilder().set(ATTRIBUTE, connection).build();
    }

    @Override
    public void transportTerminated(Attributes transport) {
        // The connection is null if the transport failed before it was ready.
        Connection connection = transport == null ? null : transport.get(ATTRIBUTE);
        if (connection != null) {
            open.remove(connection);
            connection.end();
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Connection connection = Objects.requireNonNull(call.getAttributes().get(ATTRIBUTE), "the filter sets it");
        connection.heard();
        if (connection.route.equals(ClientRoute.ANY)) {
            connection.route = ClientRoute.of(call);
        }
        return Contexts.interceptCall(Context.current().withValue(CURRENT, connection), call, headers, next);
    }

    /// Returns the connection of the call that the current thread is handling. Call this in the
    /// handler itself, not in its callbacks.
    static Connection current() {
        return Objects.requireNonNull(CURRENT.get(), "the interceptor sets it");
    }

    public int count() {
        return open.size();
    }

    /// Asks all clients to reconnect to another member, and waits up to 2 s until they have done
    /// so. A client keeps sending requests here until its new connection is ready, and retries
    /// without a pause. All its retries would fail if this member stopped serving at once.
    public void moveClients() {
        isDraining = true;
        var ends = new ArrayList<CompletableFuture<?>>();
        for (Connection connection : open) {
            if (connection.isOpen()) {
                var end = new CompletableFuture<Boolean>();
                connection.onEnd(() -> end.complete(true));
                connection.send(new ConnectResetRequest());
                ends.add(end);
            }
        }
        CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, MOVE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .join();
    }
}
