package io.althing.platform.differential;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Draws the values at which two implementations of a field most often differ: the extremes of its
/// type, the values beside zero and each limit, and texts that need escaping.
///
/// ```
/// var boundaries = new Boundaries(random);
/// int count = boundaries.sometimes(10, () -> boundaries.integer(32));  // also 31, 32, 33, 0, -1 ...
/// Map<String, Object> body = boundaries.inOneField(usualBody, 128);
/// ```
public record Boundaries(Random random) {
    private static final int RARITY = 6;

    /// The number of a field that a later version of a Protobuf message could add.
    private static final int FUTURE_FIELD = 1_000;

    private static final List<String> TEXTS = List.of(
            "", " ", " a", "a ", "a b", "A", "中", "😀", "a/b", "a.b", "a:b", "a,b", "a-b_c", "a%b", "a+b", "a=b&c",
            "a\"b", "a\\b", "a\nb", "*", "null", "0");

    /// Returns the usual value in five of six draws, so that most requests still succeed.
    public <T> T sometimes(T usual, Supplier<? extends T> boundary) {
        return random.nextInt(RARITY) == 0 ? boundary.get() : usual;
    }

    /// Returns an extreme of `int`, or 0 or one of the limits, or a number directly beside these.
    public int integer(int... limits) {
        long drawn = near(IntStream.of(limits).asLongStream(), Integer.MIN_VALUE, Integer.MAX_VALUE);
        return Math.clamp(drawn, Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    /// Returns the same kinds of values as [#integer] for a `long`, and the first that needs more
    /// than an `int`.
    public long number(long... limits) {
        return near(LongStream.of(limits), Long.MIN_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE + 1L);
    }

    private long near(LongStream limits, long... extremes) {
        long[] all = LongStream.concat(
                        LongStream.concat(LongStream.of(0), limits)
                                .flatMap(each -> LongStream.of(each - 1, each, each + 1)),
                        LongStream.of(extremes))
                .toArray();
        return all[random.nextInt(all.length)];
    }

    /// Returns a tiny or huge fraction, or one at or beside 0 or a limit.
    public double fraction(int... limits) {
        return integer(limits) + Differential.pick(random, 0.0, 0.0, 0.001, -0.001);
    }

    /// Returns an empty or oddly spelled text, or letters whose number is at or beside a limit.
    public String text(int... lengthLimits) {
        if (lengthLimits.length > 0 && random.nextInt(3) == 0) {
            return "x".repeat(lengthLimits[random.nextInt(lengthLimits.length)] + random.nextInt(-1, 2));
        }
        return pick(TEXTS);
    }

    /// Returns a copy of a JSON object or of parameters in which one field, at any depth, is missing
    /// or has a boundary value of its type, or which has one field more than any version knows.
    ///
    /// @param mayChange selects the fields that may be drawn, by name
    /// @param limits the limits of numbers and lengths that either system has
    public Map<String, Object> inOneField(Map<String, ?> fields, Predicate<String> mayChange, int... limits) {
        Map<String, Object> copy = new TreeMap<>(fields);
        List<String> names = copy.keySet().stream().filter(mayChange).toList();
        if (names.isEmpty() || random.nextInt(20) == 0) {
            copy.put("futureField", "x");
        } else {
            copy.compute(pick(names), (_, value) -> random.nextInt(10) == 0 ? null : like(value, mayChange, limits));
        }
        return copy;
    }

    private Object like(Object value, Predicate<String> mayChange, int[] limits) {
        return switch (value) {
            case Boolean flag -> !flag;
            case Integer _ -> integer(limits);
            case Long _ -> number(IntStream.of(limits).asLongStream().toArray());
            case Double _ -> fraction(limits);
            case List<?> list when list.isEmpty() -> list;
            case List<?> list ->
                switch (random.nextInt(4)) {
                    case 0 -> List.of();
                    case 1 -> Stream.concat(list.stream(), list.stream()).toList();
                    default -> List.of(like(list.getFirst(), mayChange, limits));
                };
            case Map<?, ?> map -> {
                Map<String, Object> inner = new TreeMap<>();
                map.forEach((name, each) -> inner.put(name.toString(), each));
                yield inOneField(inner, mayChange, limits);
            }
            default -> text(limits);
        };
    }

    /// Does the same for a Protobuf message. Its descriptor names the fields, so a field is drawn
    /// even if the generator never sets it.
    public Message inOneField(Message message, Predicate<String> mayChange, int... limits) {
        Message.Builder copy = message.toBuilder();
        List<FieldDescriptor> fields = message.getDescriptorForType().getFields().stream()
                .filter(each -> mayChange.test(each.getName()))
                .filter(each -> each.getContainingOneof() == null
                        || each.getJavaType() != FieldDescriptor.JavaType.MESSAGE
                        || message.hasField(each))
                .toList();
        if (fields.isEmpty() || random.nextInt(20) == 0) {
            var future = UnknownFieldSet.Field.newBuilder().addVarint(1).build();
            return copy.setUnknownFields(UnknownFieldSet.newBuilder()
                            .addField(FUTURE_FIELD, future)
                            .build())
                    .build();
        }
        FieldDescriptor field = pick(fields);
        if (!field.isRepeated()) {
            return copy.setField(field, like(field, message.getField(field), mayChange, limits))
                    .build();
        }
        List<Object> elements = new ArrayList<>((List<?>) message.getField(field));
        if (!elements.isEmpty() && limits.length > 0 && random.nextInt(6) == 0) {
            elements = Collections.nCopies(text(limits).length(), elements.getFirst());
        } else if (!elements.isEmpty()) {
            int index = random.nextInt(elements.size());
            elements.set(index, like(field, elements.get(index), mayChange, limits));
        } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            elements.add(copy.newBuilderForField(field).build());
        }
        return copy.setField(field, elements).build();
    }

    private Object like(FieldDescriptor field, Object value, Predicate<String> mayChange, int[] limits) {
        return switch (field.getJavaType()) {
            case MESSAGE -> inOneField((Message) value, mayChange, limits);
            case BYTE_STRING -> ByteString.copyFromUtf8(text(limits));
            case FLOAT -> (float) fraction(limits);
            case ENUM ->
                field.getEnumType()
                        .findValueByNumberCreatingIfUnknown(
                                random.nextInt(field.getEnumType().getValues().size() + 1));
            default -> like(value, mayChange, limits);
        };
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
