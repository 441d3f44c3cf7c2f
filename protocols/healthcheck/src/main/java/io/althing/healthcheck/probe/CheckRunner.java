package io.althing.healthcheck.probe;

import io.althing.protocol.common.TargetNetworks;
import io.althing.registry.model.CheckDefinition;
import io.althing.registry.model.CheckKind;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;

/// Runs health checks, each on a virtual thread. Any thread.
public final class CheckRunner implements AutoCloseable {
    /// In each request of an HTTP check, whatever its definition says.
    public static final String HEADER = "X-Althing-Health-Check";

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    /// Longer timeouts count as this one: targets that never respond would keep other checks waiting.
    static final Duration TIMEOUT_MAX = Duration.ofMinutes(1);

    private static final int LOOKUPS_MAX = 64;
    private static final long CLOSE_SECONDS = 5;

    private final TargetNetworks networks;
    private final Function<String, List<String>> commands;
    private final Semaphore permits;
    private final Connections connections = new Connections();
    private final TlsClients tlsClients = new TlsClients();
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("health-check-", 0).factory());

    /// A look-up of a name keeps the carrier of a virtual thread busy, maybe for seconds.
    private final ExecutorService lookups = Executors.newFixedThreadPool(
            LOOKUPS_MAX,
            Thread.ofPlatform().daemon().name("health-check-dns-", 0).factory());

    private final LongAdder runs = new LongAdder();

    /// A runner that runs no scripts.
    public CheckRunner(TargetNetworks networks, int runsMax) {
        this(networks, _ -> List.of(), runsMax);
    }

    /// @param commands gives the program and the arguments for the target of a script; empty for none.
    ///     They must not come from the registry, whose clients could then run any program here
    /// @param runsMax most checks that run at the same time; others wait
    public CheckRunner(TargetNetworks networks, Function<String, List<String>> commands, int runsMax) {
        this.networks = networks;
        this.commands = commands;
        this.permits = new Semaphore(runsMax, true);
    }

    /// Runs a check once, of a kind that connects to a target or runs a script.
    ///
    /// @param reply called once, on a virtual thread; never after [#close]
    public void run(CheckDefinition definition, Consumer<CheckResult> reply) {
        threads.execute(() -> {
            try {
                permits.acquire();
                CheckResult result;
                runs.increment();
                try {
                    result = result(definition);
                } finally {
                    permits.release();
                }
                reply.accept(result);
            } catch (InterruptedException _) {
                // Closed.
                Thread.currentThread().interrupt();
            }
        });
    }

    private CheckResult result(CheckDefinition definition) throws InterruptedException {
        Duration timeout = timeout(definition);
        try {
            return run(definition, timeout);
        } catch (TimeoutException _) {
            return CheckResult.critical("no response within " + timeout.toMillis() + " ms");
        } catch (IOException | IllegalArgumentException e) {
            return CheckResult.critical(String.valueOf(e.getMessage()));
        }
    }

    static Duration timeout(CheckDefinition definition) {
        Duration timeout = definition.timeout().isPositive() ? definition.timeout() : DEFAULT_TIMEOUT;
        return timeout.compareTo(TIMEOUT_MAX) > 0 ? TIMEOUT_MAX : timeout;
    }

    private CheckResult run(CheckDefinition definition, Duration timeout)
            throws IOException, InterruptedException, TimeoutException {
        return switch (definition.kind()) {
            case SCRIPT -> {
                List<String> command = commands.apply(definition.target());
                if (command.isEmpty()) {
                    throw new IOException(
                            "only an agent with --enable-script-checks runs a script, if it was registered there");
                }
                yield ScriptProbe.run(command, timeout);
            }
            case UDP ->
                UdpProbe.run(
                        resolve(definition, timeout),
                        definition.options().getOrDefault("body", ""),
                        timeout.toMillis());
            case HTTP, TCP, GRPC, H2PING -> connect(definition, resolve(definition, timeout), timeout);
            case REPORTED, TTL, ALIAS -> throw new IllegalArgumentException("the check has nothing to run");
        };
    }

    private Target resolve(CheckDefinition definition, Duration timeout)
            throws IOException, InterruptedException, TimeoutException {
        try {
            return lookups.submit(() -> Target.resolve(definition.target(), networks))
                    .get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException _) {
            throw new InterruptedException("closed");
        } catch (ExecutionException e) {
            throw new IOException(
                    e.getCause() == null ? e.getMessage() : e.getCause().getMessage(), e);
        }
    }

    private CheckResult connect(CheckDefinition definition, Target target, Duration timeout)
            throws IOException, InterruptedException, TimeoutException {
        boolean isEncrypted = "https".equals(target.uri().getScheme())
                || "true".equals(definition.options().get("tls"));
        var result = new CompletableFuture<CheckResult>();
        boolean isHttp2 = definition.kind() == CheckKind.GRPC || definition.kind() == CheckKind.H2PING;
        List<ChannelHandler> handlers = new ArrayList<>();
        if (isEncrypted) {
            handlers.add(tlsClients.handler(definition, target, isHttp2));
        }
        if (isHttp2) {
            handlers.add(Http2FrameCodecBuilder.forClient().build());
        } else if (definition.kind() == CheckKind.HTTP) {
            handlers.add(new HttpClientCodec());
        }
        handlers.add(
                switch (definition.kind()) {
                    case HTTP -> new HttpProbe(definition, target, result);
                    case GRPC -> new GrpcProbe(target, isEncrypted, result);
                    case H2PING -> new PingProbe(target, result);
                    default -> new TcpProbe(target, isEncrypted, result);
                });
        return connections.exchange(target, timeout, result, handlers);
    }

    /// How many runs have begun.
    public long runCount() {
        return runs.sum();
    }

    /// Ends all runs without a reply, and waits up to five seconds for that: the process of a script shares the
    /// sockets of this one while it starts, so a port that is closed meanwhile would not be free.
    @Override
    public void close() {
        threads.shutdownNow();
        lookups.shutdownNow();
        connections.close();
        try {
            threads.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
