package io.althing.stacks.resource;

import io.althing.format.hcl.syntax.Reference;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.stacks.config.ResourceConfig;
import io.althing.stacks.provider.BlockSchema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Merges a configuration with the prior value of its object, following Terraform's rules. Only
/// [#ignoring] accepts values with sensitive marks.
final class Proposals {
    private Proposals() {}

    /// Returns the configuration, with the prior values of the computed attributes that it omits.
    static Value proposed(BlockSchema schema, Value prior, Value config) {
        if (!config.isPresent() || !prior.isPresent()) {
            return config;
        }
        Map<String, Value> parts = new HashMap<>(config.entries());
        schema.attributes().forEach((name, field) -> {
            BlockSchema.Nested nested = field.nested();
            if (field.is(BlockSchema.Flag.COMPUTED) && config.get(name).isNull()) {
                parts.put(name, prior.get(name));
            } else if (nested != null) {
                parts.put(name, proposed(nested, prior.get(name), config.get(name)));
            }
        });
        schema.blocks().forEach((name, nested) -> parts.put(name, proposed(nested, prior.get(name), config.get(name))));
        return Value.object(parts);
    }

    private static Value proposed(BlockSchema.Nested nested, Value prior, Value config) {
        if (!config.isPresent() || !prior.isPresent()) {
            return config;
        }
        BlockSchema schema = nested.block();
        List<Value> unused = new ArrayList<>(prior.parts());
        return switch (nested.nesting()) {
            case SINGLE, GROUP -> proposed(schema, prior, config);
            case LIST ->
                config.mapParts(each -> unused.isEmpty() ? each : proposed(schema, unused.removeFirst(), each));
            case MAP -> {
                Map<String, Value> entries = new HashMap<>(config.entries());
                entries.replaceAll((key, each) -> proposed(schema, prior.get(key), each));
                yield config.withEntries(entries);
            }
            // Set elements have no keys, so match a prior element that differs from the configured one only in
            // computed attributes.
            case SET ->
                config.mapParts(each -> {
                    Optional<Value> same = unused.stream()
                            .filter(old -> proposed(schema, old, each).equals(old))
                            .findFirst();
                    same.ifPresent(unused::remove);
                    return same.orElse(each);
                });
        };
    }

    /// Returns the configuration with the prior values of the attributes that `ignore_changes`
    /// lists. These attributes also keep their prior marks.
    static Value ignoring(ResourceConfig.Lifecycle lifecycle, BlockSchema schema, Value prior, Value config) {
        if (lifecycle.ignoresAll()) {
            return computed(
                    schema,
                    prior,
                    (field, value) -> field.is(BlockSchema.Flag.OPTIONAL) ? value : Value.nullOf(value.type()));
        }
        Value result = config;
        for (ResourceConfig.Ignored each : lifecycle.ignored()) {
            Reference ignored = each.path();
            BlockSchema.Field field = schema.attributes().get(ignored.root());
            if (field != null && !field.is(BlockSchema.Flag.OPTIONAL) && !field.is(BlockSchema.Flag.REQUIRED)) {
                continue;
            }
            List<Value> path = Stream.concat(Stream.of(Value.of(ignored.root())), ignored.steps().stream())
                    .toList();
            List<Value> parent = path.subList(0, path.size() - 1);
            boolean isInMap = ValuePaths.get(config, parent).type() instanceof Type.MapOf;
            if (!isInMap && each.endsWithIndex() && path.getLast().type().equals(Type.STRING)) {
                // OpenTofu ignores single keys only in a map. Of any other value, it ignores the whole.
                path = parent;
            }
            List<Value> needed = isInMap ? parent : path;
            if (!ValuePaths.exists(prior, needed) || !ValuePaths.exists(config, needed)) {
                continue;
            }
            Value old = ValuePaths.get(prior, path);
            if (!old.isNull()) {
                // Create an empty map if the configuration has none, so that the ignored key can be kept.
                result = ValuePaths.change(
                        result,
                        parent,
                        around -> around.isNull() && around.type() instanceof Type.MapOf map
                                ? Value.map(map.element(), Map.of())
                                : around);
            }
            result = ValuePaths.change(result, path, _ -> old);
        }
        return result;
    }

    /// Applies `change` to every computed attribute, including nested ones.
    static Value computed(BlockSchema schema, Value object, BiFunction<BlockSchema.Field, Value, Value> change) {
        if (!object.isPresent()) {
            return object;
        }
        Map<String, Value> parts = new HashMap<>(object.entries());
        schema.attributes().forEach((name, field) -> {
            BlockSchema.Nested nested = field.nested();
            Value part = nested == null
                    ? object.get(name)
                    : eachObject(object.get(name), nested, each -> computed(nested.block(), each, change));
            parts.put(name, field.is(BlockSchema.Flag.COMPUTED) ? change.apply(field, part) : part);
        });
        schema.blocks()
                .forEach((name, nested) -> parts.put(
                        name, eachObject(object.get(name), nested, each -> computed(nested.block(), each, change))));
        return Value.object(parts);
    }

    static Value eachObject(Value holder, BlockSchema.Nested nested, UnaryOperator<Value> change) {
        return switch (nested.nesting()) {
            case SINGLE, GROUP -> change.apply(holder);
            case LIST, SET, MAP -> holder.mapParts(change);
        };
    }
}
