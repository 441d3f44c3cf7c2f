package io.althing.client.rpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.net.URI;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A channel for programs that exit after a few requests. It sends each request as a [WebCall] on
/// its own connection, because starting gRPC's normal transport takes longer than the rest of such
/// a program.
///
/// The normal transport is started lazily in these cases:
///
/// - after the first 16 requests
/// - for streams
/// - for calls that may wait long, because only that transport detects a hung member
/// - for members that do not support gRPC-Web
final class WebChannel extends ManagedChannel {
    private static final int CALLS_MAX = 16;
    private static final long WAIT_MAX_SECONDS = 15;

    final URI endpoint;
    final int answerBytesMax;
    final Metadata identity;
    private final Supplier<ManagedChannel> newTransport;
    private final Set<WebCall<?, ?>> calls = ConcurrentHashMap.newKeySet();
    private final AtomicInteger callsLeft = new AtomicInteger(CALLS_MAX);
    private @Nullable ManagedChannel transport;
    private volatile boolean isShutdown;

    /// Creates a channel.
    ///
    /// @param endpoint the member's endpoint, which must not use TLS
    /// @param answerBytesMax the maximum size of a response, in bytes
    /// @param identity the headers that every call sends to name its application
    /// @param newTransport creates a normal gRPC channel to this endpoint
    WebChannel(URI endpoint, int answerBytesMax, Metadata identity, Supplier<ManagedChannel> newTransport) {
        this.endpoint = endpoint;
        this.answerBytesMax = answerBytesMax;
        this.identity = identity;
        this.newTransport = newTransport;
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        Deadline deadline = options.getDeadline();
        boolean isQuick = method.getType() == MethodDescriptor.MethodType.UNARY
                && deadline != null
                && deadline.timeRemaining(TimeUnit.SECONDS) < WAIT_MAX_SECONDS;
        return isQuick && callsLeft.get() > 0 && callsLeft.getAndDecrement() > 0
                ? new WebCall<>(this, method, options)
                : transport().newCall(method, options);
    }

    private synchronized ManagedChannel transport() {
        ManagedChannel current = transport;
        if (current == null) {
            current = newTransport.get();
            transport = current;
            if (isShutdown) {
                current.shutdownNow();
            }
        }
        return current;
    }

    /// Starts the normal transport. The result completes when the transport has connected or has
    /// failed to connect.
    CompletableFuture<Boolean> connectTransport() {
        var settled = new CompletableFuture<Boolean>();
        completeWhenSettled(transport(), settled);
        return settled;
    }

    private static void completeWhenSettled(ManagedChannel channel, CompletableFuture<Boolean> settled) {
        ConnectivityState state = channel.getState(true);
        if (state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING) {
            channel.notifyWhenStateChanged(state, () -> completeWhenSettled(channel, settled));
        } else {
            settled.complete(true);
        }
    }

    private synchronized @Nullable ManagedChannel transportIfStarted() {
        return transport;
    }

    /// Stops using gRPC-Web, because the member does not support it, and returns the normal gRPC
    /// channel.
    ManagedChannel unsupported() {
        callsLeft.set(0);
        return transport();
    }

    void started(WebCall<?, ?> call) {
        calls.add(call);
        if (isShutdown) {
            call.cancel("the channel is closed", null);
        }
    }

    void ended(WebCall<?, ?> call) {
        calls.remove(call);
    }

    @Override
    public String authority() {
        return endpoint.getAuthority();
    }

    @Override
    public void resetConnectBackoff() {
        ManagedChannel current = transportIfStarted();
        if (current != null) {
            current.resetConnectBackoff();
        }
    }

    @Override
    public ManagedChannel shutdown() {
        return shutdownNow();
    }

    @Override
    public ManagedChannel shutdownNow() {
        isShutdown = true;
        calls.forEach(call -> call.cancel("the channel is closed", null));
        ManagedChannel current = transportIfStarted();
        if (current != null) {
            current.shutdownNow();
        }
        return this;
    }

    @Override
    public boolean isShutdown() {
        return isShutdown;
    }

    @Override
    public boolean isTerminated() {
        ManagedChannel current = transportIfStarted();
        return isShutdown && (current == null || current.isTerminated());
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        ManagedChannel current = transportIfStarted();
        return current == null ? isShutdown : current.awaitTermination(timeout, unit);
    }
}
