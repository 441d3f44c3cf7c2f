package io.althing.cli.migrate.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.migrate.engine.SideComparison.Difference;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SideComparisonTest {
    /// More than twice as many as may wait for the other side.
    private static final int ITEMS = 50_000;

    /// A side that counts the items that are looked up.
    private static final class Side implements MigrationSide {
        final Map<ByteString, MigrationItem> items = new LinkedHashMap<>();
        int lookups;

        Side(IntStream numbers, IntPredicate isChanged) {
            numbers.mapToObj(number -> MigrationItem.newBuilder()
                            .setName(ByteString.copyFromUtf8(Integer.toString(number)))
                            .setFlags(isChanged.test(number) ? 1 : 0)
                            .build())
                    .forEach(item -> items.put(item.getName(), item));
        }

        @Override
        public Scan scan() {
            Iterator<List<MigrationItem>> batches =
                    Items.split(List.copyOf(items.values()), 700).iterator();
            return () -> batches.hasNext() ? batches.next() : List.of();
        }

        @Override
        public List<MigrationItem> read(List<ByteString> names) {
            lookups += names.size();
            return names.stream()
                    .map(name -> items.getOrDefault(name, Items.absent(name)))
                    .toList();
        }

        @Override
        public void release(List<MigrationItem> released) {
            throw new AssertionError("a comparison only reads");
        }

        @Override
        public long number() {
            return 0;
        }

        @Override
        public NameFeed changes(long position) {
            throw new AssertionError("a comparison needs no feed");
        }
    }

    private static List<Difference> unequal(List<MigrationItem> items, List<MigrationItem> copies) {
        return IntStream.range(0, items.size())
                .filter(i -> !items.get(i).equals(copies.get(i)))
                .mapToObj(i -> new Difference(items.get(i), copies.get(i), ""))
                .toList();
    }

    private static List<Integer> differing(Side active, Side passive) throws IOException {
        List<Integer> numbers = new ArrayList<>();
        try (var comparison = new SideComparison(active, passive, SideComparisonTest::unequal, true)) {
            while (!comparison.isDone()) {
                comparison
                        .next()
                        .forEach(each -> numbers.add(
                                Integer.parseInt(each.active().getName().toStringUtf8())));
            }
            assertThat(comparison.compared()).isEqualTo(active.items.size());
        }
        return numbers;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void findsEachDifferenceOnceAndNeedsFewLookupsIfTheOrderIsTheSame(boolean isSameOrder) throws IOException {
        var active = new Side(IntStream.range(0, ITEMS).filter(i -> i % 100 != 0), i -> i % 100 == 1);
        var passive = new Side(
                IntStream.range(0, ITEMS)
                        .map(i -> isSameOrder ? i : ITEMS - 1 - i)
                        .filter(i -> i % 100 != 2),
                _ -> false);
        assertThat(differing(active, passive).stream().sorted().toList())
                .isEqualTo(IntStream.range(0, ITEMS)
                        .filter(i -> i % 100 <= 2)
                        .boxed()
                        .toList());
        assertThat(active.lookups + passive.lookups <= ITEMS / 10).isEqualTo(isSameOrder);
    }

    @Test
    void scatteredDifferencesShareTheirWrites() throws IOException {
        var active = new Side(IntStream.range(0, ITEMS), i -> i % 100 == 0);
        var passive = new Side(IntStream.range(0, ITEMS), _ -> false);
        List<List<MigrationItem>> writes = new ArrayList<>();
        try (var comparison = new SideComparison(active, passive, SideComparisonTest::unequal, true)) {
            Pass.of(
                    comparison.asPart(
                            batch -> writes.add(
                                    batch.stream().map(Difference::active).toList()),
                            () -> {}),
                    Set.of(Part.Match.DIFFERENT),
                    _ -> {});
        }
        // Each side has 72 batches.
        assertThat(writes).hasSizeLessThan(30);
        assertThat(writes.stream().flatMap(List::stream)).hasSize(ITEMS / 100).allMatch(item -> item.getFlags() == 1);
    }

    @Test
    void theFirstCopyKeepsTheOrderAndLooksNothingUp() throws IOException {
        var passive = new Side(IntStream.empty(), _ -> false);
        assertThat(differing(new Side(IntStream.range(0, ITEMS), _ -> false), passive))
                .isEqualTo(IntStream.range(0, ITEMS).boxed().toList());
        assertThat(passive.lookups).isZero();
    }
}
