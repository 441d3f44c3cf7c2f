package io.althing.feature.transactions.service;

import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.platform.TargetNetworks;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/// Looks up the hosts of participants. Any thread; does not block.
public final class ParticipantAddresses {
    /// As many as calls of the coordinator. A look-up can take longer than its call.
    private static final int LOOKUPS_MAX = 1_024;

    private final TargetNetworks networks;
    private final Executor threads;

    /// Calls to one host share a look-up, so a host whose name server hangs takes only one thread.
    private final Map<String, CompletableFuture<InetAddress>> lookups = new ConcurrentHashMap<>();

    /// @param networks where participants may be
    /// @param threads run the look-ups, which can take seconds
    public ParticipantAddresses(TargetNetworks networks, Executor threads) {
        this.networks = networks;
        this.threads = threads;
    }

    /// Refuses a call that could never be made, as far as that is known without a look-up: the
    /// coordinator would repeat it for ever.
    ///
    /// @throws IllegalArgumentException if its target is a URL outside the networks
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

    /// What to do with an address.
    @FunctionalInterface
    public interface Next {
        void accept(InetAddress address) throws IOException;
    }

    /// Continues with an address that is allowed, on a thread that may wait.
    ///
    /// @param result fails if there is none, or if the next step throws an exception
    @SuppressWarnings("UndefinedEquals") // Futures are compared by identity.
    public void find(String host, CompletableFuture<?> result, Next next) {
        if (lookups.size() >= LOOKUPS_MAX) {
            result.completeExceptionally(new IOException(
                    "cannot look up " + host + ": " + LOOKUPS_MAX + " look-ups wait for the name server"));
            return;
        }
        var own = new CompletableFuture<InetAddress>();
        var lookup = Objects.requireNonNullElse(lookups.putIfAbsent(host, own), own);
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
            threads.execute(() -> {
                try {
                    own.complete(resolve(host));
                } catch (IOException | RuntimeException e) {
                    own.completeExceptionally(e);
                } finally {
                    lookups.remove(host);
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
