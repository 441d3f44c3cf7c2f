package io.althing.feature.registry.state.datacenter;

import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.RegistryView.Changed;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.platform.encoding.ValueCodec;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Describes this cluster's registry to a cluster that copies it. The description consists of the
/// operations that would create the records. A node is always sent with all its own checks. An
/// instance is always sent with its node and all its checks.
public final class RegistryExport {
    /// The approximate maximum size of one response. A longer list is split into pages.
    private static final int PAGE_BYTES = 2 << 20;

    private static final ValueCodec<RegistryRequest> FORMAT = new ValueCodec<>(RegistryRequest.class);

    private final RegistryView registry;
    private final int bytesMax;
    private final Predicate<Bytes> mayRead;
    private final List<RegistryOperation> operations = new ArrayList<>();
    private final TreeSet<String> nodes = new TreeSet<>();
    private final TreeSet<InstanceId> instances = new TreeSet<>(CopyComparison.BY_NAME);
    private int bytes;

    /// @param mayRead tests whether the other cluster may read the key of a service or node
    private RegistryExport(RegistryView registry, Predicate<Bytes> mayRead, int bytesMax) {
        this.registry = registry;
        this.bytesMax = bytesMax;
        this.mayRead = mayRead;
    }

    /// One page of the complete list of the registry.
    ///
    /// @param next the last instance or node of this page, after which the next page continues;
    ///     null on the last page
    public record Page(
            List<RegistryOperation> operations, @Nullable InstanceId next) {}

    /// Encodes operations for sending them to the other cluster.
    public static Bytes encode(List<RegistryOperation> operations) {
        return FORMAT.encodeRequest(new RegistryRequest(operations));
    }

    /// Decodes the operations that another cluster has sent. That cluster may run another version.
    ///
    /// @throws IllegalArgumentException if this version does not understand all of them
    public static List<RegistryOperation> decode(Bytes bytes) {
        try {
            List<RegistryOperation> operations = FORMAT.decodeRequest(bytes).operations();
            operations.forEach(RegistryExport::requireExported);
            return operations;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "the cluster there sends what this version does not understand:"
                            + " upgrade the older of the two clusters ("
                            + e.getMessage() + ")",
                    e);
        }
    }

    private static void requireExported(RegistryOperation operation) {
        switch (operation) {
            case RegistryOperation.PutNode _,
                    RegistryOperation.PutInstance _,
                    RegistryOperation.PutCheck _,
                    RegistryOperation.DeleteNode _,
                    RegistryOperation.DeleteInstance _ -> {}
            default ->
                throw new IllegalArgumentException("a copy of a registry cannot apply the operation "
                        + operation.getClass().getSimpleName());
        }
    }

    /// Returns one page of the complete list of nodes and instances, ordered by node.
    ///
    /// @param after the [Page#next] of the previous page; null for the first page
    public static Page list(RegistryView registry, Predicate<Bytes> mayRead, @Nullable InstanceId after) {
        return list(registry, mayRead, after, PAGE_BYTES);
    }

    static Page list(RegistryView registry, Predicate<Bytes> mayRead, @Nullable InstanceId after, int bytesMax) {
        var export = new RegistryExport(registry, mayRead, bytesMax);
        Predicate<String> isReadable = service -> mayRead.test(RegistryView.serviceName(service));
        for (Registered<Node> node : registry.nodes()) {
            String name = node.value().name();
            int order = after == null ? 1 : name.compareTo(after.node());
            if (order < 0) {
                continue;
            }
            if (order > 0 && mayRead.test(RegistryView.nodeName(name))) {
                export.add(node.value());
            }
            for (Registered<ServiceInstance> instance : registry.instancesOn(name, isReadable)) {
                var id = instance.value().definition().id();
                if (order > 0 || after != null && id.name().compareTo(after.name()) > 0) {
                    export.add(instance.value(), node.value());
                    if (export.isFull()) {
                        return new Page(export.operations, id);
                    }
                }
            }
            if (export.isFull()) {
                // This name sorts after the names of all instances on the node.
                return new Page(export.operations, new InstanceId(name, "\uffff"));
            }
        }
        return new Page(export.operations, null);
    }

    /// Returns the operations that describe the current state of the changed records. A record that
    /// no longer exists is described by a deletion.
    ///
    /// @return the operations, or null if they exceed one page, so that the complete list should be
    ///     sent instead
    public static @Nullable List<RegistryOperation> changes(
            RegistryView registry, Predicate<Bytes> mayRead, Collection<Changed> changes) {
        var export = new RegistryExport(registry, mayRead, PAGE_BYTES);
        for (Changed changed : changes) {
            export.add(changed);
            if (export.isFull()) {
                return null;
            }
        }
        return export.operations;
    }

    private boolean isFull() {
        return bytes > bytesMax;
    }

    private void add(Changed changed) {
        var id = changed.instance();
        var node = registry.node(id.node());
        if (id.name().isEmpty()) {
            if (mayRead.test(RegistryView.nodeName(id.node()))) {
                if (node == null) {
                    add(new RegistryOperation.DeleteNode(id.node(), RegistryOperation.ANY));
                } else {
                    add(node.value());
                }
            }
            return;
        }
        var instance = registry.instance(id);
        if (instance != null && node != null && mayRead(instance.value())) {
            add(instance.value(), node.value());
        } else if (!changed.service().isEmpty() && mayRead.test(RegistryView.serviceName(changed.service()))) {
            // The instance no longer exists, or has moved to a service that the other cluster may not read.
            add(new RegistryOperation.DeleteInstance(id, RegistryOperation.ANY));
        }
    }

    private boolean mayRead(ServiceInstance instance) {
        return mayRead.test(RegistryView.serviceName(instance.definition().service()));
    }

    private void add(ServiceInstance instance, Node node) {
        var definition = instance.definition();
        if (mayRead(instance) && instances.add(definition.id())) {
            add(node);
            add(new RegistryOperation.PutInstance(definition, instance.state(), 0, RegistryOperation.ANY));
            registry.checks(definition.id()).forEach(this::add);
        }
    }

    private void add(Node node) {
        if (nodes.add(node.name())) {
            add(new RegistryOperation.PutNode(node, RegistryOperation.ANY));
            registry.checksOfNode(node.name()).forEach(this::add);
        }
    }

    private void add(Registered<Check> check) {
        Check whole = check.value();
        boolean isShown = !whole.instance().isEmpty()
                || mayRead.test(RegistryView.nodeName(whole.id().node()));
        // Omit the secrets of the check, because the other cluster never runs it.
        add(new RegistryOperation.PutCheck(
                isShown ? whole.withoutSecrets() : whole.withoutDetails(), RegistryOperation.ANY));
    }

    private void add(RegistryOperation operation) {
        operations.add(operation);
        bytes += encode(List.of(operation)).length();
    }
}
