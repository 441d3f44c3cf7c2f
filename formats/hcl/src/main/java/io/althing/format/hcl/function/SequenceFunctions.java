package io.althing.format.hcl.function;

import io.althing.format.hcl.value.Coercion;
import io.althing.format.hcl.value.Decimals;
import io.althing.format.hcl.value.Equality;
import io.althing.format.hcl.value.Refinement;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// HCL's functions for lists, sets and tuples, such as `concat` and `flatten`.
final class SequenceFunctions {
    private static final int MAX_RANGE = 1024;
    private static final int MAX_PRODUCT = 1_000_000;
    private static final Type STRINGS = new Type.ListOf(Type.STRING);

    private SequenceFunctions() {}

    static void addTo(Map<String, Builtin> table) {
        table.put(
                "length",
                Builtin.any(
                                ".",
                                given -> length(given.get(0))
                                        .sensitiveIf(given.get(0).isSensitive()))
                        .raw());
        table.put(
                "element",
                Builtin.any(".n", given -> {
                            List<Value> elements = ordered(given.get(0));
                            CallArguments.require(!elements.isEmpty(), "the list is empty");
                            return elements.get(Math.floorMod(given.get(1).asLong(), elements.size()));
                        })
                        .partial());
        table.put("index", Builtin.of("..", Type.NUMBER, given -> {
            int index = ordered(given.get(0)).indexOf(given.get(1));
            CallArguments.require(index >= 0, "the list does not contain the value");
            return Value.of(index);
        }));
        table.put(
                "contains",
                Builtin.of("..", Type.BOOL, SequenceFunctions::contains)
                        .whileUnknown(SequenceFunctions::contains)
                        .nulls());
        table.put("concat", Builtin.any("..*", SequenceFunctions::concat).partial());
        table.put("flatten", Builtin.any(".", given -> flatten(given.get(0))).partial());
        table.put(
                "slice",
                Builtin.any(".nn", given -> {
                            List<Value> elements = ordered(given.get(0));
                            CallArguments.require(
                                    0 <= given.integer(1)
                                            && given.integer(1) <= given.integer(2)
                                            && given.integer(2) <= elements.size(),
                                    "the indexes must be in order, and between 0 and the length");
                            return given.get(0).withElements(elements.subList(given.integer(1), given.integer(2)));
                        })
                        .partial());
        addRearranging(table);
    }

    private static void addRearranging(Map<String, Builtin> table) {
        table.put(
                "reverse",
                Builtin.any(
                                ".",
                                given -> given.get(0).type() instanceof Type.SetOf set
                                        ? Value.list(
                                                set.element(), given.elements(0).reversed())
                                        : given.get(0)
                                                .withElements(given.elements(0).reversed()))
                        .partial());
        table.put(
                "distinct",
                Builtin.any(
                        "L",
                        given -> given.get(0)
                                .withElements(
                                        given.elements(0).stream().distinct().toList())));
        table.put(
                "compact",
                Builtin.of(
                        "l",
                        STRINGS,
                        given -> given.get(0)
                                .withElements(given.elements(0).stream()
                                        .filter(SequenceFunctions::isNotEmpty)
                                        .toList())));
        table.put(
                "sort",
                Builtin.of(
                        "l",
                        STRINGS,
                        given -> Value.strings(given.elements(0).stream()
                                .map(Value::asString)
                                .sorted(Value.TEXT_ORDER)
                                .toList())));
        table.put("chunklist", Builtin.any("Ln", SequenceFunctions::chunks).partial());
        table.put("range", Builtin.of("nn*", new Type.ListOf(Type.NUMBER), SequenceFunctions::range));
        table.put("one", Builtin.any(".", SequenceFunctions::one).partial());
        table.put("alltrue", Builtin.test(".", given -> bools(given).allMatch(Value.TRUE::equals)));
        table.put(
                "anytrue",
                Builtin.test(".", given -> bools(given).anyMatch(Value.TRUE::equals))
                        .whileUnknown(given ->
                                given.get(0).parts().contains(Value.TRUE) ? Value.TRUE : Value.unknown(Type.BOOL)));
        addCombining(table);
    }

