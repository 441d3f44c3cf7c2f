package io.althing.agent;

import com.sun.net.httpserver.HttpServer;
import io.althing.gossip.packet.GossipKeys;
import io.althing.gossip.packet.PacketError;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.BrowserRules;
import io.althing.protocol.dns.answer.DnsOptions;
import io.althing.protocol.dns.answer.DnsResponder;
import io.althing.protocol.dns.answer.SourceLimits;
import io.althing.store.data.Limit;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A running `althing agent`. It creates and owns the HTTP API, DNS, gossip, the cache and the
/// local health checks.
public final class AgentProcess implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(AgentProcess.class.getName());
    private static final long KEY_CHECK_SECONDS = 5;
    private static final long DROPPED_REPORT_SECONDS = 60;
    private static final long PROBE_SECONDS = 2;

    @Limit(
            of = "connections to the HTTP port of an agent",
            per = Limit.Per.CLUSTER,
            beyond = "the connection is closed",
            unshared = "teams share the machines of nodes and agents")
    private static final int HTTP_CONNECTIONS_MAX = 4_096;

    static {
        // The JDK's HTTP server takes these limits only from system properties, which it reads when it is first
        // used.
        System.getProperties().putIfAbsent("jdk.httpserver.maxConnections", Integer.toString(HTTP_CONNECTIONS_MAX));
        System.getProperties().putIfAbsent("sun.net.httpserver.maxReqHeaderSize", Integer.toString(48 << 10));
        System.getProperties()
                .putIfAbsent("sun.net.httpserver.maxReqTime", Long.toString(TransferDeadline.TIME_MAX.toSeconds()));
    }

    private final AgentOptions options;
    private final GossipSockets sockets;
    private final Servers servers;
    private final CacheFiles files;
    private final GossipLoop gossip;
    private final NodeRegistry registry;
    private final HttpServer http;
    private final DnsSockets dns;
    private final LocalChecks checks;
    private final @Nullable ConfiguredServices configured;
    private final ExecutorService requests = Executors.newVirtualThreadPerTaskExecutor();
    private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("agent-timers").daemon(true).factory());

    /// Runs the probes of members and the registration of configured services. Both can take
    /// seconds, so they have their own threads and delay neither the health checks nor each other.
    private final ScheduledExecutorService probes = Executors.newScheduledThreadPool(
            2, Thread.ofPlatform().name("agent-probes").daemon(true).factory());

    private @Nullable FileTime keysModified;
    private long droppedReported;

    private AgentProcess(AgentOptions options) throws IOException {
        this.options = options;
        this.sockets = listen("--gossip", options.gossip(), address -> new GossipSockets(address, options.keys()));
        this.servers = new Servers(options.servers(), options.token());
        this.files = new CacheFiles(options.dataDirectory());
        QueryCache cache = new QueryCache(servers, files, InstantSource.system());
        this.registry = new NodeRegistry(servers, options);
        this.gossip = new GossipLoop(options.node(), options.gossipAddress(), sockets, registry);
        var scripts = new ScriptCommands(servers, options);
        Path definitions = options.configDirectory();
        this.configured = definitions == null ? null : new ConfiguredServices(servers, scripts, options, definitions);
        this.checks = new LocalChecks(cache, servers, options, scripts, timers);
        this.http = listen("--http", options.http(), address -> HttpServer.create(address, 0));
        http.createContext(
                "/",
                new AgentHttpApi(
                        servers,
                        cache,
                        new OwnAgent(options, gossip, sockets, cache, configured),
                        scripts,
                        options.node(),
                        new BrowserRules(
                                options.hosts(),
                                List.of(BrowserRules.hostName(options.http().getHostString())),
                                List.of()),
                        options.http()));
        http.setExecutor(requests);
        var directory =
                new CachedDirectory(cache, options.token(), options.dns().getAddress(), "");
        var responder = new DnsResponder(directory, DnsOptions.of(List.of(options.domain()), options.datacenter(), 0));
        var limits = new SourceLimits(SourceLimits.PER_SECOND_DEFAULT, new SecureRandom().nextInt(), System.nanoTime());
        this.dns = listen(
                "--dns",
                options.dns(),
                address -> new DnsSockets(
                        address,
                        responder,
                        responder.recursors(options.recursors(), options.recursionNetworks()),
                        limits));
    }

    private interface Binding<T> {
        T bind(InetSocketAddress address) throws IOException;
    }

    private static <T> T listen(String flag, InetSocketAddress address, Binding<T> binding) throws IOException {
        try {
            return binding.bind(address);
        } catch (BindException e) {
            throw new IOException(
                    "cannot listen on port " + address.getPort() + " of " + address.getHostString() + ": "
                            + e.getMessage() + "; give another address with " + flag,
                    e);
        }
    }

    /// Starts an agent.
    ///
    /// @throws IllegalArgumentException if the arguments are wrong; the message names the flag
    /// @throws IOException if a port or a file cannot be used
    public static AgentProcess start(List<String> arguments, Map<String, String> environment) throws IOException {
        AgentProcess agent = new AgentProcess(AgentOptions.parse(arguments, environment));
        agent.start();
        return agent;
    }

    /// Returns the help text that lists the flags.
    public static String usage() {
        return AgentOptions.USAGE;
    }

    private void start() {
        sockets.start(gossip);
        registry.start(gossip::recorded);
        checks.start();
        gossip.join(options.join());
        http.start();
        if (configured != null) {
            Background.scheduleWithFixedDelay(probes, configured::poll, 0, PROBE_SECONDS, TimeUnit.SECONDS);
        }
        Background.scheduleWithFixedDelay(
                probes,
                () -> servers.probe(System.currentTimeMillis()),
                PROBE_SECONDS,
                PROBE_SECONDS,
                TimeUnit.SECONDS);
        Background.scheduleWithFixedDelay(timers, this::reloadKeys, 0, KEY_CHECK_SECONDS, TimeUnit.SECONDS);
        Background.scheduleWithFixedDelay(
                timers, this::reportDropped, DROPPED_REPORT_SECONDS, DROPPED_REPORT_SECONDS, TimeUnit.SECONDS);
        LOG.log(
                System.Logger.Level.INFO,
                "event=agent_started node={0} gossip={1} http={2} dns={3}",
                options.node(),
                options.gossipAddress(),
                AgentOptions.text(http.getAddress()),
                Integer.toString(dns.port()));
    }

    /// Reloads the gossip keys if the key file has changed, so that rotating keys needs no restart.
    private void reloadKeys() {
        if (options.keyFile() == null) {
            return;
        }
        try {
            FileTime modified = Files.getLastModifiedTime(options.keyFile());
            if (!modified.equals(keysModified)) {
                GossipKeys keys = options.keys();
                sockets.replaceKeys(keys);
                keysModified = modified;
                LOG.log(System.Logger.Level.INFO, "event=gossip_keys_loaded file={0}", options.keyFile());
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.log(System.Logger.Level.WARNING, "event=gossip_keys_not_loaded reason=\"{0}\"", e.toString());
        }
    }

    private void reportDropped() {
        long dropped = 0;
        var counts = new StringBuilder();
        for (PacketError error : PacketError.values()) {
            dropped += sockets.dropped(error);
            counts.append(' ').append(error.name().toLowerCase(Locale.ROOT)).append('=');
            counts.append(sockets.dropped(error));
        }
        if (dropped > droppedReported) {
            LOG.log(System.Logger.Level.WARNING, "event=packets_dropped" + counts);
        }
        droppedReported = dropped;
    }

    /// Stops the agent. Its services stay registered, unless the agent was started with `--leave`.
    @Override
    public void close() {
        http.stop(0);
        requests.shutdownNow();
        checks.close();
        timers.shutdownNow();
        probes.shutdownNow();
        if (options.isLeaving()) {
            registry.deregister();
            gossip.leave();
        }
        registry.close();
        gossip.close();
        files.close();
        try {
            dns.close();
            sockets.close();
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "event=port_not_closed reason=\"{0}\"", e.toString());
        }
    }
}
