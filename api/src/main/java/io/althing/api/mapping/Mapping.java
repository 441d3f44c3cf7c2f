package io.althing.api.mapping;

import com.google.protobuf.Message;
import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Converts a message of the API to a public record, or a record to a message, by copying the
/// fields that have the same name. It also converts between enums by the names of their constants.
///
/// - Names are compared without the prefix `is` and without a unit. So `since_millis` becomes
///   `Instant since`, and `ttl_seconds` becomes `Duration ttl`.
/// - Nested records, messages and collections are converted by the same rules.
/// - An `Optional` is empty if its field is not set, if its instant is 0, or if its duration is
///   negative.
///
/// Every field of the target needs a source of a fitting type, or else [#check] fails. Keep each
/// mapping in a static field, where `MappingTest` finds and checks it. Add all rules before the
/// first use; from then on the mapping is thread-safe.
///
/// A mapping uses reflection. It is meant for administrative calls, not for the paths of keys,
/// locks, messages and transactions.
public final class Mapping<S, T> implements Function<S, T> {
    /// The constants with which the API says that it has no known value.
    private static final Set<String> UNKNOWN = Set.of("UNRECOGNIZED", "UNKNOWN");

    private final Class<S> source;
    private final Class<T> target;
    private final Map<String, String> paths = new HashMap<>();
    private final Map<String, Function<Object, @Nullable Object>> computed = new HashMap<>();
    private final Set<String> nullable = new HashSet<>();
    private final List<String> inlined = new ArrayList<>();
    private final List<Mapping<?, ?>> nested = new ArrayList<>();

    /// Created at the first use, so that a program pays only for the mappings that it needs.
    private volatile @Nullable UnaryOperator<Object> conversion;

    private Mapping(Class<S> source, Class<T> target) {
        this.source = source;
        this.target = target;
    }

    public static <S, T> Mapping<S, T> of(Class<S> source, Class<T> target) {
        return new Mapping<>(source, target);
    }

    /// Wraps a hand-written conversion, for [#using].
    public static <S, T> Mapping<S, T> of(Class<S> source, Class<T> target, Function<S, T> conversion) {
        var mapping = of(source, target);
        mapping.conversion = value -> conversion.apply(source.cast(value));
        return mapping;
    }

    /// Copies a field of the target from a path in the source, such as `note.millis`.
    public Mapping<S, T> copy(String field, String path) {
        paths.put(field, path);
        return this;
    }

    /// Also looks for fields inside these fields of the source, in this order.
    public Mapping<S, T> inline(String... fields) {
        inlined.addAll(List.of(fields));
        return this;
    }

    /// Computes a field of the target. The function must return exactly the type of that field.
    public Mapping<S, T> compute(String field, Function<S, ?> value) {
        computed.put(field, from -> value.apply(source.cast(from)));
        return this;
    }

    /// Leaves these fields of a message unset.
    public Mapping<S, T> omit(String... fields) {
        List.of(fields).forEach(field -> computed.put(field, from -> null));
        return this;
    }

    /// Makes these components null where an `Optional` would be empty. Boxed numbers and booleans
    /// behave so by themselves.
    public Mapping<S, T> nullable(String... components) {
        nullable.addAll(List.of(components));
        return this;
    }

    /// Converts nested values with these mappings, where their types match.
    public Mapping<S, T> using(Mapping<?, ?>... mappings) {
        nested.addAll(List.of(mappings));
        return this;
    }

    /// Converts a value.
    ///
    /// @throws IllegalArgumentException if the value has a constant of a newer version
    @Override
    public T apply(S value) {
        return target.cast(resolve().apply(value));
    }

    public List<T> applyAll(List<S> values) {
        return values.stream().map(this).toList();
    }

    /// Throws an [IllegalStateException] if the two types and the rules do not fit together.
    public void check() {
        resolve();
    }

    private UnaryOperator<Object> resolve() {
        UnaryOperator<Object> known = conversion;
        if (known == null) {
            try {
                known = source.isEnum() ? constants() : fields();
            } catch (NoSuchMethodException e) {
                throw mismatch("there is no public " + e.getMessage());
            }
            conversion = known;
        }
        return known;
    }

    private UnaryOperator<Object> constants() {
        Map<String, Object> byName = new HashMap<>();
        Stream.of(target.getEnumConstants()).forEach(each -> byName.put(((Enum<?>) each).name(), each));
        for (S each : source.getEnumConstants()) {
            String name = ((Enum<?>) each).name();
            if (!byName.containsKey(name) && !UNKNOWN.contains(name)) {
                throw mismatch("the constant " + name + " has no counterpart");
            }
        }
        return value -> Optional.ofNullable(byName.get(((Enum<?>) value).name()))
                .orElseThrow(() -> new IllegalArgumentException("unknown value of " + source.getSimpleName()
                        + ": upgrade the receiver to the sender's version"));
    }

