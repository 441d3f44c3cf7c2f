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

/// A `moved` block, or the move that adding or removing `count` implies.
///
/// @param depth the number of leading parts of both addresses that name the module with the block.
///     They match every instance of that module
public record Move(AddressPattern from, AddressPattern to, int depth, Location at) {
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
        // If neither address ends with a key, all instances move and keep their keys.
        boolean isWhole = from.getLast().key().equals(InstanceKey.NONE)
                && to.getLast().key().equals(InstanceKey.NONE);
        return Optional.of(new Move(absolute(module, from, isWhole), absolute(module, to, isWhole), module.size(), at));
    }

    private static AddressPattern absolute(List<Call> module, List<Call> relative, boolean isWhole) {
        Stream<Call> start = module.stream().map(part -> new Call(part.name(), AddressPattern.ANY));
        var pattern = new AddressPattern(Stream.concat(start, relative.stream()).toList());
        return isWhole ? pattern.whole() : pattern;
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

    /// Converts a value to an instance key; empty if it is no string or whole number.
    public static Optional<InstanceKey> keyOf(Value key) {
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

    /// Returns the new address of an instance; empty if this move does not apply to it.
    public Optional<ResourceAddress> applyTo(AddressPattern instance) {
        if (!instance.startsWith(from)) {
            return Optional.empty();
        }
        List<Call> parts = instance.parts();
        int end = from.parts().size();
        List<Call> target = (to.isWhole() ? to.withLastKey(parts.get(end - 1).key()) : to).parts();
        return Optional.of(ResourceAddress.parse(Stream.of(
                        parts.subList(0, depth), target.subList(depth, target.size()), parts.subList(end, parts.size()))
                .flatMap(List::stream)
                .map(part -> part.name() + part.key())
                .collect(Collectors.joining("."))));
    }

    /// Returns whether this move must run after another one: it continues that move, works inside
    /// its destination, or carries away the place in which that move works.
    public boolean follows(Move other) {
        if (from.isModule() ? from.overlaps(other.to) : from.canEqual(other.to)) {
            return true;
        }
        boolean isNested = from.isInside(other.to)
                || to.isInside(other.to)
                || other.from.isInside(from)
                || other.to.isInside(from);
        // A block inside a module applies to each instance, so a change of the module's keys need not wait for it.
        return isNested
                && !(depth < other.depth && from.isModule() && from.block().equals(to.block()));
    }
}
