package io.althing.feature.keys.service;

import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.store.auth.Caller;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/// A table of handlers for unary gRPC methods, which lets gRPC and the simulator call the same
/// code.

public final class UnaryMethods {
    private record Handler<Q, A>(MethodDescriptor<Q, A> method, BiFunction<Caller, Q, CompletableFuture<A>> function) {
        void addTo(ServerServiceDefinition.Builder service) {
            service.addMethod(
                    method,
                    ServerCalls.asyncUnaryCall((request, call) -> UnaryResponses.respond(
                            call, () -> function.apply(AuthenticationInterceptor.currentCaller(), request))));
        }
    }

    private final Map<String, Handler<?, ?>> handlers = new TreeMap<>();

    <Q, A> void add(MethodDescriptor<Q, A> method, BiFunction<Caller, Q, CompletableFuture<A>> function) {
        handlers.put(method.getFullMethodName(), new Handler<>(method, function));
    }

    /// Calls a handler without gRPC.
    @SuppressWarnings("unchecked") // A method's name determines its types.
    public <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Caller caller, Q request) {
        var handler = (Handler<Q, A>) Objects.requireNonNull(handlers.get(method.getFullMethodName()));
        return handler.function.apply(caller, request);
    }

    /// Returns a gRPC service that is backed by these handlers.
    public BindableService serve(ServiceDescriptor descriptor) {
        return () -> {
            var service = ServerServiceDefinition.builder(descriptor);
            descriptor
                    .getMethods()
                    .forEach(method -> Objects.requireNonNull(handlers.get(method.getFullMethodName()))
                            .addTo(service));
            return service.build();
        };
    }

    /// Returns the handlers for all methods of keys.proto and shards.proto.
    public static UnaryMethods of(KeysReplica replica) {
        var methods = new UnaryMethods();
        var requests = new KeysRequests(replica);
        new KeyTransactionMethods(replica, requests).addTo(methods);
        new ShardMethods(replica, requests).addTo(methods);
        return methods;
    }
}
