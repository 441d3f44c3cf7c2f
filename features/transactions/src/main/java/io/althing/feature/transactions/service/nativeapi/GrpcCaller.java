package io.althing.feature.transactions.service.nativeapi;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.v1.ParticipantAnswer;
import io.althing.api.v1.ParticipantGrpc;
import io.althing.feature.transactions.service.CallOutcomes;
import io.althing.feature.transactions.service.ParticipantAddresses;
import io.althing.feature.transactions.service.ParticipantCaller;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Calls `Participant.Execute` on participants that are gRPC servers. Thread-safe.
public final class GrpcCaller implements ParticipantCaller, AutoCloseable {
    private static final int CHANNELS_MAX = 256;
    private static final int IDLE_SECONDS = 30;

    /// The size limit of a response, which allows for a result of 64 KiB and some text.
    private static final int RESPONSE_BYTES_MAX = 128 << 10;

    private final ParticipantAddresses addresses;
    private final boolean isEncrypted;

    /// The open channels, least recently used first.
    @GuardedBy("this")
    private final Map<Peer, ManagedChannel> channels = new LinkedHashMap<>(16, 0.75f, true);

    private record Peer(String authority, InetAddress address, int port) {}

    /// @param isEncrypted true to call `grpcs://` targets with TLS, false to call `grpc://` targets
    public GrpcCaller(ParticipantAddresses addresses, boolean isEncrypted) {
        this.addresses = addresses;
        this.isEncrypted = isEncrypted;
    }

    @Override
    public CompletableFuture<CallOutcome> call(DueCall dueCall) {
        var uri = URI.create(dueCall.call().target());
        if (uri.getHost() == null || uri.getPort() < 0) {
            throw new IllegalArgumentException("the target must have a host and a port");
        }
        var outcome = new CompletableFuture<CallOutcome>();
        addresses.find(
                dueCall.team(),
                uri.getHost(),
                outcome,
                address -> execute(dueCall, new Peer(uri.getAuthority(), address, uri.getPort()), outcome));
        return outcome;
    }

    private void execute(DueCall dueCall, Peer peer, CompletableFuture<CallOutcome> outcome) {
        if (outcome.isDone()) {
            return;
        }
        int timeoutMillis = dueCall.call().timeoutMillis();
        ParticipantGrpc.newStub(channel(peer))
                .withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS)
                .execute(TransactionMessages.message(dueCall, 0, timeoutMillis), new StreamObserver<>() {
                    @Override
                    public void onNext(ParticipantAnswer answer) {
                        outcome.complete(TransactionMessages.outcome(dueCall, answer));
                    }

                    @Override
                    public void onError(Throwable cause) {
                        var status = Status.fromThrowable(cause);
                        outcome.complete(CallOutcomes.failed("gRPC status " + status.getCode()
                                + (status.getDescription() == null ? "" : ": " + status.getDescription())));
                    }

                    @Override
                    public void onCompleted() {
                        outcome.complete(CallOutcomes.failed("the participant ended the call without an answer"));
                    }
                });
    }

    private synchronized ManagedChannel channel(Peer peer) {
        var channel = channels.computeIfAbsent(peer, this::open);
        if (channels.size() > CHANNELS_MAX) {
            var oldest = channels.entrySet().iterator().next();
            channels.remove(oldest.getKey());
            // This shutdown lets the channel's running calls finish.
            oldest.getValue().shutdown();
        }
        return channel;
    }

    private ManagedChannel open(Peer peer) {
        ChannelCredentials credentials =
                isEncrypted ? TlsChannelCredentials.create() : InsecureChannelCredentials.create();
        return Grpc.newChannelBuilderForAddress(peer.address().getHostAddress(), peer.port(), credentials)
                .overrideAuthority(peer.authority())
                .idleTimeout(IDLE_SECONDS, TimeUnit.SECONDS)
                .maxInboundMessageSize(RESPONSE_BYTES_MAX)
                .directExecutor()
                .build();
    }

    @Override
    public synchronized void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
