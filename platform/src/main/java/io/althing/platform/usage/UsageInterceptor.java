package io.althing.platform.usage;

import io.althing.platform.activity.RequestActivity;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Gives each gRPC call a [ClientMeter], counts the call's bytes, and slows the call down if its
/// user exceeds a limit. The server installs it in front of all services of all protocols.
///
/// It also begins and ends the [RequestActivity] of each call, so that no protocol can forget to.
///
/// @param protocol the name of the protocol to which the services belong
public record UsageInterceptor(String protocol, UserMeters meters, ScheduledExecutorService timers)
        implements ServerInterceptor {
    private static final Context.Key<RequestActivity> ACTIVITY =
            Context.keyWithDefault("althing-activity", RequestActivity.NONE);
    private static final Context.Key<ServerCall<?, ?>> CALL = Context.key("althing-call");

    private static final Context.Key<ClientMeter> METER = Context.keyWithDefault("althing-meter", ClientMeter.NONE);
    private static final Attributes.Key<ClientMeter> CONNECTION = Attributes.Key.create("althing-connection-meter");

    /// The header with which an in-process gateway identifies the connection of its own client.
    private static final Metadata.Key<String> FORWARDED =
            Metadata.Key.of("althing-forwarded-connection", Metadata.ASCII_STRING_MARSHALLER);

    /// Returns the meter of the call that the current thread handles.
    public static ClientMeter currentMeter() {
        return METER.get();
    }

    /// Returns the activity of the call that the current thread handles. Call this directly in the
    /// handler, not in a later callback.
    public static RequestActivity currentActivity() {
        return ACTIVITY.get();
    }

    /// Returns a transport filter that gives each connection of a gRPC server its own meter.
    public static ServerTransportFilter connections(UserMeters meters) {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes connection) {
                return connection.toBuilder().set(CONNECTION, meters.connect()).build();
            }

            @Override
            public void transportTerminated(@Nullable Attributes connection) {
                ClientMeter meter = connection == null ? null : connection.get(CONNECTION);
                if (meter != null) {
                    meter.close();
                }
            }
        };
    }

    /// Returns the meter that [#connections] has given to a connection.
    public static ClientMeter meterOf(Attributes connection) {
        return Objects.requireNonNullElse(connection.get(CONNECTION), ClientMeter.NONE);
    }

    /// Runs a task so that the gateway calls which it makes are charged to an HTTP/1.1 connection;
    /// see [#forwarding].
    public static void forward(ClientMeter connection, Runnable task) {
        Context.current().withValue(METER, connection).run(task);
    }

    /// Returns the interceptor for a gateway's in-process channel. It passes on the connection that
    /// [#forward] has set.
    public static ClientInterceptor forwarding() {
        return new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                String connection = currentMeter().forwardedId();
                return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    public void start(Listener<A> listener, Metadata headers) {
                        headers.discardAll(FORWARDED);
                        headers.put(FORWARDED, connection);
                        super.start(listener, headers);
                    }
                };
            }
        };
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ClientMeter connection = call.getAttributes().get(CONNECTION);
        if (connection == null) {
            connection = meters.forwarded.getOrDefault(String.valueOf(headers.get(FORWARDED)), ClientMeter.NONE);
        }
        var reported = new ReportedCall<>(call, headers, protocol, connection.activity());
        Context context = Context.current().withValue(ACTIVITY, reported.activity);
        if (!meters.auth.get().isEnabled()) {
            return reported.listener(Contexts.interceptCall(context, reported, headers, next));
        }
        boolean isStream = !call.getMethodDescriptor().getType().clientSendsOneMessage();
        var meter = new ClientMeter(meters, connection, isStream);
        meter.identifies(reported.activity);
        var metered = new MeteredCall<>(reported, meter, timers);
        return reported.listener(metered.listener(
                Contexts.interceptCall(context.withValues(METER, meter, CALL, call), metered, headers, next)));
    }

    /// Returns a listener for the failure of the current call, which reports a missing permission
    /// to the audit log. It is for protocols that send their errors inside a successful gRPC
    /// response. Call this in the handler itself, not in its callbacks.
    public static Consumer<Throwable> refusalListener() {
        ClientMeter meter = currentMeter();
        ServerCall<?, ?> call = CALL.get();
        return failure -> {
            if (call != null && RequestErrors.kindOf(failure) == ErrorKind.PERMISSION_DENIED) {
                String address =
                        call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress tcp
                                ? tcp.getAddress().getHostAddress()
                                : "";
                meter.refused(address, call.getMethodDescriptor().getFullMethodName());
            }
        };
    }
}
