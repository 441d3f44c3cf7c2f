package io.althing.format.hcl.value;

import static java.util.Objects.requireNonNull;

import java.math.BigDecimal;
import java.text.Normalizer;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// An immutable HCL value with its type. A value can be null, or unknown until apply. It can also
/// be marked as sensitive. The "parts" of a value are its elements, entries or attributes.
///
/// `equals` compares the type, the content and the sensitive marks. Two unknown values of the same
/// type are equal, whatever their [Refinement]. `toString` never shows a sensitive part. Accessors
/// such as [#asString] do not convert: they throw [ValueException] for a value that is null,
/// unknown or of another type.
public final class Value {
    private enum Absent {
        NULL,
        UNKNOWN
    }

    /// The sort order of strings, map keys and attribute names. It compares code points, which
    /// gives the same order as comparing UTF-8 bytes.
    public static final Comparator<String> TEXT_ORDER = ValueOrder::compareText;

    public static final Value TRUE = new Value(Type.BOOL, true, false);
    public static final Value FALSE = new Value(Type.BOOL, false, false);

    /// The literal `null`.
    public static final Value NULL = nullOf(Type.DYNAMIC);

    /// An unknown value whose type is unknown too.
    public static final Value UNKNOWN = unknown(Type.DYNAMIC);

    private final Type type;
    private final Object content;
    private final boolean sensitive;
    private final Refinement refinement;

    private Value(Type type, Object content, boolean sensitive) {
        this(type, content, sensitive, Refinement.NONE);
    }

    private Value(Type type, Object content, boolean sensitive, Refinement refinement) {
        this.refinement = refinement;
        this.type = type;
        this.content = content;
        this.sensitive = sensitive;
    }

    /// Creates a string value. Like all strings in HCL, the text is normalized to Unicode NFC.
    public static Value of(String text) {
        return new Value(Type.STRING, Normalizer.normalize(text, Normalizer.Form.NFC), false);
    }

    /// Creates a number value.
    ///
    /// @throws ValueException if the number's magnitude is beyond about 1e1000, or below about
    ///     1e-1000 and not zero
    public static Value of(BigDecimal number) {
        return new Value(Type.NUMBER, Decimals.canonical(number), false);
    }

    public static Value of(long number) {
        return of(BigDecimal.valueOf(number));
    }

    public static Value of(boolean bool) {
        return bool ? TRUE : FALSE;
    }

    /// Returns the null value of a type.
    public static Value nullOf(Type type) {
        return new Value(type, Absent.NULL, false);
    }

    /// Returns an unknown value of a type.
    public static Value unknown(Type type) {
        return new Value(type, Absent.UNKNOWN, false);
    }

    /// Returns an unknown value about which something is known. A number whose bounds are equal is
    /// returned as a known number.
    public static Value unknown(Type type, Refinement refinement) {
        BigDecimal min = refinement.min();
        BigDecimal max = refinement.max();
        boolean isExact = refinement.isNotNull() && min != null && max != null && min.compareTo(max) == 0;
        return isExact && type.equals(Type.NUMBER)
                ? of(requireNonNull(min))
                : new Value(type, Absent.UNKNOWN, false, refinement);
    }

    /// Creates a list. The elements must have the type `element`. If that type contains
    /// [Type#DYNAMIC], the element type is taken from the elements.
    public static Value list(Type element, List<Value> elements) {
        return new Value(new Type.ListOf(elementType(element, elements)), List.copyOf(elements), false);
    }

    /// Creates a list of strings.
    public static Value strings(Collection<String> texts) {
        return list(Type.STRING, texts.stream().map(Value::of).toList());
    }

