package io.althing.fuzz.operations;

import io.althing.store.command.Command;
import io.althing.store.command.GrantedLease;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Enlarges one operation of the golden log in every way: each of its lists and texts, all its
/// lists together, and the number of things that it has created. The other operations of its
/// feature then meet the large data.
record ExampleScenarios(GoldenLog log, GoldenLog.Example example) {
    /// The sizes to try, until the store accepts one.
    private static final List<Integer> ELEMENTS = List.of(6_000, 990, 120, 15);

    private static final List<Integer> CHARACTERS = List.of(1_000_000, 60_000, 4_000, 200);
    private static final int COPIES = 2_000;
    private static final int COPIES_PER_ENTRY = 20;

    /// Returns an enlarged request for a size and a salt, or null if it is not valid. Requests with
    /// different salts have different content.
    private interface Growth extends BiFunction<Integer, String, @Nullable Object> {}

    /// Returns the scenarios of the first example of each kind of operation.
    static Stream<CostScenario> all(GoldenLog log) {
        return firstOfEachKind(log.examples().stream()).flatMap(each -> new ExampleScenarios(log, each).scenarios());
    }

    private static Stream<GoldenLog.Example> firstOfEachKind(Stream<GoldenLog.Example> examples) {
        var seen = new HashSet<String>();
        return examples.filter(each -> seen.add(nameOf(each)));
    }

    private static String nameOf(GoldenLog.Example example) {
        Target target = example.target();
        return (target.machine() == null ? "store " : target.machine().name() + " ")
                + target.kindsIn(new Facts().with("", example.request())).stream()
                        .map(Class::getSimpleName)
                        .toList();
    }

    private Stream<CostScenario> scenarios() {
        var all = new ArrayList<CostScenario>();
        for (Place place : Place.in(example.request())) {
            if (place.isText()) {
                Growth longer = (size, salt) -> place.appending(salt.repeat(size));
                all.add(scenario("long " + place.path(), meter -> grow(meter, CHARACTERS, longer)));
                all.add(scenario("many " + place.path(), meter -> copy(meter, place)));
                continue;
            }
            // Each text of the element in turn makes the elements differ.
            for (int text = 0; text < Math.max(1, textsIn(elementOf(place)).size()); text++) {
                int varied = text;
                Growth longer = (size, salt) -> withElements(place, varied, size, salt);
                all.add(scenario("long " + place.path() + " #" + text, meter -> grow(meter, ELEMENTS, longer)));
            }
        }
        all.add(scenario(
                "all lists", meter -> grow(meter, ELEMENTS, (size, salt) -> withAllLists(example, size, salt))));
        return all.stream();
    }

    private interface Preparation {
        /// Returns whether the store has accepted something large.
        boolean enlarge(ApplyMeter meter);
    }

    private CostScenario scenario(String name, Preparation preparation) {
        return new CostScenario(nameOf(example) + ", " + name, log.before(example), false, meter -> {
            if (preparation.enlarge(meter)) {
                sendOthers(meter);
            }
        });
    }

    /// Sends the largest request that is accepted, replaces its content, and restores it.
    private boolean grow(ApplyMeter meter, List<Integer> sizes, Growth growth) {
        for (int size : sizes) {
            Object request = growth.apply(size, "a");
            if (send(meter, "size " + size, request)) {
                Object other = growth.apply(size, "b");
                send(meter, "other content of size " + size, other);
                send(meter, "size " + size + " again", request);
                send(meter, "alternating content of size " + size, merged(request, other));
                return true;
            }
        }
        return false;
    }

    /// Returns one request with the operations of both, twice, if requests are lists of operations.
    private static @Nullable Object merged(@Nullable Object one, @Nullable Object other) {
        if (one == null || other == null || Place.in(one).isEmpty()) {
            return null;
        }
        Place list = Place.in(one).getLast();
        if (!(list.value() instanceof List<?> own && Place.in(other).getLast().value() instanceof List<?> others)) {
            return null;
        }
        return list.adding(
                Stream.of(others, own, others).<Object>flatMap(List::stream).toList(), key -> key);
    }

