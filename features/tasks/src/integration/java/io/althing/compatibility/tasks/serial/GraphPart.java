package io.althing.compatibility.tasks.serial;

import static java.util.Map.entry;

import io.althing.compatibility.tasks.serial.SampleClasses.Node;
import io.althing.compatibility.tasks.serial.SampleClasses.Shape;
import io.althing.platform.differential.Differential;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;
import java.util.function.IntFunction;
import java.util.regex.Pattern;

/// The recipe for one object of a graph. Every sublist of recipes is a graph too, which lets a
/// failing graph be shrunk.
///
/// @param number the value of a leaf, or the choice of the objects that a holder refers to
record GraphPart(String kind, int number) {
    private static final Map<String, IntFunction<Object>> LEAVES = new TreeMap<>(Map.ofEntries(
            entry("integer", n -> any(n, n, -n, (long) n, Long.MIN_VALUE, (short) n, (byte) n)),
            entry("fraction", n -> any(n, n / 3.0, n / 3f, Double.NaN, -0.0, Float.NEGATIVE_INFINITY)),
            entry("text", n -> any(n, "", "a", "\0ü中😀", "x".repeat(n), 'c', true, new StringBuilder("b"))),
            entry("big", n -> any(n, BigInteger.TEN.pow(n % 15), BigDecimal.valueOf(n, 2), new BigDecimal("0.00"))),
            entry("primitives", n -> any(n, new int[] {n}, new byte[] {1}, new double[][] {{n}, null}, new char[0])),
            entry("boundary", n -> BoundaryValues.draw(new Random(n * 0x9E3779B97F4A7C15L))),
            entry("strings", n -> new String[] {"s" + n, null}),
            entry("time", n -> any(n, Instant.ofEpochMilli(n), Duration.ofNanos(n), LocalDate.ofEpochDay(n))),
            entry("date", n -> any(n, new Date(n), new Timestamp(n), Instant.EPOCH.atZone(ZoneId.of("Asia/Tokyo")))),
            entry(
                    "value",
                    n -> any(n, new UUID(n, 1), URI.create("a:b"), Locale.CHINA, Pattern.compile("a+"), Node.class)),
            entry("counter", n -> any(n, new AtomicInteger(n), new AtomicLong(n), BitSet.valueOf(new long[] {n}))),
            entry("enum", n -> any(n, Shape.PLAIN, Shape.WITH_BODY, TimeUnit.DAYS, EnumSet.of(Shape.PLAIN))),
            entry("set", n -> any(n, new HashSet<>(List.of(n, 1)), new LinkedHashSet<>(List.of(n, 1)))),
            entry("sorted", n -> with(new TreeSet<>(Collections.reverseOrder()), n, 1)),
            entry("heap", n -> with(new PriorityQueue<>(Collections.reverseOrder()), n, 1)),
            entry("empty", n -> any(n, Collections.emptyList(), Collections.emptyMap(), new ArrayList<>())),
            entry("fields", SampleClasses.WithoutDefaultConstructor::new),
            entry("heir", n -> new SampleClasses.Heir().inheriting(n)),
            entry("hookedHeir", n -> new SampleClasses.HookedHeir().inheriting(n)),
            entry("replaced", SampleClasses.Replaced::new),
            entry("exception", SampleClasses.Rejected::new)));

    private static final Map<String, BinaryOperator<Object>> HOLDERS = new TreeMap<>(Map.ofEntries(
            entry("node", (a, _) -> new Node().holding(a)),
            entry("cleared", (_, _) -> new Node().holding(null)),
            entry("transients", (a, _) -> new SampleClasses.Transients().holding(a)),
            entry("forbiddenConstructor", (a, _) -> new SampleClasses.WithForbiddenConstructor(a)),
            entry("shadowing", (a, _) -> new SampleClasses.Shadowing().holding(a)),
            entry("hooked", (a, _) -> new SampleClasses.Hooked().holding(a)),
            entry("external", (a, _) -> new SampleClasses.External().holding(a)),
            entry("inner", (a, _) -> new Node().holding(a).new Inner()),
            entry("anonymous", (a, _) -> SampleClasses.capturing(a)),
            entry("namedList", (a, b) -> new SampleClasses.NamedList("name", List.of(a, b))),
            entry("array", (a, b) -> new Object[] {a, null, b}),
            entry("arrayList", (a, b) -> with(new ArrayList<>(), a, b)),
            entry("linkedList", (a, b) -> with(new LinkedList<>(), a, b)),
            entry("deque", (a, b) -> with(new ArrayDeque<>(), a, b)),
            entry("vector", (a, b) -> with(new Vector<>(), a, b)),
            entry("copyOnWrite", (a, b) -> with(new CopyOnWriteArrayList<>(), a, b)),
            entry("asList", (a, b) -> Arrays.asList(a, b)),
            entry("listOf", (a, b) -> List.of(a, b)),
            entry("singleton", (a, _) -> Collections.singletonList(a)),
            entry("unmodifiable", (a, b) -> Collections.unmodifiableList(Arrays.asList(a, b))),
            entry("hashMap", (a, b) -> with(new HashMap<>(), a, b)),
            entry("linkedMap", (a, b) -> with(new LinkedHashMap<>(), a, b)),
            entry("accessOrder", (a, b) -> with(new LinkedHashMap<>(4, 1, true), a, b)),
            entry("treeMap", (a, b) -> with(new TreeMap<>(String.CASE_INSENSITIVE_ORDER), a, b)),
            entry("concurrentMap", (a, b) -> with(new ConcurrentHashMap<>(), a, b)),
            entry("synchronizedMap", (a, b) -> with(Collections.synchronizedMap(new HashMap<>()), a, b)),
            entry("enumMap", (a, _) -> new EnumMap<>(Map.of(Shape.PLAIN, a))),
            entry("reference", (a, _) -> new AtomicReference<>(a))));

    static List<GraphPart> generate(Random random) {
        List<GraphPart> parts = new ArrayList<>();
        for (int left = random.nextInt(1, 12); left > 0; left--) {
            var kinds = parts.isEmpty() || random.nextInt(4) == 0 ? LEAVES.keySet() : HOLDERS.keySet();
            parts.add(
                    kinds.contains("boundary") && random.nextInt(3) == 0
                            ? new GraphPart("boundary", random.nextInt(Integer.MAX_VALUE))
                            : new GraphPart(
                                    Differential.pick(random, kinds.toArray(String[]::new)), random.nextInt(1_000)));
        }
        return parts;
    }

    /// Returns the last object. A holder refers to the object before it and to an earlier object.
    /// Half of the nodes also refer to any object, which creates cycles.
    static Object build(List<GraphPart> parts) {
        List<Object> objects = new ArrayList<>(List.of("first"));
        for (GraphPart part : parts) {
            objects.add(
                    LEAVES.containsKey(part.kind)
                            ? LEAVES.get(part.kind).apply(part.number)
                            : HOLDERS.get(part.kind).apply(objects.getLast(), any(part.number, objects.toArray())));
        }
        for (int i = 0; i < parts.size(); i++) {
            if (objects.get(i + 1) instanceof Node node && parts.get(i).number % 2 == 0) {
                node.right = any(parts.get(i).number / 2, objects.toArray());
            }
        }
        return objects.getLast();
    }

    private static Object any(int number, Object... choices) {
        return choices[number % choices.length];
    }

    private static Object with(Collection<Object> collection, Object first, Object second) {
        Collections.addAll(collection, first, second);
        return collection;
    }

    private static Object with(Map<String, Object> map, Object first, Object second) {
        map.put("B", first);
        map.put("a", second);
        return map;
    }
}