    /// Creates a set without duplicates, sorted in Terraform's order. A sensitive element makes the
    /// whole set sensitive.
    public static Value set(Type element, Collection<Value> elements) {
        Set<Value> seen = new HashSet<>();
        List<Value> distinct = elements.stream()
                .map(Value::unmarked)
                .filter(value -> !value.isWhollyKnown() || seen.add(value))
                .sorted(ValueOrder::compare)
                .toList();
        boolean marked = elements.stream().anyMatch(Value::containsSensitive);
        return new Value(new Type.SetOf(elementType(element, distinct)), distinct, marked);
    }

    /// Creates a map whose values have the type `element`.
    public static Value map(Type element, Map<String, Value> entries) {
        return new Value(new Type.MapOf(elementType(element, entries.values())), sorted(entries), false);
    }

    /// Creates a tuple, whose type follows from its elements.
    public static Value tuple(List<Value> elements) {
        return new Value(new Type.TupleOf(elements.stream().map(Value::type).toList()), List.copyOf(elements), false);
    }

    /// Creates an object, whose type follows from its attributes.
    public static Value object(Map<String, Value> attributes) {
        Map<String, Type> types = new HashMap<>();
        attributes.forEach((name, value) -> types.put(name, value.type));
        return new Value(new Type.ObjectOf(types), sorted(attributes), false);
    }

    private static Type elementType(Type declared, Collection<Value> elements) {
        if (!declared.containsDynamic()) {
            return declared;
        }
        return elements.stream()
                .map(Value::type)
                .filter(type -> !type.isDynamic())
                .min(Comparator.comparing(Type::containsDynamic))
                .orElse(declared);
    }

    static <T> Map<String, T> sorted(Map<String, T> entries) {
        SortedMap<String, T> sorted = new TreeMap<>(TEXT_ORDER);
        sorted.putAll(entries);
        return Collections.unmodifiableSortedMap(sorted);
    }

    public Type type() {
        return type;
    }

    /// Returns what is known about this unknown value, or [Refinement#NONE] for a known value.
    public Refinement refinement() {
        return refinement;
    }

    /// Returns this value with the promise that it will not be null. A known value is unchanged.
    public Value neverNull() {
        return isKnown() ? this : new Value(type, content, sensitive, refinement.notNull());
    }

    /// Returns this value without its refinement. A known value is unchanged.
    public Value unrefined() {
        return isKnown() ? this : new Value(type, content, sensitive);
    }

    /// Returns whether this is a null value.
    public boolean isNull() {
        return content == Absent.NULL;
    }

    /// Returns whether this value is known. Its parts may still be unknown. A null value counts as
    /// known.
    public boolean isKnown() {
        return content != Absent.UNKNOWN;
    }

    /// Returns whether this value is known and not null, so that its content can be read.
    public boolean isPresent() {
        return !(content instanceof Absent);
    }

    /// Returns whether this value and all its parts are known.
    public boolean isWhollyKnown() {
        return isKnown() && parts().stream().allMatch(Value::isWhollyKnown);
    }

    /// Returns whether this value as a whole is marked as sensitive.
    public boolean isSensitive() {
        return sensitive;
    }

    /// Returns whether this value or any of its parts is marked as sensitive.
    public boolean containsSensitive() {
        return sensitive || parts().stream().anyMatch(Value::containsSensitive);
    }

    /// Returns this value, marked as sensitive if `condition` holds.
    public Value sensitiveIf(boolean condition) {
        return condition && !sensitive ? new Value(type, content, true, refinement) : this;
    }

    /// Returns this value, marked as sensitive.
    public Value asSensitive() {
        return sensitiveIf(true);
    }

    /// Returns this value without its top-level sensitive mark. Its parts keep their marks.
    public Value withoutOwnMark() {
        return sensitive ? new Value(type, content, false, refinement) : this;
    }

    /// Returns this value without sensitive marks at any depth.
    public Value unmarked() {
        return containsSensitive() ? withoutOwnMark().mapParts(Value::unmarked) : this;
    }

    /// Returns the text of this string value.
    public String asString() {
        return content(String.class, "a string");
    }

    /// Returns the content of this number value, without trailing zeros after the decimal point.
    public BigDecimal asNumber() {
        return content(BigDecimal.class, "a number");
    }

