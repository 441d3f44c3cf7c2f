package io.althing.fuzz.operations;

import io.althing.store.data.Bytes;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Makes one request from its type alone. Most values are plain or known from the state, so that
/// requests succeed and reach deep states; a few are extreme.
final class Generator {
    /// The default of `--max-request-bytes`.
    static final int REQUEST_BYTES_MAX = 1_536 << 10;

    private static final int ATTEMPTS_MAX = 60;
    private static final Pattern NOT_WORDS = Pattern.compile("[^a-z]");
    private static final int DEPTH_MAX = 8;
    private static final List<String> COMMON_NAMES = List.of("a", "a", "a", "/a", "");
    private static final List<String> NAMES = List.of("a", "b", "c", "/a", "/b", "");
    private static final List<String> ODD_TEXTS = List.of(
            "\0", "/", ".", "..", "*", "%", ":", " ", "\n", "A", "Σ", "İ", "\uD83D\uDE00", "\uD800", "(", "\\", "'");
    private static final List<Long> PLAIN_NUMBERS =
            List.of(0L, 0L, 0L, 1L, 1L, 1L, 2L, 3L, -1L, -1L, 10L, 1_000L, 60_000L);
    private static final List<Long> EDGES = List.of(
            Long.MIN_VALUE, Long.MAX_VALUE, Long.MAX_VALUE / 1_000, (long) Integer.MIN_VALUE, (long) Integer.MAX_VALUE);

    private static final Map<Type, Class<?>> BOXES = Map.of(
            boolean.class, Boolean.class, int.class, Integer.class, long.class, Long.class, double.class, Double.class);

    /// No valid value was found.
    static final class GaveUp extends RuntimeException {
        private static final long serialVersionUID = 1L;

        GaveUp() {
            super(null, null, false, false);
        }
    }

    /// What a request can refer to.
    ///
    /// @param facts returns those of some row or earlier request
    /// @param numbers leases, and the current time and revision
    /// @param learned the values in all requests that have succeeded
    /// @param choice returns one of several kinds of operations
    record Known(
            Constants constants,
            Supplier<Facts> facts,
            Facts learned,
            List<Long> numbers,
            Function<List<Class<?>>, Class<?>> choice) {}

    private final RandomGenerator random;
    private final Known known;
    private final Facts subject;
    private final List<Facts> others;

    /// How often a number is 0, a collection is empty and a text is the commonest name.
    private final double plainShare;

    private double extremeShare;
    private int bytesLeft = REQUEST_BYTES_MAX;
    private int attemptsLeft = 5 * ATTEMPTS_MAX;
    private int depth;

    /// Makes the names in a long list differ; 0 outside of one.
    private int serial;

    Generator(RandomGenerator random, Known known, double extremeShare) {
        this.random = random;
        this.known = known;
        this.subject = known.facts.get();
        this.others = List.of(known.facts.get(), known.facts.get());
        this.plainShare = pick(List.of(0.1, 0.5, 0.8));
        this.extremeShare = extremeShare;
    }

    /// @throws GaveUp if it finds no valid one
    <T> T request(Class<T> type) {
        return type.cast(record(alternative(type)));
    }

    /// Returns a request with one other value, somewhere in it.
    ///
    /// @throws GaveUp if that is not valid
    Object variantOf(Record record) {
        RecordType shape = RecordType.of(record.getClass());
        var values = shape.fields().stream().map(field -> field.of(record)).toArray();
        if (values.length == 0) {
            return record;
        }
        int changed = random.nextInt(values.length);
        depth++;
        values[changed] = switch (values[changed]) {
            case Record part when chance(0.7) -> variantOf(part);
            case List<?> list
            when !list.isEmpty() && list.getFirst() instanceof Record && chance(0.85) -> {
                var elements = new ArrayList<Object>(list);
                int place = random.nextInt(list.size());
                elements.set(place, variantOf((Record) list.get(place)));
                yield elements;
            }
            case String text when chance(0.3) -> text + (chance(0.5) ? pick(NAMES) : pick(known.constants.texts()));
            case null, default -> field(shape.fields().get(changed));
        };
        if (shape.create(values) instanceof Record valid) {
            return valid;
        }
        throw new GaveUp();
    }

    Object value(String name, Type type) {
        bytesLeft -= 2;
        if (type instanceof ParameterizedType generic) {
            return collection(name, (Class<?>) generic.getRawType(), generic.getActualTypeArguments());
        }
        Class<?> boxed = BOXES.getOrDefault(type, (Class<?>) type);
        boolean isExtreme = chance(extremeShare);
        boolean isReusable = !isExtreme && !boxed.isEnum() && (serial == 0 || !boxed.isRecord());
        Object reused = isReusable ? reused(name, boxed) : null;
        if (boxed == String.class || boxed == Bytes.class) {
            return text(reused, isExtreme, boxed);
        }
        if (reused != null) {
            return reused;
        }
        if (boxed.isEnum()) {
            return pick(List.of(boxed.getEnumConstants()));
        }
        return boxed.isRecord() || boxed.isSealed() ? record(alternative(boxed)) : scalar(boxed, isExtreme);
    }

