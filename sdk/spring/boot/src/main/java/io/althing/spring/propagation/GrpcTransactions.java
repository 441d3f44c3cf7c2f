package io.althing.spring.propagation;

import io.althing.client.transaction.Transactions;
import io.althing.spring.transaction.CurrentTransaction;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Map;

/// Carries the current transaction over gRPC. Add it to channels and servers with `intercept`.
public final class GrpcTransactions implements ClientInterceptor, ServerInterceptor {
    private final Transactions transactions;

    public GrpcTransactions(Transactions transactions) {
        this.transactions = transactions;
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        Map<String, String> current = CurrentTransaction.headers();
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> responses, Metadata headers) {
                current.forEach((name, value) -> headers.put(key(name), value));
                super.start(responses, headers);
            }
        };
    }

    /// Runs the server's method in the caller's transaction. It wraps `onHalfClose`, because that
    /// is where gRPC invokes a unary method.
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onHalfClose() {
                try {
                    CurrentTransaction.receive(transactions, name -> headers.get(key(name)), () -> {
                        super.onHalfClose();
                        return null;
                    });
                } catch (RuntimeException e) {
                    throw e;
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            }
        };
    }
}
