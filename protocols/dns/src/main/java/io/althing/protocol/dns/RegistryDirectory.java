package io.althing.protocol.dns;

import io.althing.feature.consul.state.PreparedQuery;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.platform.ProtocolContext;
import io.althing.platform.address.Addresses;
import io.althing.platform.address.AdvertisedPort;
import io.althing.platform.authentication.ClientAuthentication;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.permission.RouteAccess;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.platform.settings.GoDuration;
import io.althing.protocol.consul.query.PreparedSearch;
import io.althing.protocol.dns.answer.DnsDirectory;
import io.althing.protocol.dns.answer.DnsResponder;
import io.althing.store.StoreView;
import io.althing.store.data.Bytes;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A [DnsDirectory] that reads this member's copy of the registry, which may lag behind the leader.
/// Not thread-safe.
final class RegistryDirectory implements DnsDirectory {
    private static final System.Logger LOG = System.getLogger(RegistryDirectory.class.getName());

    /// The access that a client needs to send queries.
    static final RouteAccess ACCESS = RouteAccess.USER;

    private static final int OTHERS_MAX = 256;

    private final ProtocolContext context;
    private final StateAccess<?> state;
    private final ClientAuthentication authentication;
    private final RegistryLocation registry;
    private final Consumer<String> lookups;

    /// The directories of the other data centres that have been queried so far, by name.
    private final Map<String, RegistryDirectory> others = new HashMap<>();

    private final RevisionCache<Map<InetAddress, List<String>>> nodeNames = new RevisionCache<>();

    private boolean wasReadable = true;

    /// @param lookups receives the name of each service that a query looks up
    RegistryDirectory(
            ProtocolContext context,
            ClientAuthentication authentication,
            RegistryLocation registry,
            Consumer<String> lookups) {
        this.lookups = lookups;
        this.context = context;
        this.state = context.access(registry.stateMachine());
        this.authentication = authentication;
        this.registry = registry;
    }

    /// Reads the registry directly on the DNS thread, so that a flood of queries does not delay the
    /// reads of other protocols.
    private <T> T read(Function<RegistryView, T> read) {
        return state.readNow(keys -> read.apply(registry.view(keys)));
    }

    private boolean isReadable(Bytes key) {
        return state.mayRead(authentication.anonymous(), ReadPermission.of(key));
    }

    @Override
    public boolean isReadable() {
        boolean isReadable = authentication.admits(ACCESS, authentication.anonymous());
        if (wasReadable && !isReadable) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=dns_refused note=\"authentication is on, so all DNS queries are refused: {0}\"",
                    authentication.howToAdmit());
        }
        wasReadable = isReadable;
        return isReadable;
    }

    @Override
    public @Nullable DnsDirectory datacenter(String name) {
        RegistryLocation copy = read(_ -> Optional.ofNullable(
                        RegistryLocation.find(name, "", context.member().store())))
                .orElse(null);
        if (copy == null) {
            return null;
        }
        if (others.size() >= OTHERS_MAX) {
            others.clear();
        }
        // Resolvers vary the case of names at random, so the name in the query is no key.
        return others.computeIfAbsent(
                copy.datacenter(), _ -> new RegistryDirectory(context, authentication, copy, _ -> {}));
    }

    @Override
    public List<ServiceInstance> instances(String service) {
        return read(view -> {
            List<String> spellings = view.spellingsOfService(service);
            List<String> readable = (spellings.isEmpty() ? List.of(service) : spellings)
                    .stream().filter(this::isServiceReadable).toList();
            readable.forEach(lookups);
            return readable.stream()
                    .flatMap(spelling -> view.instances(spelling).stream())
                    .map(Registered::value)
                    .toList();
        });
    }

    @Override
    public void reportLookup(String service) {
        if (isServiceReadable(service)) {
            lookups.accept(service);
        }
    }

    private boolean isServiceReadable(String service) {
        return isReadable(RegistryView.serviceName(service));
    }

    /// Executes a prepared query. The directory of another data centre finds none, because prepared
    /// queries are not copied between data centres.
    @Override
    public @Nullable QueryResult query(String name) {
        return read(_ -> Optional.ofNullable(query(context.member().store(), name)))
                .orElse(null);
    }

    /// Executes a prepared query against the whole store, because it reads several state machines.
    private @Nullable QueryResult query(StoreView store, String name) {
        PreparedQuery query = registry.isCopy() ? null : PreparedSearch.find(store, name, _ -> true);
        if (query == null || !isServiceReadable(query.target().service())) {
            return null;
        }
        PreparedSearch.servicesOf(store, query).forEach(this::reportLookup);
        PreparedSearch.Result found =
                PreparedSearch.execute(store, query, query.target().near(), this::isServiceReadable);
        return new QueryResult(
                found.instances().stream().map(Registered::value).toList(),
                found.registry().datacenter(),
                query.dnsTtl().isEmpty() ? 0 : GoDuration.parse(query.dnsTtl()).toSeconds());
    }

    @Override
    public @Nullable Node node(String name) {
        return read(view -> Optional.ofNullable(view.node(view.spellingOfNode(name))))
                .map(Registered::value)
                .filter(node -> isReadable(RegistryView.nodeName(node.name())))
                .orElse(null);
    }

    private Map<InetAddress, List<String>> nodeNames(RegistryView view) {
        return nodeNames.get(view.revisionOfNodes(), () -> {
            Map<InetAddress, List<String>> byAddress = new HashMap<>();
            for (Registered<Node> node : view.nodes()) {
                String name = node.value().name();

                InetAddress address = DnsResponder.address(node.value().address());
                if (address != null) {
                    byAddress.computeIfAbsent(address, any -> new ArrayList<>()).add(name);
                }
            }
            return byAddress;
        });
    }

    @Override
    public List<String> nodesAt(InetAddress address) {
        return read(this::nodeNames).getOrDefault(address, List.of()).stream()
                .filter(name -> isReadable(RegistryView.nodeName(name)))
                .toList();
    }

    @Override
    public List<InetAddress> servers() {
        AdvertisedPort port = Addresses.of(context).otherPort("dns-udp");
        return context.member().members().stream()
                .flatMap(each -> port.of(each, ClientRoute.ANY).stream())
                .flatMap(address -> Stream.ofNullable(DnsResponder.address(address.host())))
                .distinct()
                .toList();
    }
}
