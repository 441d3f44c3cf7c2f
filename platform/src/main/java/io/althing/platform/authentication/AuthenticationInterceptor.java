package io.althing.platform.authentication;

import io.althing.node.Member;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.CertificateUser;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.grpc.DeferredCall;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.grpc.GrpcMethodPolicy;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.usage.ClientMeter;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.RequestOrigin;
import io.althing.store.command.CommandResult.Failure;
import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.inprocess.InProcessSocketAddress;
import io.grpc.stub.StreamObserver;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Identifies the caller of a gRPC call. It uses the token in the metadata `token` or
/// `authorization`. Without a token, it uses the client certificate of the connection. It also
/// charges the call to the user's limits.
///
/// While authentication is off, all callers are anonymous. This class does not check what a caller
/// may do.
public record AuthenticationInterceptor(
        GrpcMethodPolicy policy, Member member, ClientAuthentication authentication, InstantSource clock)
        implements ServerInterceptor {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final String BEARER = "Bearer ";
    private static final Context.Key<Identity> IDENTITY = Context.keyWithDefault("althing-caller", Identity.ANONYMOUS);

    /// The result of authenticating a call.
    ///
    /// @param tokenError the error if the call's token is not valid; otherwise null
    private record Identity(Caller caller, @Nullable RequestException tokenError) {
        static final Identity ANONYMOUS = new Identity(Caller.ANONYMOUS, null);
    }

    /// The client's address. It is set for login calls, which are throttled by address.
    private static final Context.Key<String> ADDRESS = Context.keyWithDefault("althing-address", "");

    /// The connection attribute that holds the user named in the client's certificate. The server's
    /// listener sets it if certificates are accepted as logins. A token in the metadata of a call
    /// takes precedence.
    public static final Attributes.Key<CertificateUser> CERTIFICATE_USER = Attributes.Key.create("certificate-user");

    /// The header in which an in-process gateway passes on the address of its own client. It is
    /// ignored on calls from outside the process.
    public static final Metadata.Key<String> FORWARDED_FOR =
            Metadata.Key.of("althing-forwarded-for", Metadata.ASCII_STRING_MARSHALLER);

    /// Returns the caller of the gRPC call that the current thread is handling. Call this directly
    /// in the handler, not in a later callback, which would see an anonymous caller.
    public static Caller currentCaller() {
        return IDENTITY.get().caller;
    }

    /// Works like [UnaryResponses#respond], and passes the current caller to the request.
    public static <T> void respondToCaller(StreamObserver<T> call, Function<Caller, CompletableFuture<T>> request) {
        Caller caller = currentCaller();
        UnaryResponses.respond(call, () -> request.apply(caller));
    }

    /// Returns the client's address during a login call. It is empty in other calls, and if the
    /// address is not known.
    public static String clientAddress() {
        return ADDRESS.get();
    }

    /// Makes [#clientAddress()] available in all calls of a service, as it is in a login call.
    public static BindableService withClientAddress(BindableService service) {
        return () -> ServerInterceptors.intercept(service, new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                return Contexts.interceptCall(
                        Context.current().withValue(ADDRESS, clientAddress(call, headers)), call, headers, next);
            }
        });
    }

    /// Returns the error for the current call's invalid token, or null if there is none. This is
    /// for methods that report the error inside their stream rather than as the call's status.
    public static @Nullable RequestException tokenError() {
        return IDENTITY.get().tokenError;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        AuthState authState = member.store().auth();
        String method = call.getMethodDescriptor().getFullMethodName();
        if (policy.isLogin(method)) {
            return Contexts.interceptCall(
                    Context.current().withValue(ADDRESS, clientAddress(call, headers)), call, headers, next);
        }
        boolean isAudited = policy.isAudited(method);
        if (!authState.isEnabled() || policy.accessOf(method) == RouteAccess.PUBLIC) {
            return isAudited
                    ? start(audited(Identity.ANONYMOUS, call, headers), call, headers, next)
                    : next.startCall(call, headers);
        }
        CompletableFuture<Identity> identity = identify(method, call, headers);
        if (identity.isDone()) {
            return admit(identity.join(), call, headers, next);
        }
        var deferred = new DeferredCall<Q, A>(call, headers, (_, _) -> admit(identity.join(), call, headers, next));
        Background.logFailure(identity.thenRun(deferred::start));
        return deferred;
    }

    private <Q, A> ServerCall.Listener<Q> admit(
            Identity identity, ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        // A missing leader always ends the call. Inside a stream, clients would take that error for final.
        if (identity.tokenError != null
                && (!policy.reportsTokenError(method) || identity.tokenError.kind() == ErrorKind.UNAVAILABLE)) {
            call.close(GrpcErrors.status(identity.tokenError), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        ClientMeter meter = UsageInterceptor.currentMeter();
        try {
            if (policy.isRenewal(method)) {
                meter.markRenewal();
            }
            meter.admit(identity.caller);
        } catch (RequestException e) {
            call.close(GrpcErrors.status(e), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        ServerCall<Q, A> reported = identity.caller.isAnonymous() ? askingForLogin(call) : call;
        return start(
                policy.isAudited(method) ? audited(identity, call, headers) : identity,
                auditingRefusal(reported, meter, headers),
                headers,
                next);
    }

    private static <Q, A> ServerCall<Q, A> auditingRefusal(ServerCall<Q, A> call, ClientMeter meter, Metadata headers) {
        String address = clientAddress(call, headers);
        return new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
                if (status.getCode() == Status.Code.PERMISSION_DENIED) {
                    meter.refused(address, call.getMethodDescriptor().getFullMethodName());
                }
                super.close(status, trailers);
            }
        };
    }

    /// Wraps an anonymous call so that `PERMISSION_DENIED` becomes the error that asks for a login.
    /// Clients that connected while authentication was off log in only after that error.
    private static <Q, A> ServerCall<Q, A> askingForLogin(ServerCall<Q, A> call) {
        return new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
                boolean isDenied = status.getCode() == Status.Code.PERMISSION_DENIED;
                super.close(isDenied ? GrpcErrors.status(RequestErrors.of(Failure.UNAUTHENTICATED)) : status, trailers);
            }
        };
    }

    private static <Q, A> ServerCall.Listener<Q> start(
            Identity identity, ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return Contexts.interceptCall(Context.current().withValue(IDENTITY, identity), call, headers, next);
    }

    private Identity audited(Identity identity, ServerCall<?, ?> call, Metadata headers) {
        RequestOrigin requestOrigin =
                new RequestOrigin(clock.millis(), member.status().memberId(), clientAddress(call, headers));
        return new Identity(identity.caller.withOrigin(requestOrigin), identity.tokenError);
    }

    /// Returns the client's address without the port, or an empty string if it is unknown. For a
    /// call from the in-process gateway, this is the address of the gateway's client.
    private static String clientAddress(ServerCall<?, ?> call, Metadata headers) {
        SocketAddress remote = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        if (remote instanceof InetSocketAddress tcp) {
            return tcp.getAddress().getHostAddress();
        }
        // Trust the header only on in-process calls. A client on a Unix socket must not be able to claim an
        // address.
        String forwarded = remote instanceof InProcessSocketAddress ? headers.get(FORWARDED_FOR) : null;
        return forwarded == null ? "" : forwarded;
    }

    private CompletableFuture<Identity> identify(String method, ServerCall<?, ?> call, Metadata headers) {
        if (policy.isForDiagnosis(method) && authentication.diagnosisCaller(token(headers)) instanceof Caller caller) {
            return CompletableFuture.completedFuture(new Identity(caller, null));
        }
        CertificateUser certificateUser =
                Objects.requireNonNullElse(call.getAttributes().get(CERTIFICATE_USER), CertificateUser.NONE);
        return authentication
                .identify(token(headers), certificateUser, clientAddress(call, headers))
                .thenApply(caller -> new Identity(caller, null))
                .exceptionally(failure -> new Identity(Caller.ANONYMOUS, RequestErrors.of(failure)));
    }

    private static @Nullable String token(Metadata headers) {
        String token = headers.get(TOKEN);
        if (token != null) {
            return token;
        }
        String authorization = headers.get(AUTHORIZATION);
        return authorization != null && authorization.startsWith(BEARER)
                ? authorization.substring(BEARER.length())
                : authorization;
    }
}
