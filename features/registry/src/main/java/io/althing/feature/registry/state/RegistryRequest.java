package io.althing.feature.registry.state;

import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import java.util.List;

/// A request to [RegistryModule]: all of its operations take effect, in this order, or none. The
/// result is a [RegistryResponse].
public record RegistryRequest(List<RegistryOperation> operations) {
    /// A request with more is refused: all members stand still while they apply it.
    public static final int OPERATIONS_MAX = 1_000;

    /// The most services whose names differ only in case.
    public static final int SPELLINGS_MAX = 16;

    public RegistryRequest {
        operations = List.copyOf(operations);
    }

    public static RegistryRequest of(RegistryOperation... operations) {
        return new RegistryRequest(List.of(operations));
    }

    /// The command that carries this request. While authentication is on, the caller must be allowed
    /// to write the key `service/NAME` for an instance and its checks, and `node/NAME` for a node and
    /// its own checks. To register an instance or a node, it needs that key in lower case, too.
    public Command.ModuleRequest command() {
        return RegistryCodec.command(this);
    }

    /// Reads the request of a [#command].
    ///
    /// @throws IllegalArgumentException if this version does not know one of the operations
    public static RegistryRequest decode(Bytes request) {
        return RegistryCodec.decode(new Command.ModuleRequest(RegistryModule.NUMBER, List.of(), false, request));
    }
}