    /// Returns this number as a `long`.
    ///
    /// @throws ValueException if it is not a whole number that fits into 64 bits
    public long asLong() {
        try {
            return asNumber().longValueExact();
        } catch (ArithmeticException e) {
            throw new ValueException("a whole number of at most 64 bits is required");
        }
    }

    /// Returns this number as an `int`.
    ///
    /// @throws ValueException if it is not a whole number that fits into 32 bits
    public int asInt() {
        long number = asLong();
        if (number != (int) number) {
            throw new ValueException("a whole number of at most 32 bits is required");
        }
        return (int) number;
    }

    /// Returns the content of this bool value.
    public boolean asBool() {
        return content(Boolean.class, "a bool");
    }

    /// Returns the elements of a list, set or tuple. They do not inherit this value's sensitive
    /// mark.
    @SuppressWarnings("unchecked") // Only the factories above make contents.
    public List<Value> elements() {
        return content(List.class, "a list, set or tuple");
    }

    /// Returns the entries of a map or object, sorted by name. They do not inherit this value's
    /// sensitive mark.
    @SuppressWarnings("unchecked") // Only the factories above make contents.
    public Map<String, Value> entries() {
        return content(Map.class, "a map or object");
    }

    /// Returns an attribute or entry, or [#NULL] if there is none with this name. The result
    /// inherits this value's sensitive mark.
    public Value get(String name) {
        return entries().getOrDefault(name, NULL).sensitiveIf(sensitive);
    }

    /// Returns a copy of this map or object with one entry added or replaced.
    public Value with(String name, Value value) {
        Map<String, Value> entries = new HashMap<>(entries());
        entries.put(name, value);
        return withEntries(entries);
    }

    /// Returns the elements of a sequence, or the values of a map or object. Returns an empty
    /// collection for any other value.
    public Collection<Value> parts() {
        return content instanceof List
                ? elements()
                : content instanceof Map ? entries().values() : List.of();
    }

    /// Returns a copy of this value with `change` applied to each direct part.
    public Value mapParts(UnaryOperator<Value> change) {
        if (content instanceof Map) {
            Map<String, Value> entries = new HashMap<>(entries());
            entries.replaceAll((_, value) -> change.apply(value));
            return withEntries(entries);
        }
        return content instanceof List
                ? withElements(elements().stream().map(change).toList())
                : this;
    }

    /// Returns a copy of this map or object with its entries replaced. The sensitive mark is kept.
    public Value withEntries(Map<String, Value> entries) {
        return (type instanceof Type.MapOf map ? map(map.element(), entries) : object(entries)).sensitiveIf(sensitive);
    }

    /// Returns a copy of this list, set or tuple with its elements replaced. The sensitive mark is
    /// kept.
    public Value withElements(List<Value> elements) {
        Value changed = type instanceof Type.ListOf list
                ? list(list.element(), elements)
                : type instanceof Type.SetOf set ? set(set.element(), elements) : tuple(elements);
        return changed.sensitiveIf(sensitive);
    }

    private <T> T content(Class<T> kind, String wanted) {
        if (kind.isInstance(content)) {
            return kind.cast(content);
        }
        String found = isNull() ? "null" : isKnown() ? type.describe() : "a value that is known only after apply";
        throw new ValueException(wanted + " is required, not " + found);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Value value
                && sensitive == value.sensitive
                && content.equals(value.content)
                && type.equals(value.type);
    }

    @Override
    public int hashCode() {
        return content instanceof Absent absent ? absent.ordinal() : content.hashCode();
    }

    @Override
    public String toString() {
        if (sensitive) {
            return "(sensitive value)";
        }
        return switch (content) {
            case Absent _ -> isNull() ? "null" : "(known after apply)";
            case String text -> HclJson.quote(text);
            case BigDecimal number -> number.toPlainString();
            default -> content.toString();
        };
    }
}
