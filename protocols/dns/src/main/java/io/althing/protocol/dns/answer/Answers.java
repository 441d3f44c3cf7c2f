package io.althing.protocol.dns.answer;

import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.feature.registry.state.model.TaggedAddress;
import io.althing.protocol.dns.answer.DnsAnswer.Entry;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.Type;

/// Finds the records that answer a DNS question.
final class Answers implements AnswerSource {
    private static final Name IPV4_ADDRESSES = Name.fromConstantString("in-addr.arpa.");
    private static final Name IPV6_ADDRESSES = Name.fromConstantString("ip6.arpa.");

    /// Limits the work for the labels of nodes in one response.
    private static final int METADATA_CHARS_MAX = 16 << 10;

    private final DnsDirectory directory;
    private final DnsOptions options;
    private final List<Name> domains;

    Answers(DnsDirectory directory, DnsOptions options) {
        this.directory = directory;
        this.options = options;
        this.domains = Stream.concat(options.domains().stream(), Stream.of(KubernetesAnswers.DOMAIN))
                .toList();
    }

    @Override
    public @Nullable ZoneRecords zone(Name name) {
        for (Name domain : domains) {
            if (name.subdomain(domain)) {
                // Keep the question's upper and lower case in the domain, because some resolvers check it.
                Name spelled = new Name(name, name.labels() - domain.labels());
                return new ZoneRecords(spelled, options.datacenter(), options.ttlSeconds());
            }
        }
        return null;
    }

    @Override
    public DnsAnswer find(Name name, int type, int instancesMax) {
        if (!directory.isReadable()) {
            return DnsAnswer.REFUSED;
        }
        ZoneRecords zone = zone(name);
        if (zone == null) {
            boolean isReverse = name.subdomain(IPV4_ADDRESSES) || name.subdomain(IPV6_ADDRESSES);
            return isReverse ? reverse(name, type) : DnsAnswer.REFUSED;
        }
        List<String> labels = new ArrayList<>();
        for (int i = 0; i < name.labels() - zone.domain().labels(); i++) {
            byte[] label = name.getLabel(i);
            labels.add(new String(label, 1, label.length - 1, StandardCharsets.UTF_8).toLowerCase(Locale.ROOT));
        }
        if (labels.isEmpty()) {
            return apex(zone, type);
        }
        if (labels.equals(List.of("ns"))) {
            return DnsAnswer.of(servers(zone, name, type));
        }
        if (zone.domain().equals(KubernetesAnswers.DOMAIN) && !options.domains().contains(zone.domain())) {
            return new KubernetesAnswers(directory, zone, name, type, instancesMax).find(labels);
        }
        labels = Subject.withKind(labels);
        String datacenter = Subject.datacenter(labels);
        if (datacenter.isEmpty()) {
            return find(zone, name, type, instancesMax, directory, labels);
        }
        DnsDirectory other = datacenter.equals(options.datacenter()) ? directory : directory.datacenter(datacenter);
        return other == null
                ? DnsAnswer.NO_SUCH_NAME
                : find(
                        new ZoneRecords(zone.domain(), datacenter, zone.ttlSeconds()),
                        name,
                        type,
                        instancesMax,
                        other,
                        labels.subList(0, labels.lastIndexOf(datacenter)));
    }

    /// Returns the answer for a name within one data centre.
    ///
    /// @param source the directory of that data centre
    /// @param labels the labels of the name that come before the data centre
    private static DnsAnswer find(
            ZoneRecords zone, Name name, int type, int instancesMax, DnsDirectory source, List<String> labels) {
        return switch (Subject.of(labels)) {
            case Subject.Service(String service, String tag) ->
                instances(zone, name, type, available(source, service, tag), instancesMax, source);
            case Subject.Query(String query) -> query(zone, name, type, source.query(query), instancesMax, source);
            case Subject.Node(String node) -> node(zone, name, type, source.node(node));
            case Subject.Address(InetAddress address) -> DnsAnswer.of(entries(zone.address(name, type, address)));
            case Subject.Parent _ -> DnsAnswer.of(List.of());
            case Subject.Unknown _ -> DnsAnswer.NO_SUCH_NAME;
        };
    }

    private static DnsAnswer query(
            ZoneRecords zone,
            Name name,
            int type,
            DnsDirectory.@Nullable QueryResult result,
            int instancesMax,
            DnsDirectory source) {
        if (result == null) {
            return DnsAnswer.NO_SUCH_NAME;
        }
        var records = new ZoneRecords(
                zone.domain(),
                result.datacenter().isEmpty() ? zone.datacenter() : result.datacenter(),
                result.ttlSeconds() == 0 ? zone.ttlSeconds() : result.ttlSeconds());
        DnsDirectory ofNodes =
                records.datacenter().equals(zone.datacenter()) ? source : source.datacenter(records.datacenter());
        return instances(records, name, type, new ArrayList<>(result.instances()), instancesMax, ofNodes);
    }

    private static List<Entry> entries(List<Record> records) {
        return records.stream().map(Entry::of).toList();
    }

    private static List<ServiceInstance> available(DnsDirectory source, String service, String tag) {
        List<ServiceInstance> available = new ArrayList<>();
        for (ServiceInstance instance : source.instances(service)) {
            boolean hasTag =
                    tag.isEmpty() || instance.definition().tags().stream().anyMatch(tag::equalsIgnoreCase);
            if (hasTag && instance.isAvailable()) {
                available.add(instance);
            }
        }
        return available;
    }

