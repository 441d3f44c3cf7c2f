package io.althing.feature.registry.state;

import io.althing.store.command.Command;
import io.althing.store.data.Limit;
import java.util.List;

/// A request to [RegistryModule]: all of its operations take effect, in this order, or none. The
/// result is a [RegistryResponse].
///
/// While authentication is on, the caller must be allowed to write the key `service/NAME` for an
/// instance and its checks, and `node/NAME` for a node and its own checks. To register an instance or a
/// node, it needs that key in lower case, too.
public record RegistryRequest(List<RegistryOperation> operations) {
    /// A request with more is refused: all members stand still while they apply it.
    @Limit(of = "changes in one request")
    public static final int OPERATIONS_MAX = 1_000;

    /// The most services whose names differ only in case.
    @Limit(of = "services whose names differ only in case")
    public static final int SPELLINGS_MAX = 16;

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

    /// Returns whether this is refused while the store is full.
    public boolean takesSpace() {
        return operations.stream()
                .anyMatch(each -> each instanceof RegistryOperation.PutNode
                        || each instanceof RegistryOperation.PutInstance
                        || each instanceof RegistryOperation.PutCheck);
    }
}
