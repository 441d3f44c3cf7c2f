package io.althing.protocol.nacos.connection;

import com.alibaba.nacos.api.ability.constant.AbilityKey;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.remote.request.ConnectionSetupRequest;
import com.alibaba.nacos.api.remote.request.HealthCheckRequest;
import com.alibaba.nacos.api.remote.request.Request;
import com.alibaba.nacos.api.remote.request.ServerCheckRequest;
import com.alibaba.nacos.api.remote.request.SetupAckRequest;
import com.alibaba.nacos.api.remote.response.ErrorResponse;
import com.alibaba.nacos.api.remote.response.HealthCheckResponse;
import com.alibaba.nacos.api.remote.response.Response;
import com.alibaba.nacos.api.remote.response.ServerCheckResponse;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.ClientActivity;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.platform.waiting.ClientGate;
import io.althing.protocol.nacos.wire.ClientNames;
import io.althing.protocol.nacos.wire.Messages;
import io.althing.protocol.nacos.wire.NacosError;
import io.althing.protocol.nacos.wire.Payload;
import io.althing.protocol.nacos.wire.PayloadMarshaller;
import io.althing.protocol.nacos.wire.RequestTimes;
import io.althing.store.auth.Caller;
import io.althing.store.command.MemoryBudget;
import io.althing.store.data.Limit;
import io.althing.store.memory.MemoryLease;
import io.althing.store.memory.MemoryPool;
import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Implements Nacos' two gRPC services. One carries the requests of clients, and the other is a
/// stream on which the server pushes requests to a client.
public final class GrpcServices {
    private static final MethodDescriptor<Payload, Payload> REQUEST =
            method("Request/request", MethodDescriptor.MethodType.UNARY);
    private static final MethodDescriptor<Payload, Payload> STREAM =
            method("BiRequestStream/requestBiStream", MethodDescriptor.MethodType.BIDI_STREAMING);

    /// The optional abilities that this server announces. For an ability that is not listed,
    /// clients fall back to HTTP or refuse to use it.
    private static final Map<String, Boolean> ABILITIES =
            Map.of(AbilityKey.SERVER_PERSISTENT_INSTANCE_BY_GRPC.getName(), true);

    @Limit(
            of = "description of a Nacos client, with its labels",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES,
            beyond = "its stream ends")
    private static final int SETUP_BYTES_MAX = 8 << 10;

    private final Member member;
    private final CompletableFuture<Void> modulesReady;
    private final ClientGate gate;
    private final MemoryPool responseMemory;
    private final NacosAuthenticator authenticator;
    private final Connections connections;
    private final Map<String, RequestHandler<?, ?>> handlers = new TreeMap<>();
    private final LongAdder errors = new LongAdder();
    private final RequestTimes times = new RequestTimes();

    public GrpcServices(
            ProtocolContext context,
            NacosAuthenticator authenticator,
            Connections connections,
            List<? extends RequestHandler<?, ?>> handlers) {
        this.member = context.member();
        this.modulesReady = context.modulesReady();
        this.gate = context.clientGate();
        this.responseMemory = context.responseMemory();
        this.authenticator = authenticator;
        this.connections = connections;
        // Load the JSON classes now. Loading them for the first client would stall the event loop.
        Messages.requestId(Messages.payload(new ServerCheckResponse()));
        handlers.forEach(handler -> this.handlers.put(handler.type().getSimpleName(), handler));
    }

    private static MethodDescriptor<Payload, Payload> method(String name, MethodDescriptor.MethodType type) {
        var marshaller = new PayloadMarshaller();
        return MethodDescriptor.newBuilder(marshaller, marshaller)
                .setFullMethodName(name)
                .setType(type)
                .build();
    }

    /// Returns the access rule for each type of request. The two gRPC methods are public, because
    /// they only carry the requests.
    public Map<String, RouteAccess> requestAccess() {
        var all = new TreeMap<String, RouteAccess>();
        Stream.of(REQUEST, STREAM).forEach(method -> all.put(method.getFullMethodName(), RouteAccess.PUBLIC));
        Stream.of(ServerCheckRequest.class, HealthCheckRequest.class, ConnectionSetupRequest.class)
                .forEach(type -> all.put(type.getSimpleName(), RouteAccess.PUBLIC));
        handlers.forEach((type, handler) -> all.put(type, handler.access()));
        return all;
    }

