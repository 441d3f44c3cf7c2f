package io.althing.agent.node.dns;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.proxy.ServiceNames;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ServiceRanges;
import io.althing.protocol.dns.answer.DnsResponder;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/// The DNS records of all Services at one moment, as version 1.1.0 of "Kubernetes DNS-Based Service
/// Discovery" specifies them. Immutable.
public final class ClusterRecords {
    static final long TTL_SECONDS = 5;

    private static final String DOMAIN = ".svc.cluster.local.";
    private static final int WEIGHT = 100;

    /// No more SRV records fit into a DNS message.
    private static final int SERVICE_RECORDS_MAX = 1_500;

    /// @param namespace the namespace of the Service that the record describes
    private record Owned(String namespace, Record record) {}

    private final Map<Name, Set<Owned>> byName = new HashMap<>();

    /// SRV records are built for each query, because there is one for each port of each endpoint.
    private final Map<Name, List<ServiceNames.Port>> portsByName = new HashMap<>();

    /// @param addresses the addresses of Services and of their pods. A Service of the type `ExternalName`
    ///     has the addresses of its target
    public ClusterRecords(
            List<ServiceNames.Entry> addresses, List<ServiceNames.Port> ports, Collection<ObjectNode> services) {
        Map<Name, Name> aliases = new HashMap<>();
        for (ObjectNode service : services) {
            addReverseName(service);
            String target = service.at("/spec/externalName").asText();
            // An address is no valid target of an alias, but users write it there. It gets an address record.
            if (service.at("/spec/type").asText().equals("ExternalName")
                    && DnsResponder.address(target) == null
                    && nameOf(Metadata.name(service), Metadata.namespace(service)) instanceof Name name
                    && parse(target) instanceof Name alias) {
                aliases.put(name, alias);
                add(name, Metadata.namespace(service), new CNAMERecord(name, DClass.IN, TTL_SECONDS, alias));
            }
        }
        addresses.forEach(each -> addAddress(each, aliases));
        ports.forEach(this::addPort);
    }

    private void addAddress(ServiceNames.Entry entry, Map<Name, Name> aliases) {
        Name name = nameOf(entry.name(), entry.namespace());
        if (name == null) {
            return;
        }
        Name owner = aliases.getOrDefault(name, name);
        // The recursor adds the addresses of a target outside of the cluster.
        if (!owner.toString().endsWith(DOMAIN)) {
            return;
        }
        InetAddress address = entry.address();
        add(
                name,
                entry.namespace(),
                address instanceof Inet4Address
                        ? new ARecord(owner, DClass.IN, TTL_SECONDS, address)
                        : new AAAARecord(owner, DClass.IN, TTL_SECONDS, address));
    }

    private void addReverseName(ObjectNode service) {
        String address = service.at("/spec/clusterIP").asText();
        if (ServiceRanges.hasAddress(address)
                && nameOf(Metadata.name(service), Metadata.namespace(service)) instanceof Name name) {
            Name reverse = ReverseMap.fromAddress(InetAddress.ofLiteral(address));
            add(reverse, Metadata.namespace(service), new PTRRecord(reverse, DClass.IN, TTL_SECONDS, name));
        }
    }

    private void addPort(ServiceNames.Port port) {
        String protocol = port.protocol().toLowerCase(Locale.ROOT);
        for (String prefix :
                port.name().isEmpty() ? List.of("") : List.of("", "_" + port.name() + "._" + protocol + ".")) {
            if (nameOf(prefix + port.service(), port.namespace()) instanceof Name name) {
                portsByName.computeIfAbsent(name, _ -> new ArrayList<>()).add(port);
            }
        }
    }

    private static Stream<Record> recordsOf(Name name, ServiceNames.Port port) {
        return port.targets().stream()
                .flatMap(target -> Stream.ofNullable(nameOf(target, port.namespace())))
                .map(target -> new SRVRecord(name, DClass.IN, TTL_SECONDS, 0, WEIGHT, port.number(), target));
    }

    private void add(Name name, String namespace, Record record) {
        byName.computeIfAbsent(name, _ -> new LinkedHashSet<>()).add(new Owned(namespace, record));
    }

    private static @Nullable Name nameOf(String name, String namespace) {
        return parse(name + "." + namespace + DOMAIN);
    }

    private static @Nullable Name parse(String text) {
        try {
            return Name.fromString(text, Name.root);
        } catch (TextParseException _) {
            // A label or the whole name is too long for DNS.
            return null;
        }
    }

    /// Returns the records of a name, or null if the name does not exist for this client.
    ///
    /// @param type the type that the client wants; the result can also have other types
    /// @param isVisible whether the client may see the Services of a namespace
    @Nullable
    List<Record> of(Name name, int type, Predicate<String> isVisible) {
        Stream<Record> stored = byName.getOrDefault(name, Set.of()).stream()
                .filter(each -> isVisible.test(each.namespace))
                .map(Owned::record);
        Stream<Record> ofPorts = portsByName.getOrDefault(name, List.of()).stream()
                .filter(each -> isVisible.test(each.namespace()))
                .flatMap(each -> recordsOf(name, each))
                .limit(type == Type.SRV ? SERVICE_RECORDS_MAX : 1);
        List<Record> found = Stream.concat(stored, ofPorts).toList();
        return found.isEmpty() ? null : found;
    }
}
