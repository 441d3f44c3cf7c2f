package io.althing.stacks.config;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.Location;
import io.althing.format.hcl.syntax.Block;
import io.althing.stacks.state.InstanceKey;
import io.althing.stacks.state.ModulePath;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// A `removed` block, which says what happens to the objects of a resource or module that is no
/// longer in the configuration.
///
/// @param from the absolute address without keys, such as `module.net.local_file.a`
/// @param destroys false if the objects are only dropped from the state
public record Removal(String from, boolean destroys, Location at) {
    /// Parses a `removed` block. If the block is invalid, reports an error and returns empty.
    static Optional<Removal> read(String prefix, BlockReader block, Location at, Diagnostics diagnostics) {
        List<ModulePath.Call> from = Move.partsOf(block.required("from"));
        // As in OpenTofu, the objects are kept unless the block says otherwise.
        boolean destroys = false;
        for (Block lifecycle : block.blocks("lifecycle", 0)) {
            BlockReader inner = new BlockReader(lifecycle.body(), diagnostics);
            destroys = inner.flag("destroy", false);
            inner.refuseRest();
        }
        block.refuseBlocks("provisioner", "connection");
        block.refuseRest();
        String kind = Move.kindOf(from);
        if (kind.isEmpty()
                || kind.startsWith("data.")
                || !from.stream().allMatch(part -> part.key().equals(InstanceKey.NONE))) {
            diagnostics.error(at, "from must be the address of a resource or a module, without instance keys");
            return Optional.empty();
        }
        String address = from.stream().map(ModulePath.Call::name).collect(Collectors.joining("."));
        return Optional.of(new Removal(prefix + address, destroys, at));
    }

    /// Returns whether this block applies to a resource or module, given by its address without
    /// keys.
    public boolean covers(String block) {
        return (block + ".").startsWith(from + ".");
    }
}