    /// Returns how many requests have failed with a server error or because of overload.
    public long errors() {
        return errors.sum();
    }

    public RequestTimes times() {
        return times;
    }

    public List<ServerServiceDefinition> definitions() {
        var requests = ServerServiceDefinition.builder("Request")
                .addMethod(REQUEST, ServerCalls.asyncUnaryCall(this::request))
                .build();
        var streams = ServerServiceDefinition.builder("BiRequestStream")
                .addMethod(STREAM, ServerCalls.asyncBidiStreamingCall(this::stream))
                .build();
        return List.of(
                ServerInterceptors.intercept(requests, connections),
                ServerInterceptors.intercept(streams, connections));
    }

    private void request(Payload payload, StreamObserver<Payload> call) {
        Connection connection = Connections.current();
        RequestHandler<?, ?> handler = handlers.get(payload.type());
        boolean isCheck = payload.type().equals(ServerCheckRequest.class.getSimpleName());
        if (handler != null) {
            UsageInterceptor.currentActivity().operation(payload.type());
        }
        if (!member.isCaughtUp() || !gate.isOpen()) {
            respond(call, ErrorResponse.build(NacosException.INVALID_SERVER_STATUS, "the member is starting"));
        } else if (connection.isOpenedWhileDraining) {
            // A client that was asked to move can pick this member again. This error makes it try the next member.
            respond(call, ErrorResponse.build(NacosException.INVALID_SERVER_STATUS, "the member is stopping"));
        } else if (isCheck && member.condition().warmth().sendsAway("nacos", connection.host)) {
            respond(call, ErrorResponse.build(NacosException.INVALID_SERVER_STATUS, "the member is warming up"));
        } else if (isCheck) {
            // Clients begin with this request and wait for its response, so delay it until the cluster can serve
            // them.
            Background.logFailure(
                    modulesReady.thenRun(() -> respond(call, new ServerCheckResponse(connection.id(), true))));
        } else if (!connection.isOpen()) {
            respond(call, ErrorResponse.build(NacosException.UN_REGISTER, "the connection is not set up"));
        } else if (payload.type().equals(HealthCheckRequest.class.getSimpleName())) {
            respond(call, new HealthCheckResponse());
        } else if (handler == null) {
            respond(
                    call,
                    ErrorResponse.build(
                            NacosException.NO_HANDLER, "requests of the type " + payload.type() + " are not served"));
        } else {
            handle(handler, connection, payload, call);
        }
    }

    private static void respond(StreamObserver<Payload> call, Response response) {
        if (!response.isSuccess()) {
            report(UsageInterceptor.currentActivity(), response.getErrorCode());
        }
        UnaryResponses.complete(call, Messages.payload(response));
    }

