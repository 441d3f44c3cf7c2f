package io.althing.platform.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.store.data.Bytes;
import io.althing.store.data.WorkBudget;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ValueCodecTest {
    enum Colour {
        RED,
        GREEN
    }

    enum LaterColour {
        @Since(2)
        BLUE,
        @StoredAs("GREEN")
        LIME,
        RED
    }

    sealed interface Figure {
        record Dot() implements Figure {}

        sealed interface Closed extends Figure {}

        @Since(3)
        record Circle(double radius) implements Closed {}
    }

    record Everything(
            boolean flag,
            int small,
            long large,
            String text,
            Bytes bytes,
            Duration duration,
            Colour colour,
            List<Figure> figures,
            Set<Long> numbers,
            Map<String, List<String>> sorted,
            SequencedMap<String, Boolean> ordered,
            @Nullable String optional) {}

    record Item(String name, long count) {}

    record LaterItem(String name, long count, @Since(2) long quota) {}

    record Positive(long number) implements Validated {
        @Override
        public void validate() {
            if (number <= 0) {
                throw new IllegalArgumentException("not positive");
            }
        }
    }

    record Order(List<Positive> amounts) {}

    record Tree(List<Tree> children) {}

    record LateColour(@Since(2) Colour colour) {}

    private static Everything everything(List<Long> numbers, List<String> names, @Nullable String optional) {
        var lists = new LinkedHashMap<String, List<String>>();
        names.forEach(name -> lists.put(name, List.of("", name)));
        var ordered = new LinkedHashMap<String, Boolean>();
        ordered.put("z", true);
        ordered.put("a", false);
        return new Everything(
                true,
                -1,
                Long.MIN_VALUE,
                "é",
                Bytes.utf8("\0"),
                Duration.ofMillis(-1500),
                Colour.GREEN,
                List.of(new Figure.Dot(), new Figure.Circle(0.5)),
                new LinkedHashSet<>(numbers),
                lists,
                ordered,
                optional);
    }

    @Test
    void aLaterFieldIsChargedOnlyIfItIsPresent() {
        long ofOlderBuild = stepsToDecode(Item.class, new Item("a", 0));

        assertThat(stepsToDecode(LaterItem.class, new LaterItem("a", 0, 0))).isEqualTo(ofOlderBuild);
        assertThat(stepsToDecode(LaterItem.class, new LaterItem("a", 0, 7))).isEqualTo(ofOlderBuild + 1);
    }

    private static <T> long stepsToDecode(Class<T> type, T value) {
        var codec = new ValueCodec<>(type);
        WorkBudget budget = WorkBudget.forRead();
        codec.decode(codec.encode(value).bytes(), budget);
        return budget.usedSteps();
    }

    @Test
    void everyTypeComesBackAndHasTheseBytesForEver() {
        var codec = new ValueCodec<>(Everything.class);
        var value = everything(List.of(2L, 1L), List.of("b", "a"), "");
        Encoded encoded = codec.encode(value);
        assertThat(codec.decode(encoded.bytes())).isEqualTo(value);
        assertThat(codec.decode(encoded.bytes()).ordered().keySet()).containsExactly("z", "a");
        assertThat(encoded.level()).isEqualTo(3);
        assertThat(ValueCodec.sizeOf(value)).isEqualTo(encoded.bytes().length());
        assertThat(HexFormat.of().formatHex(encoded.bytes().array()))
                .isEqualTo("0101020103ffffffffffffffffff010402c3a905010006038094ebdc03072c9108023e4300604f"
                        + "013fe000000000000000090202040a020161020001610162020001620b02017a010161000c00");
    }

    @Test
    void theOrderOfASetOrAMapDoesNotChangeTheBytes() {
        var codec = new ValueCodec<>(Everything.class);
        var value = everything(List.of(1L, 2L), List.of("a", "b"), null);
        assertThat(codec.encode(value)).isEqualTo(codec.encode(everything(List.of(2L, 1L), List.of("b", "a"), null)));
        assertThat(codec.decode(codec.encode(value).bytes()).optional()).isNull();
    }

    @Test
    void aNewFieldChangesNeitherBytesNorLevelUntilItIsUsed() {
        var earlier = new ValueCodec<>(Item.class);
        var later = new ValueCodec<>(LaterItem.class);
        Encoded old = earlier.encode(new Item("a", 1));
        assertThat(later.encode(new LaterItem("a", 1, 0))).isEqualTo(old);
        assertThat(later.decode(old.bytes())).isEqualTo(new LaterItem("a", 1, 0));
        assertThat(ValueCodec.levelOf(later.encodeRequest(new LaterItem("a", 1, 5))))
                .isEqualTo(2);
        assertThatThrownBy(() ->
                        earlier.decode(later.encode(new LaterItem("a", 1, 5)).bytes()))
                .hasMessageContaining("has the field 3, which this build does not know");
    }

    record Palette(@Lazy List<Colour> colours, String name) {}

    record LaterPalette(@Lazy List<LaterColour> colours, String name) {}

    @Test
    void aLazyListDecodesOnlyTheElementsThatAreRead() {
        var later = new LaterPalette(List.of(LaterColour.BLUE, LaterColour.RED), "flag");
        var codec = new ValueCodec<>(LaterPalette.class);
        Encoded encoded = codec.encode(later);

        assertThat(encoded.level()).isEqualTo(2);
        assertThat(codec.decode(encoded.bytes())).isEqualTo(later);
        Palette earlier = new ValueCodec<>(Palette.class).decode(encoded.bytes());
        assertThat(earlier.colours().get(1)).isEqualTo(Colour.RED);
        assertThatThrownBy(() -> earlier.colours().get(0)).hasMessageContaining("does not know");
    }

    record Pages(@Lazy List<String> texts, String name) {}

    @Test
    void theLengthOfALazyElementMayTakeAnyNumberOfBytes() {
        var pages = new Pages(List.of("", "a".repeat(126), "b".repeat(127), "c".repeat(20_000), "d"), "book");
        var codec = new ValueCodec<>(Pages.class);

        assertThat(codec.decode(codec.encode(pages).bytes())).isEqualTo(pages);
    }

    @Test
    void constantsCanBeReorderedAndRenamed() {
        var earlier = new ValueCodec<>(Colour.class);
        var later = new ValueCodec<>(LaterColour.class);
        assertThat(later.decode(earlier.encode(Colour.RED).bytes())).isEqualTo(LaterColour.RED);
        assertThat(later.decode(earlier.encode(Colour.GREEN).bytes())).isEqualTo(LaterColour.LIME);
        assertThat(later.encode(LaterColour.BLUE).level()).isEqualTo(2);
        assertThatThrownBy(() -> earlier.decode(later.encode(LaterColour.BLUE).bytes()))
                .hasMessageContaining("which this build does not know");
    }

    @Test
    void requestsAreValidatedAndStoredDataIsNot() {
        var codec = new ValueCodec<>(Order.class);
        var order = new Order(List.of(new Positive(1), new Positive(-1)));
        assertThatThrownBy(() -> codec.encodeRequest(order)).hasMessage("not positive");
        assertThat(codec.decode(codec.encode(order).bytes())).isEqualTo(order);
    }

    @Test
    void typesThatCannotLastAreRefusedWithTheReason() {
        assertThatThrownBy(() -> new ValueCodec<>(Tree.class).shape()).hasMessageContaining("contains itself");
        assertThatThrownBy(() -> new ValueCodec<>(LateColour.class).shape()).hasMessageContaining("must be @Nullable");
        assertThatThrownBy(() -> new ValueCodec<>(Object.class).shape()).hasMessageContaining("use records");
    }

    private record Labelled(SortedMap<String, String> labels) {}

    @Test
    void anElementOfALargeSortedMapCostsMoreStepsThanOneOfASmallMap() {
        assertThat(stepsToDecode(100)).isEqualTo(1 + 100 * 2);
        assertThat(stepsToDecode(8_192)).isEqualTo(1 + 8_192 * 9);
    }

    private static long stepsToDecode(int count) {
        var labels = new TreeMap<String, String>();
        IntStream.range(0, count).forEach(i -> labels.put("k" + i, ""));
        var codec = new ValueCodec<>(Labelled.class);
        var budget = WorkBudget.forRead();
        var _ = codec.decode(codec.encode(new Labelled(labels)).bytes(), budget);
        budget.end();
        return budget.entryBytes();
    }
}