    private UnaryOperator<Object> fields() throws NoSuchMethodException {
        List<Property> sources = new ArrayList<>(Property.allOf(source, null));
        inlined.forEach(path -> sources.addAll(at(path).children()));
        List<Property> targets = Property.allOf(target, null);
        for (Set<String> named : List.of(paths.keySet(), computed.keySet(), nullable)) {
            named.forEach(name -> find(targets, Property::name, name));
        }
        List<Function<Object, @Nullable Object>> readers = new ArrayList<>();
        for (Property to : targets) {
            String path = paths.get(to.name());
            var given = computed.get(to.name());
            readers.add(
                    given != null
                            ? given
                            : reader(path == null ? find(sources, Property::stem, to.stem()) : at(path), to));
        }
        var creator = Property.creator(target, targets);
        return value ->
                creator.apply(readers.stream().map(each -> each.apply(value)).toArray());
    }

    private Property at(String path) {
        int dot = path.lastIndexOf('.');
        var candidates = dot < 0
                ? Property.allOf(source, null)
                : at(path.substring(0, dot)).children();
        return find(candidates, Property::name, path.substring(dot + 1));
    }

    private Property find(List<Property> candidates, Function<Property, String> key, String name) {
        return candidates.stream()
                .filter(each -> key.apply(each).equals(name))
                .findFirst()
                .orElseThrow(() -> mismatch("the field " + name + " has no counterpart"));
    }

    private Function<Object, @Nullable Object> reader(Property from, Property to) {
        boolean isOptional = classOf(to.type()) == Optional.class;
        boolean isBoxed = MethodType.methodType(to.getter().getReturnType()).hasWrappers();
        boolean mayBeMissing = isOptional || isBoxed || nullable.contains(to.name());
        UnaryOperator<Object> convert =
                converter(withoutOptional(from.type()), withoutOptional(to.type()), from.name(), to.name());
        return root -> {
            Object value = from.read(root, mayBeMissing);
            Optional<?> found = value instanceof Optional<?> optional ? optional : Optional.ofNullable(value);
            Optional<Object> result = found.map(convert).filter(each -> !(mayBeMissing && isMissingTime(each)));
            return isOptional ? result : result.orElse(null);
        };
    }

    private static boolean isMissingTime(Object value) {
        return value.equals(Instant.EPOCH) || (value instanceof Duration duration && duration.isNegative());
    }

    private UnaryOperator<Object> converter(Type fromType, Type toType, String fromName, String toName) {
        Class<?> from = classOf(fromType);
        Class<?> to = classOf(toType);
        for (Mapping<?, ?> each : nested) {
            if (each.source == from && each.target == to) {
                return each.resolve();
            }
        }
        if (Collection.class.isAssignableFrom(from) && (List.class.isAssignableFrom(to) || to == SortedSet.class)) {
            var element =
                    converter(arguments(fromType).get(0), arguments(toType).get(0), fromName, toName);
            return value -> {
                List<Object> all = ((Collection<?>) value).stream().map(element).toList();
                return to == SortedSet.class ? new TreeSet<>(all) : all;
            };
        } else if (Map.class.isAssignableFrom(from) && arguments(fromType).equals(arguments(toType))) {
            return value -> new TreeMap<>((Map<?, ?>) value);
        } else if (from == to && toType instanceof Class && unit(fromName) == unit(toName)) {
            return value -> value;
        } else if (from == Long.class && (to == Duration.class || to == Instant.class)) {
            ChronoUnit unit = unit(fromName);
            return value ->
                    to == Duration.class ? Duration.of((Long) value, unit) : Instant.EPOCH.plus((Long) value, unit);
        } else if (to == Long.class && (from == Duration.class || from == Instant.class)) {
            TimeUnit unit = TimeUnit.of(unit(toName));
            return value -> unit.convert(
                    value instanceof Instant time ? Duration.between(Instant.EPOCH, time) : (Duration) value);
        } else if (from.isEnum() && to == String.class) {
            return value -> ((Enum<?>) value).name();
        } else if ((from.isEnum() && to.isEnum()) || (hasFields(from) && hasFields(to))) {
            return of(from, to).using(nested.toArray(Mapping<?, ?>[]::new)).resolve();
        }
        throw mismatch(fromName + " has another type or unit than " + toName);
    }

    private static boolean hasFields(Class<?> type) {
        return type.isRecord() || Message.class.isAssignableFrom(type);
    }

    private static ChronoUnit unit(String name) {
        return name.endsWith("Seconds")
                ? ChronoUnit.SECONDS
                : name.endsWith("Micros") ? ChronoUnit.MICROS : ChronoUnit.MILLIS;
    }

    /// Returns the class of a type, or the wrapper class of a primitive type.
    private static Class<?> classOf(Type type) {
        var raw = (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
        return MethodType.methodType(raw).wrap().returnType();
    }

    private static List<Type> arguments(Type type) {
        // Protobuf's list of strings is the only collection without a type argument.
        return type instanceof ParameterizedType generic
                ? List.of(generic.getActualTypeArguments())
                : List.of(String.class);
    }

    private static Type withoutOptional(Type type) {
        return classOf(type) == Optional.class ? arguments(type).get(0) : type;
    }

    private IllegalStateException mismatch(String problem) {
        return new IllegalStateException("cannot convert " + source.getName() + " to " + target.getName() + ": "
                + problem + "; change one of the types, or add a rule to the mapping");
    }
}
