package io.althing.feature.registry.state;

import io.althing.store.command.Command;
import io.althing.store.data.Limit;
import java.util.List;

/// A request to [RegistryModule]. Either all its operations take effect, in order, or none does.
/// The result is a [RegistryResponse].
///
/// While authentication is enabled, the caller needs the write permission for the key
/// `service/NAME` to change an instance or its checks, and for `node/NAME` to change a node or its
/// own checks. To register an instance or a node, it also needs the permission for that key in
/// lower case.
public record RegistryRequest(List<RegistryOperation> operations) {
    /// The size of a request is limited because no member can apply anything else while it applies
    /// the request.
    @Limit(of = "changes in one request", per = Limit.Per.REQUEST)
    public static final int OPERATIONS_MAX = 1_000;

    /// The maximum number of services whose names differ only in case.
    @Limit(
            of = "services whose names differ only in case",
            per = Limit.Per.CLUSTER,
            unshared = "the names of two teams differ in more than case")
    public static final int SPELLINGS_MAX = 16;

    /// A change of a node's health rewrites all its instances in one command.
    @Limit(of = "instances on one node", per = Limit.Per.CLUSTER, shared = true)
    public static final int INSTANCES_PER_NODE_MAX = 100_000;

    /// Every member holds these checks in memory, to divide them among the members.
    @Limit(of = "health checks that the members run", per = Limit.Per.CLUSTER, shared = true)
    public static final int CHECKS_TO_RUN_MAX = 100_000;

    public RegistryRequest {
        operations = List.copyOf(operations);
    }

    public static RegistryRequest of(RegistryOperation... operations) {
        return new RegistryRequest(List.of(operations));
    }

    /// Returns the command that carries this request.
    public Command.ModuleRequest command() {
        return RegistryModule.MACHINE.command(this);
    }

    /// Returns whether this request may need more space, so that it is rejected while the store is
    /// full.
    public boolean takesSpace() {
        return operations.stream()
                .anyMatch(each -> each instanceof RegistryOperation.PutNode
                        || each instanceof RegistryOperation.PutInstance
                        || each instanceof RegistryOperation.AdjustInstance
                        || each instanceof RegistryOperation.PutCheck);
    }
}
