package io.althing.stacks.engine;

import io.althing.format.hcl.syntax.Expr;
import io.althing.format.hcl.value.Coercion;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import io.althing.stacks.StackException;
import io.althing.stacks.config.Import;
import io.althing.stacks.config.Repetition;
import io.althing.stacks.config.ResourceConfig;
import io.althing.stacks.scope.ModuleScope;
import io.althing.stacks.state.ResourceAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Evaluates `import` blocks.
final class ImportIds {
    private ImportIds() {}

    /// Returns the id of each instance of a resource that an `import` block names.
    ///
    /// @param instances the instances that the configuration declares for the resource
    static Map<ResourceAddress, String> of(ResourceConfig resource, Set<ResourceAddress> instances, ModuleScope root) {
        Map<ResourceAddress, String> ids = new HashMap<>();
        for (Import block : root.module().imports()) {
            try {
                for (Map<String, Value> symbols :
                        block.block().equals(resource.block()) ? rounds(block, root) : List.<Map<String, Value>>of()) {
                    ResourceAddress target = block.target(key -> root.evaluate(key, symbols));
                    if (!instances.contains(target)) {
                        throw new ValueException("the configuration has no instance " + target);
                    }
                    if (ids.put(target, id(root.evaluate(block.id(), symbols))) != null) {
                        throw new ValueException(target + " is imported twice");
                    }
                }
            } catch (ValueException e) {
                throw new StackException(block.at() + ": the import block is invalid: " + e.getMessage());
            }
        }
        return ids;
    }

    /// Returns the symbols for each element of `for_each`. Unlike in a resource, it may be a list.
    private static List<Map<String, Value>> rounds(Import block, ModuleScope root) {
        if (!(block.repetition() instanceof Repetition.ForEach(Expr collection))) {
            return List.of(Map.of());
        }
        Value all = root.evaluate(collection, Map.of());
        List<Map<String, Value>> rounds = new ArrayList<>();
        if (all.isSensitive()) {
            throw new ValueException("for_each cannot be sensitive");
        } else if (all.type().isMapping()) {
            all.entries().forEach((key, value) -> rounds.add(each(Value.of(key), value)));
        } else {
            boolean isSet = all.type() instanceof Type.SetOf;
            all.elements().forEach(value -> rounds.add(each(isSet ? value : Value.of(rounds.size()), value)));
        }
        return rounds;
    }

    private static Map<String, Value> each(Value key, Value value) {
        return Map.of("each", Value.object(Map.of("key", key, "value", value)));
    }

    private static String id(Value given) {
        Value id = Coercion.convert(given, Type.STRING);
        if (!id.isPresent() || id.isSensitive() || id.asString().isEmpty()) {
            throw new ValueException("the id must be known during the plan, and cannot be empty or sensitive");
        }
        return id.asString();
    }
}