    private <Q extends Request, R extends Response> void handle(
            RequestHandler<Q, R> handler, Connection connection, Payload payload, StreamObserver<Payload> call) {
        long startNanos = System.nanoTime();
        RequestActivity activity = UsageInterceptor.currentActivity();
        CompletableFuture<R> result;
        Caller caller = Caller.ANONYMOUS;
        try {
            caller = authenticator.find(
                    handler.access(),
                    payload.headers().get(NacosAuthenticator.TOKEN),
                    connection.certificateUser(),
                    UsageInterceptor.currentMeter());
            Q request = Messages.read(payload, handler.type());
            request.putAllHeader(payload.headers());
            activity.client().user(caller);
            connection.nameApplication(activity.client(), ClientNames.application(payload.headers()::get));
            result = handler.respond().apply(new RequestHandler.Call<>(connection, caller, request, activity));
        } catch (RuntimeException e) {
            result = CompletableFuture.failedFuture(e);
        }
        MemoryLease memory = UnaryResponses.lease(responseMemory, caller, call);
        Consumer<Throwable> refusals = UsageInterceptor.refusalListener();
        Background.logFailure(result.whenComplete((response, failure) -> times.add(
                        startNanos,
                        "requestClass",
                        handler.type().getSimpleName(),
                        "success",
                        Boolean.toString(failure == null && response.isSuccess())))
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        report(activity, NacosError.of(failure).code());
                        refusals.accept(failure);
                    }
                })
                .thenApply(Messages::payload)
                .whenComplete((response, failure) -> UnaryResponses.complete(
                        call, failure == null ? reserved(response, memory, handler) : failed(handler, failure))));
    }

    private static void report(RequestActivity activity, int error) {
        if (error == NacosException.NO_RIGHT) {
            activity.refuse(Integer.toString(error));
        } else {
            activity.fail(Integer.toString(error));
        }
    }

    /// Reserves memory for a response and returns the response. Returns an error response instead
    /// if too many large responses are still waiting to be sent.
    private Payload reserved(Payload response, MemoryLease memory, RequestHandler<?, ?> handler) {
        try {
            memory.reserve(response.body().size());
            return response;
        } catch (MemoryBudget.Refused e) {
            return failed(handler, RequestErrors.of(e.failure()));
        }
    }

    /// Builds an error response of the class that the request expects. A client logs in again after
    /// error 403 only if the response has that class.
    private Payload failed(RequestHandler<?, ?> handler, Throwable failure) {
        NacosError error = NacosError.of(failure);
        if (error.code() == NacosException.SERVER_ERROR || error.code() == NacosException.OVER_THRESHOLD) {
            errors.increment();
        }
        Response response = handler.empty().get();
        response.setErrorInfo(error.code(), error.text());
        return Messages.payload(response);
    }

    private StreamObserver<Payload> stream(StreamObserver<Payload> requests) {
        Connection connection = Connections.current();
        ClientActivity client = UsageInterceptor.currentActivity().client();
        // Without a cancel handler, sending to a client that has just disconnected would throw.
        ((ServerCallStreamObserver<Payload>) requests).setOnCancelHandler(connection::end);
        return new StreamObserver<>() {
            @Override
            public void onNext(Payload payload) {
                connection.heard();
                if (payload.type().equals(ConnectionSetupRequest.class.getSimpleName())) {
                    setUp(connection, client, payload, requests);
                } else {
                    connection.acknowledge(Messages.requestId(payload));
                }
            }

            @Override
            public void onError(Throwable cause) {
                connection.end();
            }

            @Override
            public void onCompleted() {
                connection.reset();
            }
        };
    }

    /// Parses the request that sets up a connection. Its size is limited, because it needs no login
    /// and stays in memory as long as the connection.
    private static ConnectionSetupRequest setupRequest(Payload payload) {
        try {
            if (payload.body().size() + payload.clientIp().length() > SETUP_BYTES_MAX) {
                throw new IllegalArgumentException(
                        "the labels of a connection have at most " + SETUP_BYTES_MAX + " bytes");
            }
            return Messages.read(payload, ConnectionSetupRequest.class);
        } catch (IllegalArgumentException e) {
            throw ErrorKind.INVALID_ARGUMENT.because(String.valueOf(e.getMessage()));
        }
    }

    private void setUp(
            Connection connection, ClientActivity client, Payload payload, StreamObserver<Payload> requests) {
        if (!member.isCaughtUp() || !gate.isOpen()) {
            requests.onCompleted();
            return;
        }
        ConnectionSetupRequest request = setupRequest(payload);
        Map<String, String> labels = new HashMap<>();
        Objects.requireNonNullElse(request.getLabels(), Map.<String, String>of())
                .forEach((name, value) -> {
                    if (value != null) {
                        labels.put(name, value);
                    }
                });
        client.library(request.getClientVersion());
        connection.nameApplication(client, ClientNames.application(labels::get));
        connection.open(new Connection.Description(payload.clientIp(), labels), requests);
        // Clients older than version 2.4 send no abilities, and do not wait for a response.
        if (request.getAbilityTable() != null) {
            connection.send(new SetupAckRequest(ABILITIES));
        }
    }
}
