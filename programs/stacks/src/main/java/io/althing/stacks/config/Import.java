package io.althing.stacks.config;

import io.althing.format.hcl.Location;
import io.althing.format.hcl.syntax.Expr;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import io.althing.stacks.state.ProviderAddress;
import io.althing.stacks.state.ResourceAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// An `import` block, which adopts existing objects instead of creating them.
///
/// @param to the address of the instance. Its keys may be expressions, such as `each.key`
/// @param block the address without keys, as in [ResourceConfig#block]
/// @param provider the `provider` argument, if there is one
public record Import(
        Expr to, String block, Expr id, Repetition repetition, Optional<ProviderAddress> provider, Location at) {
    static Import read(BlockReader reader, ProviderNames providers, Location at) {
        Expr to = reader.required("to");
        Repetition repetition = reader.optional("for_each")
                .<Repetition>map(Repetition.ForEach::new)
                .orElseGet(Repetition.Once::new);
        var result = new Import(
                to,
                write(to, _ -> ""),
                reader.required("id"),
                repetition,
                reader.optional("provider").map(providers::resolve),
                at);
        reader.refuseRest();
        return result;
    }

    /// Returns the expressions that are evaluated for each instance: the id, and the keys of `to`.
    List<Expr> expressions() {
        List<Expr> expressions = new ArrayList<>(List.of(id));
        write(to, key -> {
            expressions.add(key);
            return "";
        });
        return expressions;
    }

    /// Returns the address of the instance.
    ///
    /// @throws ValueException if a key is unknown, sensitive or of the wrong type
    public ResourceAddress target(Function<Expr, Value> evaluate) {
        return ResourceAddress.parse(write(
                to,
                expression -> Optional.of(evaluate.apply(expression))
                        .filter(key -> !key.isSensitive())
                        .flatMap(Move::keyOf)
                        .orElseThrow(() ->
                                new ValueException("a key in `to` must be a string or a whole number that is known"
                                        + " during the plan and not sensitive"))
                        .toString()));
    }

    /// Returns the text of an address. An expression that is no address becomes `?`.
    private static String write(Expr address, Function<Expr, String> key) {
        return switch (address) {
            case Expr.Variable variable -> variable.name();
            case Expr.Member member -> write(member.target(), key) + "." + member.name();
            case Expr.Index index -> write(index.target(), key) + key.apply(index.key());
            default -> "?";
        };
    }
}