    private @Nullable Object reused(String name, Class<?> type) {
        String field = type.isRecord() ? "" : name;
        Object value = chance(0.75) ? subject.pick(field, type, random) : null;
        if (value == null && chance(0.5)) {
            value = (chance(0.5) ? known.learned : pick(others)).pick(field, type, random);
        }
        if (value == null && type.isRecord() && chance(0.6)) {
            value = known.constants.values().pick(field, type, random);
        }
        return value == null && chance(0.3 * (1 - plainShare)) ? subject.pick("", type, random) : value;
    }

    private Class<?> alternative(Class<?> type) {
        return known.choice.apply(RecordType.recordsOf(type));
    }

    /// Changes one field after the other until the record is valid. It keeps a change that leads to a
    /// new complaint, as the earlier check has probably passed then.
    private Object record(Class<?> type) {
        if (++depth > DEPTH_MAX) {
            throw new GaveUp();
        }
        RecordType shape = RecordType.of(type);
        var values = shape.fields().stream().map(this::field).toArray();
        var complaints = new TreeSet<String>();
        var attempt = values;
        for (int i = 0; i < ATTEMPTS_MAX && bytesLeft > 0 && attemptsLeft > 0; i++) {
            Object created = shape.create(attempt);
            if (!(created instanceof Throwable complaint)) {
                depth--;
                return created;
            }
            attemptsLeft--;
            values = complaints.add(wordsOf("" + complaint.getMessage())) || chance(0.1) ? attempt : values;
            attempt = values.clone();
            int changed = random.nextInt(values.length);
            attempt[changed] = field(shape.fields().get(changed));
        }
        throw new GaveUp();
    }

    /// Returns the beginning of a message without its numbers.
    private static String wordsOf(String text) {
        return NOT_WORDS
                .matcher(text.substring(0, Math.min(text.length(), 100)))
                .replaceAll("");
    }

    private @Nullable Object field(RecordType.Field field) {
        return field.isNullable() && chance(0.4) ? null : value(field.name(), field.type());
    }

    private Object collection(String name, Class<?> type, Type[] arguments) {
        boolean isLong = serial == 0 && chance(extremeShare);
        int count = isLong
                ? size(100_000) >> random.nextInt(8)
                : pick(depth <= 1 ? List.of(1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 0, 2, 2, 4) : List.of(0, 1, 1, 1, 2));
        count = depth > 1 && !isLong && chance(plainShare / 3) ? 0 : count;
        double share = extremeShare;
        extremeShare = isLong ? 0 : share;
        boolean isRepeated = isLong && chance(0.5);
        var elements = new ArrayList<Object>();
        var entries = new LinkedHashMap<Object, Object>();
        for (int i = 0; i < count && bytesLeft > 1_000; i++) {
            serial = isLong && !isRepeated ? i + 1 : serial;
            elements.add(isRepeated && i > 0 ? elements.getFirst() : value(name, arguments[0]));
            if (arguments.length == 2) {
                entries.put(elements.getLast(), value(name, arguments[1]));
            }
        }
        serial = isLong ? 0 : serial;
        extremeShare = share;
        if (Map.class.isAssignableFrom(type)) {
            return type == SequencedMap.class ? entries : new TreeMap<>(entries);
        }
        return type == List.class || type == Collection.class ? elements : new TreeSet<>(elements);
    }

    private Object text(@Nullable Object reused, boolean isExtreme, Class<?> type) {
        if (reused != null && serial == 0 && chance(0.93)) {
            return reused;
        }
        String text = reused == null ? word() : reused.toString();
        if (isExtreme) {
            String odd = chance(0.5) ? pick(ODD_TEXTS) : word();
            text = chance(0.6) ? text + odd + word() : odd.repeat(size(bytesLeft) / Math.max(1, odd.length()));
        } else if (reused != null || chance(0.15 * (1 - plainShare))) {
            text += (chance(0.5) ? "" : "/") + word();
        }
        text = serial == 0 ? text : text + serial;
        bytesLeft -= text.length();
        return type == String.class ? text : Bytes.utf8(text);
    }

    private String word() {
        if (chance(plainShare)) {
            return pick(COMMON_NAMES);
        }
        return chance(0.6) ? pick(NAMES) : pick(known.constants.texts());
    }

    /// Returns a size beside a limit, or any.
    private int size(int max) {
        long size = chance(0.6) ? pick(known.constants.numbers()) - random.nextInt(2) : 1L << random.nextInt(21);
        return Math.clamp(size, 0, Math.max(0, max));
    }

    private Object scalar(Class<?> type, boolean isExtreme) {
        long number = isExtreme
                ? pick(chance(0.6) ? EDGES : known.constants.numbers()) + random.nextInt(3) - 1
                : pick(type == Long.class && chance(0.4) ? known.numbers : PLAIN_NUMBERS);
        number = !isExtreme && chance(plainShare) ? 0 : number;
        return switch (type.getSimpleName()) {
            case "Boolean" -> chance(0.35);
            case "Integer" -> Math.clamp(number, Integer.MIN_VALUE, Integer.MAX_VALUE);
            case "Long" -> number;
            case "Double" -> isExtreme ? pick(List.of(Double.NaN, Double.POSITIVE_INFINITY, -1e300)) : (double) number;
            case "Duration" -> chance(0.5) ? Duration.ofSeconds(number) : Duration.ofMillis(number);
            case "UUID" -> new UUID(number, random.nextInt(4));
            default -> throw new IllegalStateException("the fuzzer cannot make a " + type);
        };
    }

    private boolean chance(double share) {
        return random.nextDouble() < share;
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
