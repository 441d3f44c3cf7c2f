package io.althing.feature.registry.service;

import io.althing.feature.registry.state.model.Instance;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.address.Addresses;
import io.althing.platform.address.AdvertisedPort;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.endpoint.ServerAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The services that the members provide themselves, such as Seata's coordinator. While no instance
/// is registered under such a name, a protocol can answer with the members' addresses, without
/// writing to the registry. Thread-safe.
public final class OwnServices {
    /// @param nodePrefix the beginning of the names of the nodes under which members register
    private record Offer(AdvertisedPort port, String nodePrefix) {}

    private final Member member;
    private final Addresses addresses;
    private final Map<String, Offer> offers = new ConcurrentHashMap<>();
    private final Set<String> registered = ConcurrentHashMap.newKeySet();

    private OwnServices(ProtocolContext context) {
        this.member = context.member();
        this.addresses = Addresses.of(context);
    }

    public static OwnServices of(ProtocolContext context) {
        return context.shared(OwnServices.class, OwnServices::new);
    }

    /// Announces that this member provides a service.
    ///
    /// @param port the name of the port at which clients reach the service
    /// @param nodePrefix the beginning of the names of the nodes under which members register their
    ///     own instances, if they do
    public void offer(String name, String port, String nodePrefix) {
        offers.put(name, new Offer(addresses.otherPort(port), nodePrefix));
    }

    /// Announces that the members register themselves as instances of a service.
    public void registersAs(String service) {
        registered.add(service);
    }

    /// Returns whether the instances of a service can have other addresses for each client.
    public boolean isRegisteredAs(String service) {
        return registered.contains(service);
    }

    /// Returns the addresses at which a client reaches the serving members that provide a service.
    /// The list is empty if this member does not provide it.
    public List<ServerAddress> addresses(String name, ClientRoute route) {
        return offers.get(name) instanceof Offer offer
                ? addresses.servingMembers().stream()
                        .filter(each -> offer.port.forAnyClient(each).isPresent())
                        .flatMap(each -> offer.port.of(each, route).stream())
                        .distinct()
                        .toList()
                : List.of();
    }

    /// Returns the address at which a client reaches an instance that a member has registered for
    /// itself. The registry has only one address for all clients. It is empty for all other
    /// instances.
    public Optional<ServerAddress> forClient(Instance instance, ClientRoute route) {
        for (Offer offer : offers.values()) {
            if (instance.id().node().startsWith(offer.nodePrefix)) {
                for (Member.MemberView each : member.members()) {
                    if (offer.port.forAnyClient(each).orElse(null) instanceof ServerAddress stored
                            && stored.host().equals(instance.address())
                            && stored.port() == instance.port()) {
                        // A client behind a load balancer reaches every member at the balancer's address.
                        return offer.port.of(each, route).or(() -> offer.port.own(route));
                    }
                }
            }
        }
        return Optional.empty();
    }

    /// Registers a listener that runs when [#addresses] may have changed for a service.
    ///
    /// @return an action that unregisters the listener
    public Runnable onChange(String name, Runnable listener) {
        return offers.containsKey(name) ? addresses.onChange(listener) : () -> {};
    }
}
