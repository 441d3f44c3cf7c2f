package io.althing.feature.registry.state.model;

/// How a Service of Kubernetes appears in the registry, from which DNS answers for it. It is a node
/// with its cluster address or its external name, and a service of the same name whose instances are
/// its endpoints.
public final class KubernetesNames {
    /// The label of such a node. Its value is the namespace.
    public static final String NAMESPACE_LABEL = "kubernetes-namespace";

    /// The label of an instance with its name in DNS.
    public static final String HOSTNAME_LABEL = "hostname";

    /// Begins the label for each port, and is followed by `-NAME` if that has a name. The value is such
    /// as `8080` for an instance, and `8080/tcp` for the node.
    public static final String PORT_LABEL = "port";

    private KubernetesNames() {}

    /// Returns the name of the node and of the service. No user of Kubernetes can choose its end.
    public static String of(String namespace, String service) {
        return service + "." + namespace + ".svc";
    }

    public static String portLabel(String portName) {
        return portName.isEmpty() ? PORT_LABEL : PORT_LABEL + "-" + portName;
    }
}
