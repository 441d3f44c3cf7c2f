package io.althing.stacks.config;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.Location;
import io.althing.format.hcl.syntax.Expr;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.stacks.state.InstanceKey;
import io.althing.stacks.state.ModulePath.Call;
import io.althing.stacks.state.ResourceAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A `moved` block. Each address is stored as the list of its dot-separated parts.
///
/// @param module the path of the module that contains the block. It has no instance keys, because
///     the block applies to every instance of the module
/// @param from the old address, relative to that module
/// @param to the new address, relative to that module
public record Move(List<Call> module, List<Call> from, List<Call> to, Location at) {
    /// Parses a `moved` block. If the block is invalid, reports an error and returns empty.
    static Optional<Move> read(String prefix, BlockReader block, Location at, Diagnostics diagnostics) {
        List<Call> from = partsOf(block.required("from"));
        List<Call> to = partsOf(block.required("to"));
        block.refuseRest();
        if (kindOf(from).isEmpty() || !kindOf(from).equals(kindOf(to)) || from.equals(to)) {
            diagnostics.error(
                    at,
                    "from and to must be different addresses of two modules, or of two resources of the same type."
                            + " Without a valid moved block, the objects would be destroyed and created again");
            return Optional.empty();
        }
        List<Call> module =
                prefix.isEmpty() ? List.of() : ResourceAddress.parts(prefix.substring(0, prefix.length() - 1));
        return Optional.of(new Move(module, from, to, at));
    }

    /// Splits an address expression into its parts. Returns an empty list if the expression is not
    /// an address.
    static List<Call> partsOf(Expr expression) {
        if (expression instanceof Expr.Variable variable) {
            return List.of(new Call(variable.name(), InstanceKey.NONE));
        }
        List<Call> parts = new ArrayList<>();
        if (expression instanceof Expr.Member member && parts.addAll(partsOf(member.target()))) {
            parts.add(new Call(member.name(), InstanceKey.NONE));
        } else if (expression instanceof Expr.Index index
                && index.key() instanceof Expr.Literal literal
                && !(index.target() instanceof Expr.Index)
                && keyOf(literal.value()).orElse(null) instanceof InstanceKey key
                && parts.addAll(partsOf(index.target()))) {
            parts.add(new Call(parts.removeLast().name(), key));
        }
        return parts;
    }

    static Optional<InstanceKey> keyOf(Value key) {
        if (key.isPresent() && key.type().equals(Type.STRING)) {
            return Optional.of(new InstanceKey.Name(key.asString()));
        }
        return key.toString().matches("\\d{1,9}")
                ? Optional.of(new InstanceKey.Index(Integer.parseInt(key.toString())))
                : Optional.empty();
    }

    /// Returns `module` for the address of a module, the type for the address of a resource, and an
    /// empty string for an invalid address.
    static String kindOf(List<Call> parts) {
        String shape = parts.stream()
                .map(part -> part.name() + (part.key().equals(InstanceKey.NONE) ? "." : "[]."))
                .collect(Collectors.joining());
        String local = shape.replaceFirst("^(module\\.[^.]+\\.)+", "");
        if (local.isEmpty()) {
            return shape.isEmpty() ? "" : "module";
        }
        return local.matches("(data\\.)?+[^.\\[]+\\.[^.]+\\.") ? local.replaceFirst("[^.]+\\.$", "") : "";
    }

    /// Returns the new address of an instance; empty if this block does not apply to it.
    public Optional<ResourceAddress> applyTo(ResourceAddress address) {
        List<Call> parts = ResourceAddress.parts(address.toString());
        int end = module.size() + from.size();
        if (parts.size() < end || !address.isWithin(module)) {
            return Optional.empty();
        }
        // If neither address ends with a key, all instances move and keep their keys.
        boolean keepsKeys = from.getLast().key().equals(InstanceKey.NONE)
                && to.getLast().key().equals(InstanceKey.NONE);
        InstanceKey key = parts.get(end - 1).key();
        if (!parts.subList(module.size(), end).equals(keepsKeys ? withLastKey(from, key) : from)) {
            return Optional.empty();
        }
        return Optional.of(ResourceAddress.parse(Stream.of(
                        parts.subList(0, module.size()),
                        keepsKeys ? withLastKey(to, key) : to,
                        parts.subList(end, parts.size()))
                .flatMap(List::stream)
                .map(part -> part.name() + part.key())
                .collect(Collectors.joining("."))));
    }

    private static List<Call> withLastKey(List<Call> parts, InstanceKey key) {
        List<Call> changed = new ArrayList<>(parts);
        changed.add(new Call(changed.removeLast().name(), key));
        return changed;
    }
}
