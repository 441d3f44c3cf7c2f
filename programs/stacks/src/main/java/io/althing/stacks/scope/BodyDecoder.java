package io.althing.stacks.scope;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.Location;
import io.althing.format.hcl.syntax.Attribute;
import io.althing.format.hcl.syntax.Block;
import io.althing.format.hcl.syntax.Body;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import io.althing.stacks.config.ConfigGraph;
import io.althing.stacks.config.JsonBlocks;
import io.althing.stacks.provider.BlockSchema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Evaluates a body, with its nested and `dynamic` blocks, to an object of a provider's schema.
record BodyDecoder(ModuleScope scope, Diagnostics errors) {
    /// The nested blocks of one type.
    private static final class Found {
        final List<Value> objects = new ArrayList<>();
        final List<String> labels = new ArrayList<>();
        boolean isUnknown;
        boolean isSensitive;
    }

    Value decode(Body written, BlockSchema schema, Map<String, Value> symbols) {
        Body body = JsonBlocks.withBlocks(written, schema, errors);
        Map<String, Value> parts = new HashMap<>();
        for (Attribute attribute : body.attributes()) {
            BlockSchema.Field field = schema.attributes().get(attribute.name());
            if (field == null) {
                errors.error(attribute.at(), "there is no argument \"" + attribute.name() + "\" here");
            } else if (!field.is(BlockSchema.Flag.REQUIRED) && !field.is(BlockSchema.Flag.OPTIONAL)) {
                errors.error(attribute.at(), "the provider computes \"" + attribute.name() + "\"; it cannot be set");
            } else {
                parts.put(
                        attribute.name(), scope.evaluate(attribute.expression(), field.constraint(), symbols, errors));
            }
        }
        Map<String, Found> found = new HashMap<>();
        body.blocks().forEach(block -> nested(block, schema, symbols, found));
        schema.attributes().forEach((name, field) -> {
            Found blocks = found.get(name);
            // A dynamic block without elements leaves the attribute null. Providers treat that differently from an
            // empty collection.
            if (blocks != null && (blocks.isUnknown || !blocks.objects.isEmpty())) {
                Value value = assemble(name, field.asBlocks().orElseThrow(), blocks, body.at());
                if (parts.put(name, value.sensitiveIf(blocks.isSensitive)) != null) {
                    errors.error(
                            body.at(), "\"" + name + "\" is written both as an argument and as a block; use one form");
                }
            }
            if (parts.computeIfAbsent(name, _ -> Value.nullOf(field.type())).isNull()
                    && field.is(BlockSchema.Flag.REQUIRED)) {
                errors.error(body.at(), "the argument \"" + name + "\" is required");
                parts.put(name, Value.unknown(field.type()));
            }
        });
        schema.blocks().forEach((name, nested) -> {
            Found blocks = found.getOrDefault(name, new Found());
            parts.put(name, assemble(name, nested, blocks, body.at()).sensitiveIf(blocks.isSensitive));
        });
        return Value.object(parts);
    }

    private void nested(Block block, BlockSchema schema, Map<String, Value> symbols, Map<String, Found> all) {
        boolean isDynamic = block.type().equals("dynamic") && block.labels().size() == 1;
        String name = isDynamic ? block.labels().getFirst() : block.type();
        BlockSchema.Nested nested = Optional.ofNullable(schema.attributes().get(name))
                .flatMap(BlockSchema.Field::asBlocks)
                .orElse(schema.blocks().get(name));
        if (nested == null) {
            errors.error(
                    block.at(),
                    schema.attributes().containsKey(name)
                            ? "\"" + name + "\" is an argument, not a block; write " + name + " = ..."
                            : "there is no block \"" + name + "\" here");
            return;
        }
        Found found = all.computeIfAbsent(name, _ -> new Found());
        if (isDynamic) {
            dynamic(block, nested, symbols, found);
        } else {
            add(block.body(), block.labels(), nested, symbols, found);
        }
    }

