package io.althing.fuzz.operations;

import io.althing.platform.encoding.Validated;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads and creates the records of one class.
record RecordType(Constructor<?> constructor, List<Field> fields) {
    private static final ClassValue<RecordType> TYPES = new ClassValue<>() {
        @Override
        protected RecordType computeValue(Class<?> type) {
            return derive(type);
        }
    };
    private static final ClassValue<List<Class<?>>> RECORDS = new ClassValue<>() {
        @Override
        protected List<Class<?>> computeValue(Class<?> type) {
            return !type.isSealed()
                    ? List.of(type)
                    : Arrays.stream(type.getPermittedSubclasses())
                            .flatMap(each -> get(each).stream())
                            .distinct()
                            .sorted(Comparator.comparing(Class::getName))
                            .toList();
        }
    };

    record Field(String name, Type type, boolean isNullable, Method accessor) {
        @Nullable
        Object of(Record record) {
            try {
                return accessor.invoke(record);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    static RecordType of(Class<?> type) {
        return TYPES.get(type);
    }

    private static RecordType derive(Class<?> type) {
        var fields = new ArrayList<Field>();
        for (RecordComponent each : type.getRecordComponents()) {
            Method accessor = each.getAccessor();
            accessor.setAccessible(true);
            boolean isNullable = each.getAnnotatedType().isAnnotationPresent(Nullable.class);
            fields.add(new Field(each.getName(), each.getGenericType(), isNullable, accessor));
        }
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(
                    fields.stream().map(field -> field.accessor.getReturnType()).toArray(Class<?>[]::new));
            constructor.setAccessible(true);
            return new RecordType(constructor, fields);
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Returns the records of a sealed interface, or a record itself.
    static List<Class<?>> recordsOf(Class<?> type) {
        return RECORDS.get(type);
    }

    /// Returns the records of all sealed interfaces that a type is or contains.
    static Stream<Class<?>> alternativesIn(Type type, Set<Type> seen) {
        if (type instanceof ParameterizedType generic) {
            return Arrays.stream(generic.getActualTypeArguments()).flatMap(each -> alternativesIn(each, seen));
        }
        Class<?> plain = (Class<?>) type;
        if (!seen.add(plain)) {
            return Stream.of();
        }
        if (plain.isSealed() && plain.isInterface()) {
            return recordsOf(plain).stream()
                    .flatMap(each -> Stream.concat(Stream.of(each), alternativesIn(each, seen)));
        }
        return plain.isRecord()
                ? of(plain).fields.stream().flatMap(each -> alternativesIn(each.type, seen))
                : Stream.of();
    }

    /// Returns a valid record, or the exception that keeps these values from the log.
    Object create(@Nullable Object[] values) {
        try {
            Object record = constructor.newInstance(values);
            if (record instanceof Validated validated) {
                validated.validate();
            }
            return record;
        } catch (InvocationTargetException e) {
            return e.getCause();
        } catch (RuntimeException e) {
            return e;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
