package io.althing.agent.node;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.api.NodeApi;
import io.althing.agent.node.api.NodeEventWriter;
import io.althing.agent.node.api.RepeatedFailure;
import io.althing.agent.node.api.Wakeups;
import io.althing.agent.node.api.WatchedObjects;
import io.althing.agent.node.dns.PodDns;
import io.althing.agent.node.oci.OciRuntime;
import io.althing.agent.node.oci.OciSettings;
import io.althing.agent.node.pod.PodHost;
import io.althing.agent.node.pod.PortPool;
import io.althing.agent.node.proxy.ApiTunnel;
import io.althing.agent.node.proxy.LoadBalancers;
import io.althing.agent.node.proxy.ServiceProxy;
import io.althing.agent.node.runtime.ContainerRuntime;
import io.althing.agent.node.runtime.PodNetwork;
import io.althing.agent.node.runtime.ProcessRuntime;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.LocalVolumes;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.platform.settings.TrustedAuthorities;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// A running `althing agent --node`. It creates and owns the heartbeat, the watches, the pods, the
/// Service proxy and the log server.
public final class NodeAgent implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(NodeAgent.class.getName());
    private static final Duration BACK_OFF = Duration.ofSeconds(10);
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(5);
    private static final Duration FIREWALL_INTERVAL = Duration.ofSeconds(3);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
    private static final Duration REPORT_TIME = Duration.ofSeconds(2);

    /// The number of heartbeats in one lease duration. The timeout of a request is derived from the
    /// same fraction, so that the agent can try another member before the lease expires.
    private static final int BEATS_PER_LEASE = 4;

    private final NodeOptions options;
    private final NodeDirectory directory;
    private final NodeApi api;
    private final ContainerRuntime runtime;
    private final NodeEventWriter events;
    private final NodeLogServer logs;
    private final ServiceProxy proxy;
    private final NodePods pods;
    private final NodeHeartbeat heartbeat;
    private final Wakeups wakeups = new Wakeups();
    private final AtomicBoolean areRoutesStale = new AtomicBoolean();
    private final WatchedObjects services;
    private final WatchedObjects slices;
    private final WatchedObjects policies;
    private final WatchedObjects ownPods;
    private final WatchedObjects ownVolumes;
    private final NodeAccess access;
    private final AtomicBoolean areVolumesStale = new AtomicBoolean();
    private final Thread cleaning =
            Thread.ofPlatform().name("node-cleaner").daemon().unstarted(this::clean);
    private final Thread beats = Thread.ofVirtual().unstarted(this::beat);
    private final Thread routing = Thread.ofVirtual().unstarted(this::route);
    private volatile boolean isStopping;
    private volatile boolean isClosed;

    private NodeAgent(NodeOptions options, NodeDirectory directory) throws IOException {
        this.options = options;
        this.directory = directory;
        Path tokenFile = options.tokenFile();
        NodeApi.TokenSource tokens = () -> tokenFile == null
                ? options.token()
                : Files.readString(tokenFile).strip();
        if (!tokens.token().matches("[ -~]*")) {
            throw new IOException("the token must be one line of ASCII characters");
        }
        Duration timeout = Duration.ofMillis(Math.clamp(options.lease().toMillis() / BEATS_PER_LEASE, 3_000, 10_000));
        this.api = new NodeApi(options.servers(), tokens, trusting(options.authorityFile()), timeout);
        this.events = new NodeEventWriter(api, options.name());
        this.runtime = options.containers() instanceof OciSettings settings
                ? new OciRuntime(directory.path().resolve("containers"), options.searchPath(), settings)
                : new ProcessRuntime(directory.path().resolve("processes"), options.searchPath());
        this.proxy = new ServiceProxy(options.name(), options.address(), events, runtime.network());
        this.services = new WatchedObjects(api, ApiResource.SERVICES, "", this::routesChanged);
        this.slices = new WatchedObjects(api, ApiResource.ENDPOINT_SLICES, "", this::routesChanged);
        this.policies = new WatchedObjects(api, ApiResource.NETWORK_POLICIES, "", this::podsChanged);
        this.ownPods = new WatchedObjects(api, ApiResource.PODS, "spec.nodeName=" + options.name(), this::podsChanged);
        this.ownVolumes = new WatchedObjects(
                api,
                ApiResource.VOLUMES,
                LocalVolumes.NODE_LABEL + "=" + LocalVolumes.nodeLabel(options.name()),
                this::volumesChanged);
        this.access = newAccess();
        var host = new PodHost(
                options.runsCommands(),
                options.address(),
                NodeDescription.capacity(options),
                runtime,
                new PortPool(options.firstPodPort(), options.lastPodPort()),
                api::find,
                access,
                () -> services.current().values(),
                () -> policies.current().values(),
                options.ignoredProtections(),
                options.privilegedNamespaces(),
                events,
                proxy::drain,
                BACK_OFF,
                REFRESH_INTERVAL);
        this.pods = new NodePods(api, host, directory.path().resolve("pods"));
        this.logs = new NodeLogServer(new InetSocketAddress(options.address(), options.logPort()));
        this.heartbeat = new NodeHeartbeat(
                api, new NodeDescription(options, directory.id(), runtime.name(), logs.port()), logs.key(), events);
    }

    private String obstacleToViews() {
        if (!(runtime instanceof ProcessRuntime processes)) {
            return "";
        }
        return options.usesNamespaces() && options.runsCommands()
                ? processes.obstacleToViews(directory.path().resolve("view-test"))
                : "the agent was started with --no-pod-namespaces";
    }

    private NodeAccess newAccess() throws IOException {
        Path path = directory.path();
        var teams = new NamespaceTeams(api);
        return new NodeAccess(
                obstacleToViews(),
                api,
                new ApiTunnel(directory.id(), runtime.network()),
                new PodNames(path.resolve("pods"), options.address(), teams, this::routesChanged),
                runtime.network() instanceof PodNetwork network ? new PodDns(network) : null,
                new PodFirewall(runtime.network(), api, teams),
                new NodeVolumes(api, options.name(), path.resolve("volumes"), runtime.isolates(), events));
    }

    /// Starts an agent. The agent registers its node in the background, as soon as a member is
    /// reachable.
    ///
    /// @throws IOException if a port or a file cannot be used
    public static NodeAgent start(NodeOptions options) throws IOException {
        NodeDirectory directory = NodeDirectory.open(options.dataDirectory(), options.containers() != null);
        try {
            var agent = new NodeAgent(options, directory);
            agent.events.start();
            agent.logs.start(agent.pods::log, agent.pods::session);
            agent.access.tunnel().start(agent.api::connectForPod);
            if (agent.runtime.network() != null) {
                options.servers().forEach(member -> Thread.startVirtualThread(() -> agent.followOpenness(member)));
            }
            agent.cleaning.start();
            agent.routing.start();
            agent.beats.start();
            return agent;
        } catch (IOException e) {
            directory.close();
            throw e;
        }
    }

    private static @Nullable SSLContext trusting(@Nullable Path authorityFile) throws IOException {
        if (authorityFile == null) {
            return null;
        }
        try (InputStream in = Files.newInputStream(authorityFile)) {
            return TrustedAuthorities.context(TrustedAuthorities.read(in));
        } catch (GeneralSecurityException | IOException e) {
            throw new IOException("--cacert " + authorityFile + " has no certificates: " + e, e);
        }
    }

    private void beat() {
        var failure = new RepeatedFailure("register the node");
        boolean isRegistered = false;
        Duration pause;
        while (!isStopping) {
            Set<String> balanced = proxy.balancedServices();
            try {
                heartbeat.beat(balanced);
                failure.succeeded();
                pause = options.lease().dividedBy(BEATS_PER_LEASE);
                if (!isRegistered) {
                    isRegistered = true;
                    registered();
                }
            } catch (IOException | RuntimeException e) {
                failure.failed(e);
                pause = RETRY_PAUSE.dividedBy(2);
            }
            wakeups.await(() -> isStopping || !proxy.balancedServices().equals(balanced), pause);
        }
        try {
            heartbeat.reportStop();
        } catch (IOException | RuntimeException e) {
            failure.failed(e);
        }
    }

    /// Starts the watches, and with them the pods, after the first successful registration. Before
    /// that, the node name might belong to another agent.
    private void registered() {
        services.start();
        slices.start();
        policies.start();
        ownVolumes.start();
        services.awaitList(REFRESH_INTERVAL);
        ownPods.start();
        LOG.log(
                System.Logger.Level.INFO,
                "event=node_registered name={0} address={1} note=\"{2}\"",
                options.name(),
                options.address().getHostAddress(),
                runtime.isolates()
                        ? "it runs pods in containers"
                        : options.runsCommands()
                                ? "users who may create pods can run commands as " + System.getProperty("user.name")
                                : "it runs no pods without --enable-commands");
    }

    /// Passes the current pods to [NodePods]. It does nothing until the NetworkPolicies are known,
    /// so that no pod starts without being checked against them. Two watches call this method; the
    /// lock prevents an older list of pods from overwriting a newer one.
    private synchronized void podsChanged() {
        if (policies.isListed() && ownPods.isListed()) {
            // Only these namespaces may use the network of the machine, so no other can take a port from a Service.
            List<ObjectNode> privileged = ownPods.current().values().stream()
                    .filter(pod ->
                            runtime.isolates() && options.privilegedNamespaces().contains(Metadata.namespace(pod)))
                    .toList();
            if (proxy.yieldPortsTo(privileged)) {
                routesChanged();
            }
            pods.update(ownPods.current());
        }
    }

    private void routesChanged() {
        areRoutesStale.set(true);
        wakeups.signal();
    }

    private void volumesChanged() {
        areVolumesStale.set(true);
        wakeups.signal();
    }

    private void clean() {
        while (!isClosed) {
            areVolumesStale.set(false);
            access.volumes().deleteDiscarded(ownVolumes.current().values());
            runtime.maintain();
            wakeups.await(() -> isClosed || areVolumesStale.get(), BACK_OFF);
        }
    }

    /// Each member has its own thread, so that a frozen member does not delay the others' reports.
    private void followOpenness(URI member) {
        var failure = new RepeatedFailure("ask " + member + " whether authentication is on");
        Duration pause = Duration.ZERO;
        while (!wakeups.await(() -> isStopping, pause)) {
            try {
                access.firewall().refresh(member);
                failure.succeeded();
                pause = FIREWALL_INTERVAL;
            } catch (IOException | RuntimeException e) {
                failure.failed(e);
                pause = RETRY_PAUSE;
            }
        }
    }

    private void route() {
        var failure = new RepeatedFailure("serve Services");
        var balancers = new LoadBalancers(options.loadBalancerPorts(), access.names().teams::mayBeOfTeam);
        while (!isClosed) {
            boolean isComplete = false;
            areRoutesStale.set(false);
            try {
                var current = services.current().values();
                boolean hasAllRoutes = proxy.update(current, slices.current().values(), balancers);
                // The heartbeat reports new load balancers at once.
                wakeups.signal();
                access.updateNames(proxy, current);
                isComplete = hasAllRoutes;
            } catch (IOException | RuntimeException e) {
                failure.failed(e);
            }
            wakeups.await(() -> isClosed || areRoutesStale.get(), isComplete ? BACK_OFF : RETRY_PAUSE);
        }
        proxy.close();
    }

    /// Stops the agent and the processes of all pods. The pods stay assigned to the node, and the
    /// next agent starts them again.
    @Override
    public void close() {
        isStopping = true;
        wakeups.signal();
        pods.suspend(REPORT_TIME);
        isClosed = true;
        wakeups.signal();
        try {
            beats.join(REPORT_TIME);
            routing.join(REPORT_TIME);
            ownPods.close();
            ownVolumes.close();
            access.tunnel().close();
            if (access.dns() instanceof PodDns dns) {
                dns.close();
            }
            runtime.shutDown();
            services.close();
            slices.close();
            policies.close();
            events.close();
            api.close();
            logs.close();
            directory.close();
        } catch (IOException | InterruptedException e) {
            LOG.log(System.Logger.Level.WARNING, "event=node_not_closed reason=\"{0}\"", e.toString());
        }
    }
}