    private static void addCombining(Map<String, Builtin> table) {
        table.put("coalesce", Builtin.any("..*", SequenceFunctions::coalesce).raw());
        table.put(
                "coalescelist",
                Builtin.any(
                                "..*",
                                given -> given.all().stream()
                                        .filter(list ->
                                                !list.isNull() && !ordered(list).isEmpty())
                                        .toList()
                                        .stream()
                                        .findFirst()
                                        .orElseThrow(() -> new ValueException("all arguments are empty")))
                        .partial()
                        .nulls());
        table.put("matchkeys", Builtin.any("LLL", SequenceFunctions::matchKeys));
        table.put("setunion", Builtin.any("SS*", given -> combine(given, Set::addAll)));
        table.put("setintersection", Builtin.any("SS*", given -> combine(given, Set::retainAll)));
        table.put("setsubtract", Builtin.any("SS", given -> combine(given, Set::removeAll)));
        table.put("setproduct", Builtin.any("...*", SequenceFunctions::product).partial());
    }

    private static Value length(Value value) {
        Type type = value.type();
        if (!value.isNull() && (type instanceof Type.TupleOf || type instanceof Type.ObjectOf)) {
            return Value.of(type.parts().size());
        } else if (!value.isKnown() || uncertainSet(value)) {
            Refinement size = type instanceof Type.CollectionOf ? Refinement.of(value) : Refinement.NONE;
            return Value.unknown(Type.NUMBER, size.notNull());
        }
        return Value.of(
                type.equals(Type.STRING)
                        ? StringFunctions.characters(value.asString()).size()
                        : type.isMapping()
                                ? value.entries().size()
                                : value.elements().size());
    }

    private static Value contains(CallArguments given) {
        if (!given.get(0).isKnown()) {
            return Value.unknown(Type.BOOL);
        }
        List<Value> matches = given.elements(0).stream()
                .map(element -> Equality.of(element, given.get(1)))
                .toList();
        return matches.contains(Value.TRUE) || matches.stream().allMatch(Value::isKnown)
                ? Value.of(matches.contains(Value.TRUE))
                : Value.unknown(Type.BOOL);
    }

    /// Returns whether `value` is a set whose size is not known yet, because its unknown elements
    /// may turn out to equal other elements.
    private static boolean uncertainSet(Value value) {
        return value.type() instanceof Type.SetOf && value.parts().size() > 1 && !value.isWhollyKnown();
    }

    private static List<Value> ordered(Value list) {
        CallArguments.require(!(list.type() instanceof Type.SetOf), "a set has no order; convert it with tolist()");
        return list.elements();
    }

    private static boolean isNotEmpty(Value value) {
        return !value.isNull() && !value.withoutOwnMark().equals(Value.of(""));
    }

    private static Stream<Value> bools(CallArguments given) {
        return Coercion.convert(given.get(0), new Type.ListOf(Type.BOOL)).elements().stream();
    }

    private static List<Value> toCommonType(List<Value> values) {
        Type common = Coercion.unify(values.stream().map(Value::type).toList())
                .orElseThrow(() -> new ValueException("all arguments must have one type"));
        return values.stream().map(value -> Coercion.convert(value, common)).toList();
    }

    private static Value concat(CallArguments given) {
        List<Type> types = given.all().stream().map(Value::type).toList();
        boolean lists = types.stream().allMatch(Type.ListOf.class::isInstance)
                && Coercion.unify(types).isPresent();
        List<Value> parts = lists ? toCommonType(given.all()) : given.all();
        List<Value> elements =
                parts.stream().flatMap(part -> ordered(part).stream()).toList();
        return lists ? parts.getFirst().withElements(elements) : Value.tuple(elements);
    }

    private static Value flatten(Value list) {
        List<Value> flat = new ArrayList<>();
        boolean sensitive = list.isSensitive();
        for (Value element : list.elements()) {
            if (element.isNull()
                    || !(element.type().isSequence() || element.type().isDynamic())) {
                flat.add(element);
                continue;
            }
            Value inner = element.isKnown() ? flatten(element) : element;
            if (!inner.isKnown()) {
                return Value.UNKNOWN.sensitiveIf(list.containsSensitive());
            }
            sensitive |= inner.isSensitive();
            flat.addAll(inner.elements());
        }
        return (uncertainSet(list) ? Value.UNKNOWN : Value.tuple(flat)).sensitiveIf(sensitive);
    }

