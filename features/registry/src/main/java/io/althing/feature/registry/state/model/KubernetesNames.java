package io.althing.feature.registry.state.model;

import java.util.regex.Pattern;

/// Defines how a Kubernetes Service appears in the registry, from which DNS answers queries for it.
/// It becomes a node that has the Service's cluster address or external name. It also becomes a
/// service with the same name, whose instances are the Service's endpoints.
public final class KubernetesNames {
    /// The label that marks the node of a Kubernetes Service. Its value is the Kubernetes
    /// namespace.
    public static final String NAMESPACE_LABEL = "kubernetes-namespace";

    /// The label that holds an instance's host name in DNS.
    public static final String HOSTNAME_LABEL = "hostname";

    /// The label of a port. For a named port, `-NAME` is appended. The value has the form `8080` on
    /// an instance, and `8080/tcp` on the node.
    public static final String PORT_LABEL = "port";

    private static final Pattern NAME = Pattern.compile("[a-z0-9-]++\\.([a-z0-9-]++)\\.svc");

    private KubernetesNames() {}

    /// Returns the name of both the node and the service. It always ends in `.svc`, so users of
    /// Kubernetes cannot choose arbitrary names in the registry.
    public static String of(String namespace, String service) {
        return service + "." + namespace + ".svc";
    }

    /// Returns the namespace in a name from [#of], or an empty text for any other name.
    public static String namespaceOf(String name) {
        var parts = NAME.matcher(name);
        return parts.matches() ? parts.group(1) : "";
    }

    public static String portLabel(String portName) {
        return portName.isEmpty() ? PORT_LABEL : PORT_LABEL + "-" + portName;
    }
}