    /// Creates many things that differ in one text.
    private boolean copy(ApplyMeter meter, Place text) {
        for (int done = 0; done < COPIES; done += COPIES_PER_ENTRY) {
            Command[] commands = IntStream.range(done, done + COPIES_PER_ENTRY)
                    .mapToObj(i -> commandOf(example.target(), text.appending("" + i)))
                    .filter(Objects::nonNull)
                    .toArray(Command[]::new);
            long bytesBefore = meter.store.liveBytes();
            if (commands.length == 0
                    || !meter.measure("copies from " + done, commands)
                    || done > 0 && meter.store.liveBytes() < bytesBefore + COPIES_PER_ENTRY && !isOfStore()) {
                return done > COPIES_PER_ENTRY;
            }
        }
        return true;
    }

    private boolean isOfStore() {
        return example.target().machine() == null;
    }

    /// Sends each kind of operation of the feature, in the order of the log from the example on:
    /// with long lists, as it is, and after a day. Then all leases end.
    private void sendOthers(ApplyMeter meter) {
        List<GoldenLog.Example> others = firstOfEachKind(log.examples().stream()
                        .filter(each -> each.target().equals(example.target()))
                        .sorted(Comparator.comparing(each -> each.entry() < example.entry())))
                .toList();
        for (GoldenLog.Example other : others) {
            send(meter, "then " + nameOf(other) + " with long lists", withAllLists(other, 120, "c"));
            send(meter, "then " + nameOf(other), other.request());
        }
        meter.advanceTime(Duration.ofDays(1).toMillis());
        others.forEach(other -> send(meter, "a day later " + nameOf(other), other.request()));
        List<Long> leases = meter.store.leases().stream().map(GrantedLease::id).toList();
        meter.measure("all leases expire", new Command.ExpireLeases(meter.term(), leases));
    }

    private boolean send(ApplyMeter meter, String name, @Nullable Object request) {
        return commandOf(example.target(), request) instanceof Command command && meter.measure(name, command);
    }

    private static @Nullable Command commandOf(Target target, @Nullable Object request) {
        return request instanceof Record valid ? FuzzRun.commandOf(target, valid) : null;
    }

    /// Enlarges each collection that contains no other, as far as the request stays valid.
    private Object withAllLists(GoldenLog.Example of, int size, String salt) {
        Object request = of.request();
        for (Place first : Place.in(request)) {
            Place place = Place.in(request).stream()
                    .filter(each -> each.path().equals(first.path()))
                    .findFirst()
                    .orElseThrow();
            if (!place.isText()
                    && Place.in(request).stream()
                            .noneMatch(each -> !each.isText() && each.path().startsWith(place.path() + "[]"))) {
                request = Objects.requireNonNullElse(withElements(place, 0, size, salt), request);
            }
        }
        return request;
    }

    private @Nullable Object withElements(Place list, int variedText, int count, String salt) {
        Object element = elementOf(list);
        Object value = list.value() instanceof Map<?, ?> map
                ? map.values().stream().<Object>map(each -> each).findAny().orElseGet(() -> create(list.elementType(1)))
                : element;
        if (element == null || value == null) {
            return null;
        }
        List<Place> texts = textsIn(element);
        List<Object> elements = IntStream.range(0, count)
                .mapToObj(i -> switch (element) {
                    case Long _ -> (Object) (long) i;
                    case Integer _ -> i;
                    default -> texts.isEmpty() ? element : texts.get(variedText).appending(salt + i);
                })
                .filter(Objects::nonNull)
                .toList();
        return list.adding(elements, _ -> value);
    }

    private static List<Place> textsIn(@Nullable Object element) {
        return element instanceof Collection || element instanceof Map || element == null
                ? List.of()
                : Place.in(element).stream().filter(Place::isText).toList();
    }

    /// Returns an element of a collection or a key of a map, which is generated if there is none.
    private @Nullable Object elementOf(Place list) {
        Collection<?> elements = list.value() instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) list.value();
        return elements.isEmpty()
                ? create(list.elementType(0))
                : List.copyOf(elements).getLast();
    }

    private @Nullable Object create(Type type) {
        var facts = new Facts().with("", example.request());
        var known = new Generator.Known(example.target().constants(), () -> facts, facts, List.of(1L), List::getFirst);
        try {
            return new Generator(new SplittableRandom(1), known, 0).value("", type);
        } catch (Generator.GaveUp _) {
            return null;
        }
    }
}