    private static Value chunks(CallArguments given) {
        List<Value> elements = given.elements(0);
        CallArguments.require(given.extent(1) >= 0, "the size cannot be negative");
        int size = given.extent(1) == 0 ? elements.size() : Math.min(given.extent(1), elements.size());
        List<Value> chunks = new ArrayList<>();
        for (int i = 0; i < elements.size(); i += size) {
            chunks.add(given.get(0).withElements(elements.subList(i, Math.min(i + size, elements.size()))));
        }
        return Value.list(given.get(0).type(), chunks);
    }

    private static Value range(CallArguments given) {
        int count = given.all().size();
        CallArguments.require(count <= 3, "it takes 1 to 3 arguments");
        BigDecimal start = count == 1 ? BigDecimal.ZERO : given.number(0);
        BigDecimal end = given.number(count == 1 ? 0 : 1);
        BigDecimal step = count == 3 ? given.number(2) : BigDecimal.valueOf(end.compareTo(start) < 0 ? -1 : 1);
        CallArguments.require(
                step.signum() != 0 && end.compareTo(start) != -step.signum(), "the step must lead to the end");
        List<Value> numbers = new ArrayList<>();
        for (BigDecimal number = start; end.compareTo(number) == step.signum(); number = Decimals.add(number, step)) {
            CallArguments.require(numbers.size() < MAX_RANGE, "a range has at most " + MAX_RANGE + " numbers");
            numbers.add(Value.of(number));
        }
        return Value.list(Type.NUMBER, numbers);
    }

    private static Value one(CallArguments given) {
        if (uncertainSet(given.get(0))) {
            return Value.UNKNOWN;
        }
        CallArguments.require(given.elements(0).size() <= 1, "the collection has more than one element");
        return !given.elements(0).isEmpty()
                ? given.elements(0).getFirst()
                : given.get(0).type() instanceof Type.CollectionOf collection
                        ? Value.nullOf(collection.element())
                        : Value.NULL;
    }

    private static Value coalesce(CallArguments given) {
        return toCommonType(given.all()).stream()
                .filter(SequenceFunctions::isNotEmpty)
                .findFirst()
                .orElseThrow(() -> new ValueException("all arguments are null or empty"))
                // An unknown argument may turn out to be empty, and then the result is another argument.
                .unrefined()
                .sensitiveIf(given.all().stream().anyMatch(Value::containsSensitive));
    }

    private static Value matchKeys(CallArguments given) {
        List<Value> lists = toCommonType(given.from(1));
        List<Value> keys = lists.getFirst().elements();
        CallArguments.require(keys.size() == given.elements(0).size(), "there must be as many keys as values");
        return given.get(0)
                .withElements(IntStream.range(0, keys.size())
                        .filter(i -> lists.getLast().elements().contains(keys.get(i)))
                        .mapToObj(given.elements(0)::get)
                        .toList());
    }

    private static Value combine(CallArguments given, BiConsumer<Set<Value>, Set<Value>> operation) {
        List<Value> sets = toCommonType(given.all());
        Set<Value> result = new HashSet<>(sets.getFirst().elements());
        sets.stream().skip(1).forEach(set -> operation.accept(result, new HashSet<>(set.elements())));
        return sets.getFirst().withElements(List.copyOf(result));
    }

    private static Value product(CallArguments given) {
        List<List<Value>> rows = List.of(List.of());
        List<Type> types = new ArrayList<>();
        for (Value argument : given.all()) {
            Value factor = Coercion.convert(argument, new Type.ListOf(Type.DYNAMIC));
            if (!factor.isKnown()) {
                return Value.UNKNOWN.sensitiveIf(given.all().stream().anyMatch(Value::containsSensitive));
            }
            CallArguments.require(
                    (long) rows.size() * factor.elements().size() <= MAX_PRODUCT,
                    "products above a million are not supported");
            types.add(factor.type().parts().getFirst());
            rows = rows.stream()
                    .flatMap(row -> factor.elements().stream()
                            .map(last ->
                                    Stream.concat(row.stream(), Stream.of(last)).toList()))
                    .toList();
        }
        List<Value> tuples = rows.stream().map(Value::tuple).toList();
        boolean set = given.all().stream().anyMatch(argument -> argument.type() instanceof Type.SetOf);
        return set ? Value.set(new Type.TupleOf(types), tuples) : Value.list(new Type.TupleOf(types), tuples);
    }
}
