package io.althing.stacks.resource;

import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.stacks.provider.BlockSchema;
import io.althing.stacks.provider.ProviderException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Implements the data source `terraform_remote_state` for the other stacks of the same cluster.
public final class RemoteStates {
    static final BlockSchema SCHEMA = new BlockSchema(
            0,
            Map.of(
                    "backend", BlockSchema.Field.of(Type.STRING, "", BlockSchema.Flag.REQUIRED),
                    "config", BlockSchema.Field.of(Type.DYNAMIC, "", BlockSchema.Flag.OPTIONAL),
                    "defaults", BlockSchema.Field.of(Type.DYNAMIC, "", BlockSchema.Flag.OPTIONAL),
                    "outputs", BlockSchema.Field.of(Type.DYNAMIC, "", BlockSchema.Flag.COMPUTED),
                    "workspace", BlockSchema.Field.of(Type.STRING, "", BlockSchema.Flag.OPTIONAL)),
            Map.of());
    private static final Pattern ADDRESS = Pattern.compile("https?://(?:[^/@]*@)?([^/]+)/terraform/state/([^?#]+)");

    private final Function<String, Optional<Map<String, Value>>> outputs;
    private final Optional<String> ownHost;

    /// Creates the data source for one stack.
    ///
    /// @param outputs returns the outputs of a stack by its name, or empty if it has no state
    /// @param ownAddress the address in the stack's own `backend` block; empty if there is none
    public RemoteStates(Function<String, Optional<Map<String, Value>>> outputs, String ownAddress) {
        this.outputs = outputs;
        this.ownHost = Optional.of(ADDRESS.matcher(ownAddress))
                .filter(Matcher::matches)
                .map(parts -> parts.group(1));
    }

    /// Rejects other backends and workspaces, as far as they are known.
    static void validate(Value configuration) {
        Value backend = configuration.get("backend");
        Value workspace = configuration.get("workspace");
        if ((backend.isPresent() && !backend.asString().equals("http"))
                || (workspace.isPresent() && !workspace.asString().equals("default"))) {
            throw new ProviderException("only the backend \"http\" with the default workspace is supported; move that"
                    + " state to Althing, or use OpenTofu for this stack");
        }
    }

    Value read(Value configuration) {
        Value config = configuration.get("config");
        Value address = config.isNull() ? Value.NULL : config.get("address");
        Matcher parts = ADDRESS.matcher(address.isNull() ? "" : address.asString());
        if (!parts.matches()) {
            throw new ProviderException("config.address must be a state in Althing, such as"
                    + " http://127.0.0.1:2379/terraform/state/network; use OpenTofu to read other states");
        }
        // A stack of the same name in this cluster would have the wrong outputs.
        if (!ownHost.orElse(parts.group(1)).equalsIgnoreCase(parts.group(1))) {
            throw new ProviderException("config.address has another host than the backend block, and only states of the"
                    + " same cluster can be read; use the same host in both, or use OpenTofu for this stack");
        }
        Value defaults = configuration.get("defaults");
        Map<String, Value> all = new HashMap<>(defaults.isNull() ? Map.of() : defaults.entries());
        all.putAll(outputs.apply(parts.group(2))
                .orElseThrow(
                        () -> new ProviderException("the stack " + parts.group(2) + " has no state; apply it first")));
        return configuration.with("outputs", Value.object(all));
    }
}
