package io.althing.access;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/// Finds the queues and threads of a member in this JVM. No response shows that a queue is full if
/// further work only waits, so a test must look inside.
final class MemberParts {
    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return Stream.<Class<?>>iterate(type, each -> each.getName().startsWith("io."), Class::getSuperclass)
                    .flatMap(MemberParts::declaredFields)
                    .filter(field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible())
                    .toList();
        }
    };

    private final Object server;
    private final Map<String, List<Object>> instances = new HashMap<>();

    MemberParts(Object server) {
        this.server = server;
    }

    private static Stream<Field> declaredFields(Class<?> type) {
        try {
            return Stream.of(type.getDeclaredFields());
        } catch (NoClassDefFoundError _) {
            // The class refers to an optional library.
            return Stream.empty();
        }
    }

    /// Returns the value of a static field, such as `node.StorageQuota.OTHERS_PERCENT`.
    static Object constant(String name) throws ReflectiveOperationException {
        int dot = name.lastIndexOf('.');
        Field field = Class.forName("io.althing." + name.substring(0, dot)).getDeclaredField(name.substring(dot + 1));
        field.setAccessible(true);
        return field.get(null);
    }

    /// Returns the values at a path such as `ReadQueue:audit.turns`, one for each instance of the
    /// class. The optional part after the colon is the instance's name, with hyphens for spaces.
    List<Object> at(String path) {
        String[] steps = path.split("\\.", -1);
        String[] type = steps[0].split(":", 2);
        Stream<Object> values = instances.computeIfAbsent(type[0], this::find).stream()
                .filter(each -> type.length == 1
                        || field(each, "name").toString().replace(' ', '-').equals(type[1]));
        for (String step : List.of(steps).subList(1, steps.length)) {
            values = values.map(each -> field(each, step));
        }
        List<Object> found = values.toList();
        if (found.isEmpty()) {
            throw new AssertionError("the member has no " + path);
        }
        return found;
    }

    static Object field(Object owner, String name) {
        return read(
                owner,
                FIELDS.get(owner.getClass()).stream()
                        .filter(each -> each.getName().equals(name))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError(owner.getClass() + " has no field " + name)));
    }

    private static Object read(Object owner, Field field) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private List<Object> find(String simpleName) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        var open = new ArrayDeque<>(List.of(server));
        List<Object> found = new ArrayList<>();
        while (open.poll() instanceof Object next) {
            if (next.getClass().getName().endsWith("." + simpleName)) {
                found.add(next);
            }
            referencesOf(next).filter(Objects::nonNull).filter(seen::add).forEach(open::add);
        }
        return found;
    }

    private static Stream<?> referencesOf(Object value) {
        if (value.getClass().getName().startsWith("io.")) {
            return FIELDS.get(value.getClass()).stream()
                    .filter(field -> !field.getType().isPrimitive())
                    .map(field -> read(value, field));
        }
        return switch (value) {
            case Object[] array -> Arrays.stream(array);
            case Collection<?> all -> copyOf(all);
            case Map<?, ?> map -> copyOf(map.values());
            case AtomicReference<?> reference -> Stream.ofNullable(reference.get());
            default -> Stream.empty();
        };
    }

    /// Copies a collection that a thread of the member may be changing.
    static Stream<Object> copyOf(Collection<?> all) {
        while (true) {
            try {
                return Arrays.stream(all.toArray()).filter(Objects::nonNull);
            } catch (ConcurrentModificationException | IndexOutOfBoundsException _) {
                Thread.onSpinWait();
            }
        }
    }
}
