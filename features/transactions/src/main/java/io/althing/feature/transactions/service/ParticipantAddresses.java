package io.althing.feature.transactions.service;

import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.platform.OutboundThreads;
import io.althing.platform.TargetNetworks;
import io.althing.store.share.FairSlots;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/// Resolves the host names of participants, and checks that their addresses are in the allowed
/// networks. Thread-safe; does not block.
public final class ParticipantAddresses {
    /// The maximum number of concurrent look-ups, which equals the coordinator's maximum number of
    /// calls. A separate limit is needed because a look-up can outlast its call.
    private static final int LOOKUPS_MAX = 1_024;

    private final TargetNetworks networks;
    private final OutboundThreads outbound;
    private final FairSlots slots = new FairSlots(LOOKUPS_MAX);

    /// The look-ups in progress, by team and host. Calls to one host share a look-up, so a host
    /// whose name server hangs occupies only one thread.
    private final Map<List<String>, CompletableFuture<InetAddress>> lookups = new ConcurrentHashMap<>();

    /// @param networks the networks in which participants may be called
    /// @param outbound the threads for the look-ups, which can take seconds
    public ParticipantAddresses(TargetNetworks networks, OutboundThreads outbound) {
        this.networks = networks;
        this.outbound = outbound;
    }

    /// Rejects a call whose target is outside the allowed networks, as far as that is known without
    /// a look-up. The coordinator would otherwise retry such a call forever.
    ///
    /// @throws IllegalArgumentException if the target is a URL outside the allowed networks
    public void check(BranchCall call) {
        String target = call.target();
        if (target.startsWith("http") || target.startsWith("grpc")) {
            try {
                networks.checkWithoutLookup(URI.create(target).getHost());
            } catch (IOException e) {
                throw new IllegalArgumentException(
                        e.getMessage()
                                + ". Change the target, or add its network to --participant-networks of all members",
                        e);
            }
        }
    }

    /// A callback that receives the resolved address of a participant.
    @FunctionalInterface
    public interface Next {
        void accept(InetAddress address) throws IOException;
    }

    /// Resolves a host, and passes an allowed address to `next`, on a thread that may block.
    ///
    /// @param result a future that this method fails if the host has no allowed address, or if
    ///     `next` throws
    @SuppressWarnings("UndefinedEquals") // Futures are compared by identity.
    public void find(String team, String host, CompletableFuture<?> result, Next next) {
        if (slots.isFullFor(team)) {
            result.completeExceptionally(
                    new IOException("cannot look up " + host + ": too many look-ups wait for the name server"));
            return;
        }
        Executor threads = outbound.lookups(team);
        var own = new CompletableFuture<InetAddress>();
        var lookup = Objects.requireNonNullElse(lookups.putIfAbsent(List.of(team, host), own), own);
        lookup.thenAcceptAsync(
                        address -> {
                            try {
                                next.accept(address);
                            } catch (IOException e) {
                                result.completeExceptionally(e);
                            }
                        },
                        threads)
                .exceptionally(failure -> {
                    result.completeExceptionally(Objects.requireNonNullElse(failure.getCause(), failure));
                    return null;
                });
        if (lookup.equals(own)) {
            slots.add(team, 1);
            threads.execute(() -> {
                try {
                    own.complete(resolve(host));
                } catch (IOException | RuntimeException e) {
                    own.completeExceptionally(e);
                } finally {
                    lookups.remove(List.of(team, host));
                    slots.release(team);
                }
            });
        }
    }

    private InetAddress resolve(String host) throws IOException {
        try {
            return networks.resolve(host);
        } catch (UnknownHostException e) {
            throw e;
        } catch (IOException e) {
            throw new IOException(e.getMessage() + " (--participant-networks)", e);
        }
    }
}
