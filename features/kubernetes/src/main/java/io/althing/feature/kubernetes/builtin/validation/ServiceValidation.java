package io.althing.feature.kubernetes.builtin.validation;

import io.althing.feature.kubernetes.builtin.field.ObjectField;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.NameFormat;
import io.althing.store.data.Limit;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.Set;

/// Validates Services and their endpoints. Unlike Kubernetes, it allows loopback addresses: pods
/// are processes on their node, and a cluster on a single machine has no other addresses.
final class ServiceValidation {
    /// Ports are limited, because the work of controllers and nodes grows with ports times
    /// endpoints.
    @Limit(of = "ports of a Kubernetes Service, and of its endpoints", per = Limit.Per.REQUEST)
    private static final int PORTS_MAX = 250;

    private ServiceValidation() {}

    static void check(String definition, ObjectField part) {
        switch (definition) {
            case "ServiceSpec" -> service(part);
            case "ServicePort" -> {
                ContainerValidation.port(part.get("port"));
                ContainerValidation.port(part.get("targetPort"));
                if (part.get("nodePort").isSet()) {
                    ContainerValidation.port(part.get("nodePort"));
                }
            }
            case "EndpointSubset" -> {
                if (!part.get("addresses").isSet()
                        && !part.get("notReadyAddresses").isSet()) {
                    part.missing("must specify `addresses` or `notReadyAddresses`");
                }
                portNames(part.get("ports"));
            }
            case "EndpointAddress" -> address(part.get("ip"));
            case "EndpointPort" -> ContainerValidation.port(part.get("port"));
            case "discovery.EndpointSlice" -> slice(part);
            default -> {}
        }
    }

    private static void service(ObjectField spec) {
        ObjectField type = spec.get("type");
        ObjectField first = spec.get("clusterIPs").item(0);
        if (type.is("ExternalName")) {
            spec.get("clusterIPs").forbidIfSet("may not be set for ExternalName services");
            spec.get("clusterIP").forbidIfSet("may not be set for ExternalName services");
            ObjectField name = spec.get("externalName");
            if (name.require()) {
                name.hasFormat(
                        NameFormat.DNS_SUBDOMAIN,
                        name.text().endsWith(".")
                                ? name.text().substring(0, name.text().length() - 1)
                                : name.text());
            }
        } else if (!first.is("None")) {
            spec.get("ports").require();
            spec.get("clusterIPs").items().forEach(ServiceValidation::address);
        } else if (!type.is("ClusterIP")) {
            first.invalid("may not be set to 'None' for " + type.text() + " services");
        }
        if (first.isSet() && !first.is(spec.get("clusterIP").text())) {
            spec.get("clusterIPs").invalid("first value must match `clusterIP`");
        } else if (first.isSet() && first.old().isTextual() && first.isChanged()) {
            first.invalid(spec.get("clusterIPs").node(), "may not change once set");
        }
        SelectorValidation.labels(spec.get("selector"));
        SelectorValidation.terms(
                spec.get("selector"), spec.get("selector").node().size());
        spec.get("externalIPs").items().forEach(ServiceValidation::address);
        if (type.is("ClusterIP")
                && !spec.get("externalIPs").isSet()
                && spec.get("externalTrafficPolicy").isSet()) {
            spec.get("externalTrafficPolicy").invalid("may only be set for externally-accessible services");
        }
        ObjectField timeout = spec.get("sessionAffinityConfig").get("clientIP").get("timeoutSeconds");
        if (timeout.isSet() && (timeout.number() <= 0 || timeout.number() > 86_400)) {
            timeout.invalid("must be greater than 0 and less than 86400");
        }
        servicePorts(spec.get("ports"), type.is("ClusterIP"));
    }

    private static void servicePorts(ObjectField ports, boolean isInternal) {
        portNames(ports);
        Set<String> seen = new HashSet<>();
        for (ObjectField port : ports.items()) {
            String protocol = port.get("protocol").text();
            ObjectField nodePort = port.get("nodePort");
            if (!seen.add(protocol + port.get("port").number())) {
                port.add(FieldError.duplicate(port.path(), port.node()));
            }
            if (isInternal) {
                nodePort.forbidIfSet("may not be used when `type` is 'ClusterIP'");
            } else if (nodePort.isSet() && !seen.add("node" + protocol + nodePort.number())) {
                port.add(FieldError.duplicate(nodePort.path(), nodePort.number()));
            }
        }
    }

    private static void portNames(ObjectField ports) {
        atMost(ports, PORTS_MAX);
        Set<String> names = new HashSet<>();
        for (ObjectField port : ports.items()) {
            if (ports.node().size() > 1) {
                port.get("name").require();
            }
            port.get("name").hasFormatIfSet(NameFormat.DNS_LABEL);
            port.get("name").unique(names);
        }
    }

    private static void slice(ObjectField slice) {
        slice.immutable("addressType");
        atMost(slice.get("endpoints"), 1000);
        atMost(slice.get("ports"), PORTS_MAX);
        for (ObjectField endpoint : slice.get("endpoints").items()) {
            ObjectField addresses = endpoint.get("addresses");
            if (!addresses.isSet()) {
                addresses.missing("must contain at least 1 address");
            }
            atMost(addresses, 100);
            addresses
                    .items()
                    .forEach(
                            slice.get("addressType").is("FQDN")
                                    ? each -> each.hasFormat(NameFormat.DNS_SUBDOMAIN)
                                    : ServiceValidation::address);
            endpoint.get("hostname").hasFormatIfSet(NameFormat.DNS_LABEL);
        }
        Set<String> names = new HashSet<>();
        for (ObjectField port : slice.get("ports").items()) {
            port.get("name").hasFormatIfSet(NameFormat.DNS_LABEL);
            port.get("name").unique(names);
        }
    }

    private static void atMost(ObjectField list, int max) {
        if (list.node().size() > max) {
            list.add(new FieldError(
                    "FieldValueTooMany",
                    list.path(),
                    "Too many: " + list.node().size() + ": must have at most " + max + " items"));
        }
    }

    private static void address(ObjectField address) {
        if (!isAddress(address.text())) {
            address.invalid("must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)");
        }
    }

    private static boolean isAddress(String text) {
        try {
            // Compare with the canonical form, because Java also accepts short forms such as `10.1`.
            return InetAddress.ofLiteral(text).getHostAddress().equals(text)
                    || (text.contains(":") && !text.contains("[") && !text.contains("%"));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
