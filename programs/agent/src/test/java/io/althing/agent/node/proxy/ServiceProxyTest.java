package io.althing.agent.node.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.api.NodeEvent;
import io.althing.feature.kubernetes.body.RequestBodies;
import io.althing.platform.endpoint.PortProbe;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ServiceProxyTest {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
    private static final String ADDRESS = "127.111.0.7";

    private final List<NodeEvent> events = new ArrayList<>();
    private final ServiceProxy proxy = new ServiceProxy("here", LOOPBACK, events::add, null);
    private final List<ServerSocket> backends = new ArrayList<>();

    /// Its port is free on the address of the Service.
    private final ServerSocket first = backend("a");

    ServiceProxyTest() throws IOException {}

    @AfterEach
    void close() {
        proxy.close();
        backends.forEach(ProxiedConnections::close);
    }

    /// Sends its name at once, and the request after its end.
    private ServerSocket backend(String name) throws IOException {
        var listener = new ServerSocket(0, 50, LOOPBACK);
        backends.add(listener);
        Thread.startVirtualThread(() -> {
            while (!listener.isClosed()) {
                try (Socket client = listener.accept()) {
                    client.getOutputStream().write(name.getBytes(UTF_8));
                    client.getOutputStream().write(client.getInputStream().readAllBytes());
                } catch (IOException _) {
                    // The test has closed it.
                }
            }
        });
        return listener;
    }

    private static ObjectNode yaml(String text) {
        return (ObjectNode) RequestBodies.yaml(text.getBytes(UTF_8), _ -> {});
    }

    private List<ObjectNode> service(String more) {
        return List.of(yaml("{metadata: {name: web}, spec: {clusterIP: %s, ports: [{port: %d}], %s}}"
                .formatted(ADDRESS, first.getLocalPort(), more)));
    }

    private static ObjectNode slice(String address, int port, String more) {
        return yaml("""
                metadata: {labels: {kubernetes.io/service-name: web}}
                ports: [{port: %d}]
                endpoints: [{addresses: [%s], %s}]
                """.formatted(port, address, more));
    }

    private static ObjectNode slice(ServerSocket backend) {
        return slice("127.0.0.1", backend.getLocalPort(), "");
    }

    private boolean update(List<ObjectNode> services, List<ObjectNode> slices) {
        return proxy.update(services, slices, LoadBalancers.NONE);
    }

    private String ask(int times) throws IOException {
        var names = new StringBuilder();
        for (int i = 0; i < times; i++) {
            try (var client = new Socket(ADDRESS, first.getLocalPort())) {
                client.shutdownOutput();
                names.append(new String(client.getInputStream().readAllBytes(), UTF_8));
            }
        }
        return names.toString();
    }

    @Test
    void connectionsGoToBackendsInTurnAndPastThoseThatRefuse() throws IOException {
        ObjectNode refusing = slice("127.0.0.9", first.getLocalPort(), "");
        update(service(""), List.of(slice(first), slice(backend("b"))));
        assertThat(ask(4)).isEqualTo("abab");
        update(service(""), List.of(refusing, slice(first)));
        assertThat(ask(4)).isEqualTo("aaaa");
        update(service("sessionAffinity: ClientIP"), List.of(slice(first), slice(backend("b"))));
        assertThat(ask(4)).isIn("aaaa", "bbbb");
    }

    @Test
    void aPodThatStopsGetsNoConnectionsAlthoughItIsStillAnEndpoint() throws IOException {
        update(service(""), List.of(slice(first), slice(backend("b"))));
        proxy.drain(LOOPBACK, List.of(first.getLocalPort()), Duration.ZERO);
        assertThat(ask(2)).isEqualTo("bb");
    }

    @Test
    void anOpenConnectionOutlastsItsEndpoint() throws IOException {
        update(service(""), List.of(slice(first)));
        try (var client = new Socket(ADDRESS, first.getLocalPort())) {
            assertThat(client.getInputStream().read()).isEqualTo('a');
            update(service(""), List.of(slice(backend("b"))));
            assertThat(ask(2)).isEqualTo("bb");
            client.getOutputStream().write(new byte[30_000]);
            client.shutdownOutput();
            assertThat(client.getInputStream().readAllBytes()).hasSize(30_000);
        }
    }

    @Test
    void aTakenPortIsReportedAndTriedAgain() throws IOException {
        try (var _ = new ServerSocket(first.getLocalPort(), 1, InetAddress.ofLiteral(ADDRESS))) {
            assertThat(update(service(""), List.of())).isFalse();
        }
        assertThat(events).singleElement().extracting(NodeEvent::reason).isEqualTo("FailedToListen");
        assertThat(update(service(""), List.of())).isTrue();
    }

    @Test
    void aNodePortAcceptsOnlyClientsFromTheSourceRanges() throws IOException {
        InetAddress node = InetAddress.ofLiteral("127.111.0.8");
        List<ObjectNode> services = service("loadBalancerSourceRanges: [nonsense, '::/0', ' 127.5.0.0/16']");
        services.getFirst().withObject("/spec/ports/0").put("nodePort", 30_999);
        try (var own = new ServiceProxy("here", node, events::add, null)) {
            own.update(services, List.of(slice(first)), LoadBalancers.NONE);
            for (String source : List.of("127.5.0.1", "127.6.0.1")) {
                try (var client = new Socket(node, 30_999, InetAddress.ofLiteral(source), 0)) {
                    assertThat(client.getInputStream().read()).isEqualTo(source.startsWith("127.5") ? 'a' : -1);
                }
            }
            update(service("loadBalancerSourceRanges: [10.0.0.0/8]"), List.of(slice(first)));
            assertThat(ask(1)).isEqualTo("a");
        }
    }

    @Test
    void aServiceLeavesItsPortToAPodWithTheNetworkOfTheMachine() throws IOException {
        String pod = "spec: {hostNetwork: true, containers: [{ports: [{containerPort: %d}]}]}";
        proxy.yieldPortsTo(List.of(yaml(pod.formatted(first.getLocalPort()))));
        update(service(""), List.of(slice(first)));
        assertThat(PortProbe.isFree(new InetSocketAddress(ADDRESS, first.getLocalPort())))
                .isTrue();
        assertThat(events).isEmpty();
        proxy.yieldPortsTo(List.of());
        update(service(""), List.of(slice(first)));
        assertThat(ask(1)).isEqualTo("a");
    }

    private static ObjectNode balanced(String namespace, int day, int port) {
        return yaml("""
                metadata: {namespace: %s, name: web, uid: %1$s, creationTimestamp: '2020-01-0%dT00:00:00Z'}
                spec: {type: LoadBalancer, ports: [{port: %d}]}
                """.formatted(namespace, day, port));
    }

    @Test
    void theOldestServiceThatIsAllowedGetsThePortOfALoadBalancer() {
        List<ObjectNode> services = List.of(
                balanced("new", 3, 80), balanced("old", 2, 80), balanced("team", 1, 80), balanced("other", 1, 22));
        List<String> refusals = new ArrayList<>();
        assertThat(new LoadBalancers(Set.of("80"), "team"::equals).choose(services, (_, why) -> refusals.add(why)))
                .isEqualTo(Map.of(80, services.get(1)));
        assertThat(String.join("\n", refusals))
                .contains("add team:80 to", "add other:22 to", "an older Service has the port 80");
        assertThat(new LoadBalancers(Set.of("team:80"), "team"::equals).choose(services, (_, _) -> {}))
                .isEqualTo(Map.of(80, services.get(2)));
    }

    @Test
    void aLoadBalancerIsReportedOnlyWhenTheMachineDoesNotUseItsPort() throws IOException {
        int port = first.getLocalPort();
        var balancers = new LoadBalancers(Set.of("shop:" + port), _ -> true);
        proxy.update(List.of(balanced("shop", 1, port)), List.of(), balancers);
        assertThat(proxy.balancedServices()).isEmpty();
        assertThat(events).singleElement().extracting(NodeEvent::reason).isEqualTo("FailedToListen");
        try (var own = new ServiceProxy("here", InetAddress.ofLiteral("127.111.0.9"), events::add, null)) {
            own.update(List.of(balanced("shop", 1, port)), List.of(), balancers);
            assertThat(own.balancedServices()).containsExactly("shop");
        }
    }

    @Test
    void thePortsOfAHeadlessServiceDoNotMultiplyWithItsEndpoints() {
        ObjectNode service = yaml("{metadata: {name: web}, spec: {clusterIP: None}}");
        ObjectNode slice = slice("10.0.0.2", 1, "");
        for (int i = 1; i <= 100; i++) {
            service.withArray("/spec/ports").addObject().put("name", "p" + i).put("port", i);
            slice.withArray("/ports").addObject().put("name", "p" + i).put("port", i);
            slice.withArray("/endpoints").addObject().putArray("addresses").add("10.0.1." + i);
        }
        update(List.of(service), List.of(slice));
        assertThat(proxy.ports()).hasSize(100).allMatch(port -> port.targets().size() == 101);
    }

    private List<Integer> portsOf(String spec, ObjectNode... slices) {
        Map<InetSocketAddress, ServiceRoute> routes =
                ServiceRoute.all(service(spec), List.of(slices), Map.of(), "here", InetAddress.ofLiteral("10.0.0.1"));
        return routes.values().iterator().next().backends().stream()
                .map(InetSocketAddress::getPort)
                .toList();
    }

    @Test
    void onlyReadyAndSafeEndpointsAreBackends() {
        ObjectNode ready = slice("10.0.0.2", 1, "nodeName: there");
        ObjectNode stopping = slice("10.0.0.1", 2, "nodeName: here, conditions: {ready: false, serving: true}");
        ObjectNode starting = slice("10.0.0.1", 3, "nodeName: here, conditions: {ready: false}");
        assertThat(portsOf("", ready, stopping, starting)).containsExactly(1);
        assertThat(portsOf("internalTrafficPolicy: Local", ready, stopping, starting))
                .containsExactly(2);
        assertThat(portsOf("", slice("127.0.0.1", 2379, ""), slice("0.0.0.0", 22, ""), slice("10.0.0.1", 30_001, "")))
                .isEmpty();
    }
}
