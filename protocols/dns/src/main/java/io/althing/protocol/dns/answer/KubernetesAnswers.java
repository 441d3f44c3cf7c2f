package io.althing.protocol.dns.answer;

import io.althing.feature.registry.state.model.KubernetesNames;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.protocol.dns.answer.DnsAnswer.Entry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Type;

/// Finds the records for `NAME.NAMESPACE.svc.cluster.local` and the names below it, following
/// Kubernetes' DNS specification.
record KubernetesAnswers(DnsDirectory directory, ZoneRecords zone, Name name, int type, int instancesMax) {
    static final Name DOMAIN = Name.fromConstantString("cluster.local.");

    private static final int SERVICE_LABELS = 3;
    private static final int WEIGHT = 100;

    /// Returns the answer for the name.
    ///
    /// @param labels the labels of the name that come before the domain; at least one
    DnsAnswer find(List<String> labels) {
        int first = labels.size() - SERVICE_LABELS;
        if (!labels.getLast().equals("svc")) {
            return DnsAnswer.NO_SUCH_NAME;
        }
        if (first < 0) {
            return DnsAnswer.of(List.of());
        }
        Node service = directory.node(KubernetesNames.of(labels.get(first + 1), labels.get(first)));
        if (service == null || !service.labels().containsKey(KubernetesNames.NAMESPACE_LABEL)) {
            return DnsAnswer.NO_SUCH_NAME;
        }
        if (!service.address().isEmpty() && (first == 0 || labels.getFirst().startsWith("_"))) {
            directory.reportLookup(service.name());
        }
        List<String> prefix = labels.subList(0, first);
        boolean isPort = first == 2 && prefix.stream().allMatch(label -> label.startsWith("_"));
        List<Entry> entries;
        if (isPort || (first == 0 && type == Type.SRV)) {
            entries = services(service, prefix);
            if (isPort && type != Type.SRV && !entries.isEmpty()) {
                return DnsAnswer.of(List.of());
            }
        } else {
            List<String> hosts = first == 0 && !service.address().isEmpty()
                    ? List.of(service.address())
                    : endpoints(service)
                            .filter(each -> first == 0 || hostname(each).equals(String.join(".", prefix)))
                            .map(ServiceInstance::host)
                            .distinct()
                            .toList();
            entries = hosts.stream()
                    .flatMap(host -> zone.host(name, type, host).stream())
                    .map(Entry::of)
                    .toList();
            if (!hosts.isEmpty() && entries.isEmpty()) {
                return DnsAnswer.of(List.of());
            }
        }
        List<Entry> shuffled = new ArrayList<>(entries);
        Collections.shuffle(shuffled);
        return entries.isEmpty()
                ? DnsAnswer.NO_SUCH_NAME
                : DnsAnswer.of(shuffled.subList(0, Math.min(shuffled.size(), instancesMax)));
    }

    private Stream<ServiceInstance> endpoints(Node service) {
        return directory.instances(service.name()).stream()
                .filter(each ->
                        each.isAvailable() && each.definition().id().node().equals(service.name()));
    }

    private static String hostname(ServiceInstance endpoint) {
        return endpoint.definition().labels().getOrDefault(KubernetesNames.HOSTNAME_LABEL, "");
    }

    /// Returns the SRV records for the ports of a service.
    ///
    /// @param prefix the labels `_PORT` and `_PROTOCOL`, or an empty list for all ports
    private List<Entry> services(Node service, List<String> prefix) {
        List<Entry> entries = new ArrayList<>();
        for (Map.Entry<String, String> port : service.labels().entrySet()) {
            boolean isAsked = prefix.isEmpty()
                    ? port.getKey().startsWith(KubernetesNames.PORT_LABEL)
                    : port.getKey()
                                    .equals(KubernetesNames.portLabel(
                                            prefix.getFirst().substring(1)))
                            && port.getValue().endsWith("/" + prefix.getLast().substring(1));
            if (isAsked && !service.address().isEmpty()) {
                add(entries, service.name(), service.address(), port.getValue().replaceFirst("/.*", ""));
            } else if (isAsked) {
                endpoints(service)
                        .forEach(each -> add(
                                entries,
                                hostname(each) + "." + service.name(),
                                each.host(),
                                each.definition().labels().getOrDefault(port.getKey(), "")));
            }
        }
        return entries;
    }

    private void add(List<Entry> entries, String targetName, String host, String port) {
        Name target = ZoneRecords.absolute(targetName, zone.domain());
        if (target != null && port.matches("\\d{1,5}") && Integer.parseInt(port) <= 0xffff) {
            entries.add(new Entry(
                    new SRVRecord(name, DClass.IN, zone.ttlSeconds(), 0, WEIGHT, Integer.parseInt(port), target),
                    zone.host(target, Type.ANY, host)));
        }
    }
}
