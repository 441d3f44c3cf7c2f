package io.althing.stacks.config;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.syntax.Attribute;
import io.althing.format.hcl.syntax.Block;
import io.althing.format.hcl.syntax.Body;
import io.althing.format.hcl.syntax.Expr;
import io.althing.format.hcl.syntax.Reference;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

/// Reads arguments and nested blocks from a block's body. It remembers which ones were read, so
/// that all others can be reported as unsupported.
final class BlockReader {
    private final Body body;
    private final Diagnostics diagnostics;
    private final Set<String> takenAttributes = new HashSet<>();
    private final Set<String> takenBlocks = new HashSet<>();

    BlockReader(Body body, Diagnostics diagnostics) {
        this.body = body;
        this.diagnostics = diagnostics;
    }

    Optional<Expr> optional(String name) {
        takenAttributes.add(name);
        return body.attribute(name).map(Attribute::expression);
    }

    Expr required(String name) {
        return optional(name).orElseGet(() -> {
            diagnostics.error(body.at(), "the argument \"" + name + "\" is required");
            return new Expr.Literal(Value.UNKNOWN, body.at());
        });
    }

    boolean flag(String name, boolean absent) {
        return optional(name)
                .flatMap(given -> literal(given, Type.BOOL, name))
                .map(Value::asBool)
                .orElse(absent);
    }

    Optional<String> text(String name) {
        return optional(name)
                .flatMap(given -> literal(given, Type.STRING, name))
                .map(Value::asString);
    }

    Optional<Value> literal(Expr given, Type type, String name) {
        if (given instanceof Expr.Literal literal
                && literal.value().isPresent()
                && literal.value().type().equals(type)) {
            return Optional.of(literal.value());
        }
        diagnostics.error(given.at(), name + " must be written out as " + type.describe() + ", without an expression");
        return Optional.empty();
    }

    /// Returns the elements of an argument that is written as `[a, b]`.
    List<Expr> list(String name) {
        Expr given = optional(name).orElse(null);
        if (given instanceof Expr.TupleOf tuple) {
            return tuple.elements();
        }
        if (given != null) {
            diagnostics.error(given.at(), name + " must be written out as a list in [ ]");
        }
        return List.of();
    }

    /// Returns the items of an argument that is written as `{ a = b }`.
    List<Expr.Item> items(String name) {
        Expr given = optional(name).orElse(null);
        if (given instanceof Expr.ObjectOf object) {
            return object.items();
        }
        if (given != null) {
            diagnostics.error(given.at(), name + " must be written out as an object in { }");
        }
        return List.of();
    }

    List<Reference> references(String name) {
        return references(name, (reference, _) -> reference);
    }

    <T> List<T> references(String name, BiFunction<Reference, Expr, T> convert) {
        List<T> references = new ArrayList<>();
        for (Expr each : list(name)) {
            Reference.of(each)
                    .ifPresentOrElse(
                            reference -> references.add(convert.apply(reference, each)),
                            () -> diagnostics.error(
                                    each.at(), name + " takes only names, without quotes or expressions"));
        }
        return references;
    }

    Repetition repetition() {
        Optional<Expr> count = optional("count");
        Optional<Expr> forEach = optional("for_each");
        if (count.isPresent() && forEach.isPresent()) {
            diagnostics.error(forEach.get().at(), "a block cannot have both count and for_each");
        }
        return count.<Repetition>map(Repetition.ByCount::new)
                .or(() -> forEach.map(Repetition.ForEach::new))
                .orElseGet(Repetition.Once::new);
    }

    /// Returns the nested blocks of a type. A block with invalid labels or the wrong number of
    /// labels is reported as an error and omitted.
    List<Block> blocks(String type, int labels) {
        takenBlocks.add(type);
        List<Block> valid = new ArrayList<>();
        for (Block block : body.blocks(type)) {
            if (block.labels().size() != labels) {
                diagnostics.error(
                        block.at(),
                        "a " + type + " block needs " + labels + " labels, not "
                                + block.labels().size());
            } else if (!block.labels().stream().allMatch(label -> label.matches("[\\p{L}_][\\p{L}\\p{N}_-]*"))) {
                diagnostics.error(
                        block.at(), "a name begins with a letter or _, and has only letters, digits, _ and -");
            } else {
                valid.add(block);
            }
        }
        return valid;
    }

    List<CustomCondition> conditions(String type) {
        List<CustomCondition> conditions = new ArrayList<>();
        for (Block block : blocks(type, 0)) {
            BlockReader inner = new BlockReader(block.body(), diagnostics);
            inner.optional("condition")
                    .filter(condition -> Reference.in(condition).isEmpty())
                    .ifPresent(constant -> diagnostics.error(
                            constant.at(), "this condition is constant; refer to the value that it should check"));
            conditions.add(new CustomCondition(inner.required("condition"), inner.required("error_message")));
            inner.refuseRest();
        }
        return conditions;
    }

    /// Reports an error for each block of these types, which Terraform supports and Althing does
    /// not.
    void refuseBlocks(String... types) {
        for (String type : types) {
            refuseBlock(type, "use OpenTofu for this stack");
        }
    }

    /// Reports an error for each block of an unsupported type.
    ///
    /// @param advice a safe next step for the user. It should not be to delete the block, because
    ///     that usually changes what is applied
    void refuseBlock(String type, String advice) {
        takenBlocks.add(type);
        body.blocks(type)
                .forEach(block -> diagnostics.error(block.at(), type + " blocks are not supported; " + advice));
    }

    Body rest() {
        return new Body(
                body.attributes().stream()
                        .filter(each -> !takenAttributes.contains(each.name()))
                        .toList(),
                body.blocks().stream()
                        .filter(each -> !takenBlocks.contains(each.type()))
                        .toList(),
                body.at());
    }

    void refuseRest() {
        Body rest = rest();
        rest.attributes()
                .forEach(each ->
                        diagnostics.error(each.at(), "the argument \"" + each.name() + "\" is not supported here"));
        rest.blocks()
                .forEach(each -> diagnostics.error(each.at(), "a block \"" + each.type() + "\" is not supported here"));
    }
}
