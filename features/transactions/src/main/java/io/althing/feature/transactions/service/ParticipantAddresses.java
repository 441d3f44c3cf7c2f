package io.althing.feature.transactions.service;

import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.platform.TargetNetworks;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Looks up the hosts of participants. Any thread; does not block.
public final class ParticipantAddresses implements AutoCloseable {
    /// As many as calls of the coordinator. A look-up can take longer than its call, and the next attempt
    /// begins another one.
    private static final int THREADS_MAX = 1_024;

    private static final int IDLE_SECONDS = 10;

    private final TargetNetworks networks;

    /// A look-up can take seconds.
    private final ExecutorService threads = new ThreadPoolExecutor(
            0,
            THREADS_MAX,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Thread.ofPlatform().daemon().name("participant-lookup-", 0).factory());

    /// @param networks where participants may be
    public ParticipantAddresses(TargetNetworks networks) {
        this.networks = networks;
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
    public void find(String host, CompletableFuture<?> result, Next next) {
        try {
            threads.execute(() -> {
                try {
                    next.accept(resolve(host));
                } catch (IOException | RuntimeException e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(new IOException(
                    "cannot look up " + host + ": " + THREADS_MAX + " look-ups wait for the name server", e));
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

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
