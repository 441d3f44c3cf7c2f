package io.althing.platform.encoding;

import io.althing.platform.encoding.ChoiceShape.Alternative;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Derives the [Shape] of a Java type, which is its encoder and decoder, by reflection. This
/// happens once for each class.
final class Shapes {
    // The class's lock guards this field and the next.
    private static final Map<Class<?>, Shape> KNOWN = new LinkedHashMap<>();

    /// The classes whose shapes are being derived, the outermost first.
    private static final Deque<Class<?>> PATH = new ArrayDeque<>();

    static {
        KNOWN.put(boolean.class, ScalarShape.BOOLEAN);
        KNOWN.put(Boolean.class, ScalarShape.BOOLEAN);
        KNOWN.put(int.class, ScalarShape.INT);
        KNOWN.put(Integer.class, ScalarShape.INT);
        KNOWN.put(long.class, ScalarShape.LONG);
        KNOWN.put(Long.class, ScalarShape.LONG);
        KNOWN.put(double.class, ScalarShape.DOUBLE);
        KNOWN.put(Double.class, ScalarShape.DOUBLE);
        KNOWN.put(String.class, ScalarShape.TEXT);
        KNOWN.put(Bytes.class, ScalarShape.BYTES);
        KNOWN.put(Duration.class, ScalarShape.DURATION);
        KNOWN.put(UUID.class, ScalarShape.UUID);
    }

    private Shapes() {}

    /// Returns the shape of a class.
    ///
    /// @throws IllegalArgumentException if values of this class cannot be stored
    static synchronized Shape of(Class<?> type) {
        Shape shape = KNOWN.get(type);
        if (shape != null) {
            return shape;
        }
        if (PATH.contains(type)) {
            throw unfit(type, "it contains itself, so its depth has no limit");
        }
        PATH.addLast(type);
        try {
            shape = derive(type);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        } finally {
            PATH.removeLast();
        }
        KNOWN.put(type, shape);
        return shape;
    }

    /// Returns the name of a class without its package, but with its enclosing classes, such as
    /// `Outer.Inner`.
    static String nameOf(Class<?> type) {
        return type.getName().substring(type.getName().lastIndexOf('.') + 1).replace('$', '.');
    }

    private static Shape of(Type type) {
        if (type instanceof Class<?> plain) {
            return of(plain);
        }
        if (type instanceof ParameterizedType generic) {
            Type raw = generic.getRawType();
            Type[] arguments = generic.getActualTypeArguments();
            if (List.of(List.class, Set.class, SortedSet.class).contains(raw)) {
                boolean isSet = raw != List.class;
                return new ListShape(isSet ? ofSorted(arguments[0]) : of(arguments[0]), isSet);
            }
            if (List.of(Map.class, SortedMap.class, SequencedMap.class).contains(raw)) {
                boolean isSorted = raw != SequencedMap.class;
                return new MapShape(isSorted ? ofSorted(arguments[0]) : of(arguments[0]), of(arguments[1]), isSorted);
            }
        }
        throw unfit(type, "only lists, sets and maps can have type arguments");
    }

    private static Shape ofSorted(Type type) {
        // Enums are refused because their natural order is their order in the source, which may change.
        if (!(type instanceof Class<?> plain) || !Comparable.class.isAssignableFrom(plain) || plain.isEnum()) {
            throw unfit(type, "the elements of a set and the keys of a map must be comparable, and not enums");
        }
        return of(type);
    }

    private static Shape derive(Class<?> type) throws ReflectiveOperationException {
        if (type.isRecord()) {
            return deriveRecord(type);
        }
        var alternatives = new ArrayList<Alternative>();
        if (type.isEnum()) {
            for (Object constant : type.getEnumConstants()) {
                Field field = type.getField(((Enum<?>) constant).name());
                alternatives.add(new Alternative(storedName(field, field.getName()), since(field), constant, null));
            }
        } else if (type.isSealed() && type.isInterface()) {
            for (Class<?> each : recordsOf(type).distinct().toList()) {
                String name = storedName(each, each.getSimpleName());
                alternatives.add(new Alternative(name, since(each), each, (RecordShape) of(each)));
            }
        } else {
            throw unfit(
                    type,
                    "use records, enums, sealed interfaces, numbers, String, Bytes, Duration, UUID, List, Set or Map");
        }
        return new ChoiceShape(type, alternatives);
    }

    private static Stream<Class<?>> recordsOf(Class<?> type) {
        if (type.isRecord()) {
            return Stream.of(type);
        }
        if (!type.isSealed() || !type.isInterface()) {
            throw unfit(type, "a sealed interface may permit only records and other sealed interfaces");
        }
        return Arrays.stream(type.getPermittedSubclasses()).flatMap(Shapes::recordsOf);
    }

    private static RecordShape deriveRecord(Class<?> type) {
        var components = new ArrayList<RecordShape.Component>();
        for (RecordComponent each : type.getRecordComponents()) {
            Shape shape = of(each.getGenericType());
            if (each.isAnnotationPresent(Lazy.class)) {
                if (!(shape instanceof ListShape list) || list.isSet()) {
                    throw unfit(type, "only a list can be @Lazy");
                }
                shape = new LazyListShape(list.element());
            }
            boolean isNullable = each.getAnnotatedType().isAnnotationPresent(Nullable.class);
            Object absent = isNullable ? null : shape.defaultValue();
            if (absent == null && !isNullable && since(each) > FeatureLevel.FIRST) {
                throw unfit(type, "earlier data has no " + each.getName() + ", so that field must be @Nullable");
            }
            components.add(new RecordShape.Component(each.getName(), shape, since(each), isNullable, absent));
        }
        return new RecordShape(type, components);
    }

    private static int since(AnnotatedElement element) {
        Since since = element.getAnnotation(Since.class);
        return since == null ? FeatureLevel.FIRST : since.value();
    }

    private static String storedName(AnnotatedElement element, String ownName) {
        StoredAs name = element.getAnnotation(StoredAs.class);
        return name == null ? ownName : name.value();
    }

    private static IllegalArgumentException unfit(Type type, String reason) {
        String place =
                PATH.isEmpty() ? "" : " in " + PATH.stream().map(Shapes::nameOf).toList();
        return new IllegalArgumentException("cannot store " + type.getTypeName() + place + ": " + reason);
    }
}
