package io.althing.format.hcl.function;

import io.althing.format.hcl.value.Coercion;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The registry of built-in HCL functions, by name.
public final class Builtins {
    private static final Map<String, Builtin> ALL = new TreeMap<>();

    static {
        StringFunctions.addTo(ALL);
        PatternFunctions.addTo(ALL);
        SequenceFunctions.addTo(ALL);
        MappingFunctions.addTo(ALL);
        NumberFunctions.addTo(ALL);
        EncodingFunctions.addTo(ALL);
        FileFunctions.addTo(ALL);
        CidrFunctions.addTo(ALL);
        TimeFunctions.addTo(ALL);
        Map.ofEntries(
                        Map.entry("tostring", Type.STRING),
                        Map.entry("tonumber", Type.NUMBER),
                        Map.entry("tobool", Type.BOOL),
                        Map.entry("tolist", new Type.ListOf(Type.DYNAMIC)),
                        Map.entry("toset", new Type.SetOf(Type.DYNAMIC)),
                        Map.entry("tomap", new Type.MapOf(Type.DYNAMIC)))
                .forEach((name, type) -> ALL.put(
                        name,
                        Builtin.any(
                                        ".",
                                        given -> Coercion.convert(given.get(0), type)
                                                .unrefined())
                                .raw()));
        ALL.put(
                "sensitive",
                Builtin.any(".", given -> given.get(0).asSensitive()).raw());
        ALL.put(
                "nonsensitive",
                Builtin.any(".", given -> given.get(0).withoutOwnMark()).raw());
        ALL.put(
                "issensitive",
                Builtin.any(
                                ".",
                                given -> given.get(0).isKnown() || given.get(0).isSensitive()
                                        ? Value.of(given.get(0).isSensitive())
                                        : Value.unknown(Type.BOOL))
                        .raw());
    }

    private Builtins() {}

    /// Returns the function with this name.
    public static Optional<Builtin> find(String name) {
        return Optional.ofNullable(ALL.get(name));
    }

    /// Returns the names of all registered functions, sorted.
    public static List<String> names() {
        return List.copyOf(ALL.keySet());
    }
}