    private void add(
            Body body, List<String> labels, BlockSchema.Nested nested, Map<String, Value> symbols, Found found) {
        int wanted = nested.nesting() == BlockSchema.Nesting.MAP ? 1 : 0;
        if (labels.size() != wanted || labels.stream().anyMatch(found.labels::contains)) {
            errors.error(
                    body.at(), wanted == 0 ? "this block has no labels" : "this block needs one label that is unique");
            return;
        }
        found.labels.addAll(labels);
        found.objects.add(decode(body, nested.block(), symbols));
    }

    private void dynamic(Block block, BlockSchema.Nested nested, Map<String, Value> symbols, Found found) {
        Body body = block.body();
        Optional<Attribute> forEach = body.attribute("for_each");
        if (forEach.isEmpty()
                || body.blocks().size() != 1
                || body.blocks("content").isEmpty()
                || !body.attributes().stream().allMatch(each -> each.name().matches("for_each|iterator|labels"))) {
            errors.error(
                    block.at(), "a dynamic block has for_each, one content block, and optionally iterator and labels");
            return;
        }
        Body content = body.blocks().getFirst().body();
        Value source = scope.evaluate(forEach.get().expression(), Type.DYNAMIC, symbols, errors);
        BiFunction<Value, Value, Map<String, Value>> inner = (key, value) -> {
            Map<String, Value> more = new HashMap<>(symbols);
            more.put(
                    ConfigGraph.iteratorOf(block),
                    Value.object(Map.of("key", key, "value", value)).sensitiveIf(source.isSensitive()));
            return more;
        };
        found.isSensitive |= source.isSensitive();
        if (!source.isKnown() || (source.type() instanceof Type.SetOf && !source.isWhollyKnown())) {
            found.isUnknown = true;
            decode(content, nested.block(), inner.apply(Value.UNKNOWN, Value.UNKNOWN));
            return;
        }
        try {
            List<Map<String, Value>> rounds = new ArrayList<>();
            if (source.type().isMapping()) {
                source.entries().forEach((key, value) -> rounds.add(inner.apply(Value.of(key), value)));
            } else {
                source.elements()
                        .forEach(value -> rounds.add(inner.apply(
                                source.type() instanceof Type.SetOf ? value : Value.of(rounds.size()), value)));
            }
            for (Map<String, Value> round : rounds) {
                Value labels = body.attribute("labels")
                        .map(each -> scope.evaluate(each.expression(), new Type.ListOf(Type.STRING), round, errors))
                        .orElse(Value.strings(List.of()));
                if (labels.isWhollyKnown()) {
                    add(content, labels.elements().stream().map(Value::asString).toList(), nested, round, found);
                }
                found.isUnknown |= !labels.isWhollyKnown();
            }
        } catch (ValueException e) {
            errors.error(forEach.get().at(), "the dynamic block is invalid: " + e.getMessage());
        }
    }

    private Value assemble(String name, BlockSchema.Nested nested, Found found, Location at) {
        if (found.isUnknown) {
            return Value.unknown(nested.type());
        }
        boolean isSingle =
                nested.nesting() == BlockSchema.Nesting.SINGLE || nested.nesting() == BlockSchema.Nesting.GROUP;
        long most = isSingle ? 1 : nested.maxItems();
        List<Value> objects = found.objects;
        if (objects.size() < nested.minItems() || (most > 0 && objects.size() > most)) {
            errors.error(
                    at,
                    "the number of \"" + name + "\" blocks must be "
                            + (objects.size() < nested.minItems()
                                    ? "at least " + nested.minItems()
                                    : "at most " + most));
            return Value.unknown(nested.type());
        }
        Type element = nested.block().type();
        return switch (nested.nesting()) {
            case SINGLE -> objects.isEmpty() ? Value.nullOf(element) : objects.getFirst();
            case GROUP ->
                objects.isEmpty()
                        ? decode(new Body(List.of(), List.of(), at), nested.block(), Map.of())
                        : objects.getFirst();
            case LIST -> element.containsDynamic() ? Value.tuple(objects) : Value.list(element, objects);
            case SET -> Value.set(element, objects);
            case MAP -> {
                Map<String, Value> entries = IntStream.range(0, objects.size())
                        .boxed()
                        .collect(Collectors.toMap(found.labels::get, objects::get));
                yield element.containsDynamic() ? Value.object(entries) : Value.map(element, entries);
            }
        };
    }
}
