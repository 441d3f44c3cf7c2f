package io.althing.feature.registry.service.healthcheck.probe;

import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Loopback;
import io.althing.platform.OutboundConnections;
import io.althing.platform.OutboundThreads;
import io.althing.platform.TargetNetworks;
import io.althing.store.data.Limit;
import io.althing.store.share.FairExecutor;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/// Runs health checks, each on a virtual thread. Thread-safe.
public final class CheckRunner {
    /// The header that marks every request of an HTTP check. A check's definition cannot remove it.
    public static final String HEADER = "X-Althing-Health-Check";

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    /// The maximum timeout; longer timeouts are reduced to it. Otherwise targets that never respond
    /// could keep other checks waiting.
    @Limit(of = "timeout of a health check", per = Limit.Per.REQUEST, beyond = "the check fails after this time")
    static final Duration TIMEOUT_MAX = Duration.ofMinutes(1);

    /// The limit is the same as in Go's HTTP client, which Consul uses.
    @Limit(of = "redirects of an HTTP check", per = Limit.Per.REQUEST, beyond = "the check fails")
    private static final int REDIRECTS_MAX = 10;

    /// The maximum size of the status line, and also of the headers, of a response.
    private static final int HEAD_BYTES_MAX = 64 << 10;

    private final TargetNetworks networks;
    private final Function<String, List<String>> commands;
    private final FairExecutor slots;
    private final OutboundThreads threads;
    private final TlsClients tlsClients = new TlsClients();

    /// Creates a runner that refuses to run scripts.
    public CheckRunner(TargetNetworks networks, int runsMax, OutboundThreads threads) {
        this(networks, _ -> List.of(), runsMax, threads);
    }

    /// @param commands returns the program and its arguments for the target of a script check, or
    ///     an empty list if it is unknown. The commands must not come from the registry, because
    ///     the registry's clients could then run any program here
    /// @param runsMax the maximum number of checks that run at the same time; further checks wait
    public CheckRunner(
            TargetNetworks networks, Function<String, List<String>> commands, int runsMax, OutboundThreads threads) {
        this.threads = threads;
        this.networks = networks;
        this.commands = commands;
        this.slots = new FairExecutor(runsMax);
    }

    /// Runs a check once. The check must be of a kind that connects to a target or runs a script.
    ///
    /// @param reply is called once with the result, on a virtual thread. It is not called if the
    ///     threads are shut down during the run
    public void run(String owner, CheckDefinition definition, Consumer<CheckResult> reply) {
        threads.run(slots, owner, () -> {
            try {
                reply.accept(result(owner, definition).shortened(definition.outputBytesMax()));
            } catch (InterruptedException | RejectedExecutionException _) {
                // The threads are being shut down.
                Thread.currentThread().interrupt();
            }
        });
    }

    private CheckResult result(String owner, CheckDefinition definition) throws InterruptedException {
        Duration timeout = timeout(definition);
        try {
            return run(owner, definition, timeout);
        } catch (TimeoutException _) {
            return CheckResult.critical("no response within " + timeout.toMillis() + " ms");
        } catch (IOException | IllegalArgumentException e) {
            return CheckResult.critical(String.valueOf(e.getMessage()));
        }
    }

    /// Returns whether the target of a check is a loopback address, so that the check connects to
    /// whichever machine runs it.
    public static boolean isOfLoopback(CheckDefinition definition) {
        try {
            return definition.kind() != CheckKind.ALIAS
                    && Loopback.is(ProbeTarget.parse(definition.target()).host());
        } catch (IllegalArgumentException _) {
            // Running the check will report what is wrong with the target.
            return false;
        }
    }

    static Duration timeout(CheckDefinition definition) {
        Duration timeout = definition.timeout().isPositive() ? definition.timeout() : DEFAULT_TIMEOUT;
        return timeout.compareTo(TIMEOUT_MAX) > 0 ? TIMEOUT_MAX : timeout;
    }