    /// Answers with a random selection of the instances, in random order. This spreads the load of
    /// clients that always use the first address.
    ///
    /// @param ofNodes the directory that has the nodes of the instances; null if there is none
    private static DnsAnswer instances(
            ZoneRecords zone,
            Name name,
            int type,
            List<ServiceInstance> available,
            int instancesMax,
            @Nullable DnsDirectory ofNodes) {
        if (available.isEmpty()) {
            return DnsAnswer.NO_SUCH_NAME;
        }
        // Use a map to drop duplicate records, because several instances may share an address.
        Map<Record, Entry> entries = new LinkedHashMap<>();
        Set<String> nodes = new LinkedHashSet<>();
        for (int i = 0; i < available.size() && entries.size() < instancesMax; i++) {
            Collections.swap(available, i, ThreadLocalRandom.current().nextInt(i, available.size()));
            ServiceInstance instance = available.get(i);
            if (type == Type.SRV) {
                Entry service = zone.service(name, instance);
                if (service != null) {
                    entries.putIfAbsent(service.record(), service);
                    nodes.add(instance.definition().id().node());
                }
            } else {
                zone.host(name, type, instance.host(), tag -> taggedAddress(instance, tag, ofNodes))
                        .forEach(each -> entries.putIfAbsent(each, Entry.of(each)));
            }
        }
        return DnsAnswer.of(withoutSurplusAliases(List.copyOf(entries.values())))
                .withMetadata(ofNodes == null ? List.of() : metadata(zone, ofNodes, nodes));
    }

    /// Returns a further address of an instance. An instance without an address of its own has those
    /// of its node, but the node is read only for the family that its main address lacks.
    private static @Nullable String taggedAddress(
            ServiceInstance instance, String tag, @Nullable DnsDirectory ofNodes) {
        if (instance.definition().taggedAddresses().get(tag) instanceof TaggedAddress own) {
            return own.address();
        }
        boolean isOtherFamily = tag.endsWith("6") != instance.host().contains(":");
        return isOtherFamily
                        && instance.definition().address().isEmpty()
                        && ofNodes != null
                        && ofNodes.node(instance.definition().id().node().toLowerCase(Locale.ROOT)) instanceof Node node
                ? node.taggedAddresses().get(tag)
                : null;
    }

    /// Returns the TXT records of nodes, which Consul adds to SRV records. Returns no record if the
    /// labels are too long together.
    private static List<Record> metadata(ZoneRecords zone, DnsDirectory source, Set<String> nodes) {
        List<Record> records = new ArrayList<>();
        long length = 0;
        for (String each : nodes) {
            if (source.node(each) instanceof Node node && zone.node(each) instanceof Name name) {
                for (var label : node.labels().entrySet()) {
                    length += name.length()
                            + label.getKey().length()
                            + label.getValue().length();
                }
                if (length > METADATA_CHARS_MAX) {
                    return List.of();
                }
                records.addAll(zone.texts(name, node));
            }
        }
        return records;
    }

    /// Enforces the DNS rule that a name with a CNAME record has no other records. Drops the CNAME
    /// records if there are other records, and otherwise keeps only the first.
    private static List<Entry> withoutSurplusAliases(List<Entry> entries) {
        List<Entry> others = entries.stream()
                .filter(each -> !(each.record() instanceof CNAMERecord))
                .toList();
        return others.isEmpty() && !entries.isEmpty() ? entries.subList(0, 1) : others;
    }

    private static DnsAnswer node(ZoneRecords zone, Name name, int type, @Nullable Node node) {
        if (node == null) {
            return DnsAnswer.NO_SUCH_NAME;
        }
        List<Entry> entries =
                new ArrayList<>(entries(zone.host(name, type, node.address(), node.taggedAddresses()::get)));
        if (ZoneRecords.wants(type, Type.TXT)) {
            entries.addAll(entries(zone.texts(name, node)));
        }
        return DnsAnswer.of(withoutSurplusAliases(entries))
                .withMetadata(type == Type.A || type == Type.AAAA ? zone.texts(name, node) : List.of());
    }

    private DnsAnswer apex(ZoneRecords zone, int type) {
        List<Entry> entries = new ArrayList<>();
        if (ZoneRecords.wants(type, Type.SOA)) {
            entries.add(Entry.of(zone.startOfAuthority()));
        }
        if (ZoneRecords.wants(type, Type.NS)) {
            entries.add(zone.nameServer(directory.servers()));
        }
        return DnsAnswer.of(entries);
    }

    private List<Entry> servers(ZoneRecords zone, Name name, int type) {
        return directory.servers().stream()
                .flatMap(each -> zone.address(name, type, each).stream())
                .map(Entry::of)
                .toList();
    }

    private DnsAnswer reverse(Name name, int type) {
        InetAddress address;
        try {
            address = ReverseMap.fromName(name);
        } catch (UnknownHostException _) {
            return DnsAnswer.NO_SUCH_NAME;
        }
        var zone = new ZoneRecords(options.domains().getFirst(), options.datacenter(), options.ttlSeconds());
        List<Entry> entries = new ArrayList<>();
        for (String node : directory.nodesAt(address)) {
            Name target = zone.node(node);
            if (target != null && ZoneRecords.wants(type, Type.PTR)) {
                entries.add(Entry.of(zone.pointer(name, target)));
            }
        }
        return entries.isEmpty() ? DnsAnswer.NO_SUCH_NAME : DnsAnswer.of(entries);
    }
}
