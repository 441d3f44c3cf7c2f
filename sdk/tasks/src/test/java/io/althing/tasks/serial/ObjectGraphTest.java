package io.althing.tasks.serial;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// An object that a value refers to twice must arrive as one object, whatever lies in between.
class ObjectGraphTest {
    private static final int EFFORT = Integer.getInteger("althing.effort", 1);
    private static final List<Function<Object, Object>> MUTABLE_HOLDERS = List.of(
            part -> new Object[] {part},
            part -> new ArrayList<>(List.of(part)),
            part -> new ArrayDeque<>(List.of(part)),
            part -> new HashMap<>(Map.of(1, part)),
            part -> new ConcurrentHashMap<>(Map.of(1, part)),
            part -> new ConcurrentSkipListMap<>(Map.of(1, part)),
            part -> new CopyOnWriteArrayList<>(List.of(part)),
            part -> new LinkedBlockingQueue<>(List.of(part)),
            part -> Arrays.asList(part, part),
            part -> Collections.synchronizedMap(new HashMap<>(Map.of(1, part))),
            AtomicReference::new,
            Subclassed::new,
            Hooked::new);
    private static final List<Function<Object, Object>> IMMUTABLE_HOLDERS = List.of(
            part -> List.of(part),
            part -> Stream.of(part, null, part).toList(),
            part -> Map.of(1, part),
            Optional::of,
            Wrapper::new);

    private final Marshaller values =
            new Marshaller(new AllowList(ObjectGraphTest.class.getClassLoader(), List.of(), ""));

    static class Node {
        @Nullable
        Object left;

        @Nullable
        Object right;
    }

    @SuppressWarnings("serial") // The marshaller also takes fields that are not Serializable.
    static final class Hooked implements Serializable {
        final Object part;

        Hooked(Object part) {
            this.part = part;
        }

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
        }
    }

    @SuppressWarnings("serial") // The class has only one version.
    static final class Subclassed extends ArrayList<Object> {
        Subclassed(Object part) {
            add(part);
        }
    }

    record Wrapper(Object part) {}

    static final class Person {
        final Set<Person> friends = new HashSet<>();
        final String name;

        Person(String name) {
            this.name = name;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Person person && name.equals(person.name);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }
    }

    private Object copyOf(Object value) {
        return requireNonNull(values.read(values.write(value)));
    }

    private static List<?> partsOf(Object value) {
        return switch (value.getClass().getSimpleName()) {
            case "Node" -> Arrays.asList(((Node) value).left, ((Node) value).right);
            case "Hooked" -> List.of(((Hooked) value).part);
            case "Wrapper" -> List.of(((Wrapper) value).part());
            case "Optional" -> ((Optional<?>) value).stream().toList();
            case "AtomicReference" -> Arrays.asList(((AtomicReference<?>) value).get());
            case "Object[]" -> Arrays.asList((Object[]) value);
            case "LongAdder", "TimeUnit" -> List.of();
            default -> new ArrayList<>(value instanceof Map<?, ?> map ? map.values() : (Collection<?>) value);
        };
    }

    /// Walks both graphs, and requires that each object has exactly one copy.
    private static void assertSameShape(
            @Nullable Object original, @Nullable Object copy, IdentityHashMap<Object, Object> copies, int seed) {
        if (original == null || copy == null) {
            assertThat(original == null && copy == null)
                    .as("seed %d: null", seed)
                    .isTrue();
            return;
        }
        assertThat(copy.getClass()).as("seed %d", seed).isEqualTo(original.getClass());
        Object known = copies.putIfAbsent(original, copy);
        if (known != null) {
            assertThat(System.identityHashCode(copy))
                    .as("seed %d: one %s arrived as two", seed, copy.getClass())
                    .isEqualTo(System.identityHashCode(known));
            return;
        }
        List<?> parts = partsOf(original);
        List<?> copiedParts = partsOf(copy);
        assertThat(copiedParts.size()).as("seed %d", seed).isEqualTo(parts.size());
        for (int i = 0; i < parts.size(); i++) {
            assertSameShape(parts.get(i), copiedParts.get(i), copies, seed);
        }
    }

    private static <T> T anyOf(List<T> all, Random random) {
        return all.get(random.nextInt(all.size()));
    }

    /// Any holder can be on a cycle, and can be the root. Only nodes share an immutable holder.
    private static Object randomGraph(Random random) {
        List<Node> nodes =
                Stream.generate(Node::new).limit(1 + random.nextInt(4)).toList();
        List<Object> shared = new ArrayList<>(nodes);
        List<Object> all = new ArrayList<>(nodes);
        for (int i = random.nextInt(12); i > 0; i--) {
            Object holder = anyOf(MUTABLE_HOLDERS, random).apply(anyOf(shared, random));
            shared.add(holder);
            all.add(holder);
            all.add(anyOf(IMMUTABLE_HOLDERS, random).apply(anyOf(shared, random)));
        }
        for (Node node : nodes) {
            node.left = anyOf(all, random);
            node.right = anyOf(all, random);
        }
        return anyOf(all, random);
    }

    @Test
    void randomGraphsKeepTheirSharedObjectsAndCycles() {
        for (int seed = 0; seed < 1_000 * EFFORT; seed++) {
            Object graph = randomGraph(new Random(seed));
            assertSameShape(graph, copyOf(graph), new IdentityHashMap<>(), seed);
        }
    }

    @Test
    void anObjectInAFieldAndInAnyHolderStaysOneObject() {
        for (Object shared : List.of(new Node(), new LongAdder(), EnumSet.of(TimeUnit.DAYS))) {
            Stream.concat(MUTABLE_HOLDERS.stream(), IMMUTABLE_HOLDERS.stream()).forEach(holder -> {
                Node bank = new Node();
                bank.left = shared;
                bank.right = holder.apply(shared);
                assertSameShape(bank, copyOf(bank), new IdentityHashMap<>(), 0);
                bank.right = holder.apply(List.of(shared));
                assertSameShape(bank, copyOf(bank), new IdentityHashMap<>(), 0);
            });
        }
    }

    @Test
    void aSetOnACycleFindsItsElements() {
        Person ann = new Person("ann");
        Person bob = new Person("bob");
        ann.friends.add(bob);
        bob.friends.add(ann);
        Person copy = (Person) copyOf(ann);
        assertThat(copy.friends.iterator().next().friends.contains(copy)).isTrue();
    }

    @Test
    void aCycleThatCannotBeRebuiltIsRefused() {
        List<Object> parts = new ArrayList<>();
        Wrapper wrapper = new Wrapper(parts);
        parts.add(wrapper);
        assertThatThrownBy(() -> copyOf(wrapper)).hasMessageContainingAll("cycle", "Wrapper");
    }
}