    private CheckResult run(String owner, CheckDefinition definition, Duration timeout)
            throws IOException, InterruptedException, TimeoutException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        return switch (definition.kind()) {
            case SCRIPT -> {
                List<String> command = commands.apply(definition.target());
                if (command.isEmpty()) {
                    throw new IOException(
                            "only an agent with --enable-script-checks runs a script, if it was registered there");
                }
                yield ScriptProbe.run(command, timeout, threads.tasks());
            }
            case UDP -> {
                ProbeTarget target = ProbeTarget.parse(definition.target());
                String body = definition.options().getOrDefault("body", "");
                yield UdpProbe.run(target, resolve(owner, target, deadlineNanos).getFirst(), body, timeout.toMillis());
            }
            case HTTP -> request(owner, definition, deadlineNanos);
            case TCP, GRPC, H2PING -> {
                ProbeTarget target = ProbeTarget.parse(definition.target());
                boolean isEncrypted = isEncrypted(definition, target);
                yield connect(owner, definition, target, deadlineNanos, result -> switch (definition.kind()) {
                    case GRPC -> new GrpcProbe(target, isEncrypted, result);
                    case H2PING -> new PingProbe(target, result);
                    default -> new TcpProbe(target, isEncrypted, result);
                });
            }
            case REPORTED, TTL, ALIAS -> throw new IllegalArgumentException("the check has nothing to run");
        };
    }

    /// Runs an HTTP check and follows its redirects. The target of each redirect must be in the
    /// allowed networks, like the first target.
    private CheckResult request(String owner, CheckDefinition definition, long deadlineNanos)
            throws IOException, InterruptedException, TimeoutException {
        boolean followsRedirects = !"true".equals(definition.options().get("disable-redirects"));
        HttpCall next = HttpCall.of(definition);
        String title = "HTTP " + next.method() + " " + definition.targetWithoutPassword();
        for (int i = 0; i < REDIRECTS_MAX; i++) {
            HttpCall call = next;
            List<HttpProbe> probes = new ArrayList<>();
            try {
                connect(owner, definition, call.target(), deadlineNanos, result -> {
                    probes.add(new HttpProbe(call.request(), title, result));
                    return probes.getLast();
                });
            } catch (IOException | TimeoutException e) {
                // As in Consul, the status code decides the result, even if the body is incomplete.
                if (probes.isEmpty() || probes.getLast().response() == null) {
                    throw e;
                }
            }
            HttpResponse response = Objects.requireNonNull(probes.getLast().response());
            next = followsRedirects ? call.redirected(response) : null;
            if (next == null) {
                return probes.getLast().result(response);
            }
        }
        return CheckResult.critical(title + ": stopped after " + REDIRECTS_MAX + " redirects");
    }

    private static Duration remaining(long deadlineNanos) throws TimeoutException {
        long nanos = deadlineNanos - System.nanoTime();
        if (nanos <= 0) {
            throw new TimeoutException();
        }
        return Duration.ofNanos(nanos);
    }

    private List<InetAddress> resolve(String owner, ProbeTarget target, long deadlineNanos)
            throws IOException, InterruptedException, TimeoutException {
        var lookup = new FutureTask<>(() -> networks.resolveAll(target.host()));
        threads.lookups(owner).execute(lookup);
        try {
            return lookup.get(remaining(deadlineNanos).toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new IOException(
                    e.getCause() == null ? e.getMessage() : e.getCause().getMessage(), e);
        } finally {
            lookup.cancel(false);
        }
    }

    private static boolean isEncrypted(CheckDefinition definition, ProbeTarget target) {
        return target.scheme().equals("https")
                || "true".equals(definition.options().get("tls"));
    }

    /// Connects to the target and runs a probe. It tries the target's addresses until one accepts
    /// the connection. For example, `localhost` often has two addresses, and the server listens on
    /// only one.
    ///
    /// @param probe creates, for each attempt, the handler that completes the result
    private CheckResult connect(
            String owner,
            CheckDefinition definition,
            ProbeTarget target,
            long deadlineNanos,
            Function<CompletableFuture<CheckResult>, ChannelHandler> probe)
            throws IOException, InterruptedException, TimeoutException {
        Iterator<InetAddress> addresses = resolve(owner, target, deadlineNanos).iterator();
        while (true) {
            var address = new InetSocketAddress(addresses.next(), target.port());
            var result = new CompletableFuture<CheckResult>();
            List<ChannelHandler> handlers = codecs(definition, target);
            handlers.add(probe.apply(result));
            try {
                return ProbeConnections.exchange(
                        threads.eventLoop(), address, remaining(deadlineNanos), result, handlers);
            } catch (ConnectException e) {
                if (!addresses.hasNext()) {
                    throw e;
                }
            }
        }
    }

    private List<ChannelHandler> codecs(CheckDefinition definition, ProbeTarget target) throws IOException {
        boolean isHttp2 = definition.kind() == CheckKind.GRPC || definition.kind() == CheckKind.H2PING;
        List<ChannelHandler> handlers = new ArrayList<>();
        if (isEncrypted(definition, target)) {
            handlers.add(tlsClients.handler(definition, target, isHttp2));
        }
        if (isHttp2) {
            handlers.add(Http2FrameCodecBuilder.forClient().build());
        } else if (definition.kind() == CheckKind.HTTP) {
            handlers.add(OutboundConnections.httpCodec(HEAD_BYTES_MAX, CheckResult.OUTPUT_BYTES_MAX));
        }
        return handlers;
    }
}
