package io.althing.format.hcl.function;

import io.althing.format.hcl.value.Coercion;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// HCL's functions for maps and objects, such as `lookup` and `merge`.
final class MappingFunctions {
    private MappingFunctions() {}

    static void addTo(Map<String, Builtin> table) {
        table.put(
                "keys",
                Builtin.any(".", given -> {
                            Value keys = Value.strings(given.get(0).entries().keySet());
                            return given.get(0).type() instanceof Type.MapOf ? keys : Value.tuple(keys.elements());
                        })
                        .partial());
        table.put(
                "values",
                Builtin.any(".", given -> {
                            List<Value> values =
                                    List.copyOf(given.get(0).entries().values());
                            return given.get(0).type() instanceof Type.MapOf map
                                    ? Value.list(map.element(), values)
                                    : Value.tuple(values);
                        })
                        .partial());
        table.put("lookup", Builtin.any(".s.?", MappingFunctions::lookup).raw());
        table.put("merge", Builtin.any(".*", MappingFunctions::merge).partial().nulls());
        table.put("zipmap", Builtin.any("l.", MappingFunctions::zip).partial());
        table.put("transpose", Builtin.any(".", given -> {
            Type strings = new Type.ListOf(Type.STRING);
            Map<String, List<String>> owners = new HashMap<>();
            Coercion.convert(given.get(0), new Type.MapOf(strings))
                    .entries()
                    .forEach((key, list) -> list.elements()
                            .forEach(element -> owners.computeIfAbsent(element.asString(), _ -> new ArrayList<>())
                                    .add(key)));
            Map<String, Value> entries = new HashMap<>();
            owners.forEach((key, list) -> entries.put(key, Value.strings(list)));
            return Value.map(strings, entries);
        }));
    }

    private static Value lookup(CallArguments given) {
        Value map = given.get(0);
        boolean sensitive = map.isSensitive() || given.get(1).isSensitive();
        if (!map.isKnown() || !given.get(1).isKnown()) {
            return Value.UNKNOWN.sensitiveIf(sensitive);
        }
        Optional<Value> fallback = given.from(2).stream()
                .findFirst()
                .map(value -> map.type() instanceof Type.MapOf type ? Coercion.convert(value, type.element()) : value);
        return Optional.ofNullable(map.entries().get(given.text(1)))
                .or(() -> fallback)
                .orElseThrow(() -> new ValueException("the map has no key " + given.get(1)))
                .sensitiveIf(sensitive);
    }

    private static Value merge(CallArguments given) {
        Map<String, Value> entries = new HashMap<>();
        given.all().stream().filter(map -> !map.isNull()).forEach(map -> entries.putAll(map.entries()));
        boolean oneType = given.all().stream().map(Value::type).distinct().count() == 1;
        return oneType ? given.get(0).withEntries(entries) : Value.object(entries);
    }

    private static Value zip(CallArguments given) {
        if (!given.get(0).isWhollyKnown()) {
            return Value.UNKNOWN.sensitiveIf(given.all().stream().anyMatch(Value::containsSensitive));
        }
        CallArguments.require(!(given.get(1).type() instanceof Type.SetOf), "the values must be a list or tuple");
        CallArguments.require(
                given.elements(0).size() == given.elements(1).size(), "there must be as many keys as values");
        Map<String, Value> entries = new HashMap<>();
        Iterator<Value> values = given.elements(1).iterator();
        given.elements(0).forEach(key -> entries.put(key.asString(), values.next()));
        return (given.get(1).type() instanceof Type.ListOf list
                        ? Value.map(list.element(), entries)
                        : Value.object(entries))
                .sensitiveIf(given.get(0).containsSensitive());
    }
}
