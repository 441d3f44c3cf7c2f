package io.althing.platform.differential;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Compares Althing with an original system on generated cases. A failure reports each kind of
/// difference once, with its seed and a shrunk case.
///
/// ```
/// Differential.of(Calls::generate, calls -> Difference.between("run", real.run(calls), ours.run(calls)))
///         .allowing(ListedDifferences.read(getClass(), "intended-differences.txt"))
///         .shrinkingBy(Differential::shorterLists)
///         .check(100);
/// ```
///
/// Three system properties override a test's choices: `differential.seed` is the first seed,
/// `differential.cases` the number of cases, and `differential.shrinks` the number of cases that
/// shrinking may run in total. With `-Ddifferential.verbose=true`, every difference is printed.
///
/// @param <C> a case, such as a list of calls or a configuration. The report prints its `toString`.
public final class Differential<C> {
    private static final int SHRINKS_MAX = Integer.getInteger("differential.shrinks", 300);

    /// Runs its input on both systems, normalises the results and returns their differences. A case
    /// can run several times, so each run needs an empty state or fresh names.
    @FunctionalInterface
    public interface Comparison<I, D> {
        List<D> run(I input) throws Exception;
    }

    private record Finding<C>(long seed, C example, Difference difference) {}

    private final Function<Random, C> generator;
    private final int batchSize;
    private final Comparison<List<C>, List<Difference>> comparison;
    private ListedDifferences listed = ListedDifferences.parse("");
    private Function<C, Stream<C>> smallerCases = _ -> Stream.empty();
    private int shrinks;

    private Differential(
            Function<Random, C> generator, int batchSize, Comparison<List<C>, List<Difference>> comparison) {
        this.generator = generator;
        this.batchSize = batchSize;
        this.comparison = comparison;
    }

    public static <C> Differential<C> of(Function<Random, C> generator, Comparison<C, Difference> comparison) {
        return new Differential<>(generator, 1, cases -> List.of(comparison.run(cases.getFirst())));
    }

    /// Compares several cases at once, for systems that are slow to start. The comparison returns
    /// one list of differences for each case, in the order of the cases.
    public static <C> Differential<C> inBatches(
            Function<Random, C> generator, int batchSize, Comparison<List<C>, List<Difference>> comparison) {
        return new Differential<>(generator, batchSize, comparison);
    }

    public Differential<C> allowing(ListedDifferences listed) {
        this.listed = listed;
        return this;
    }

    /// Sets the function that proposes strictly smaller variants of a case, the smallest first.
    public Differential<C> shrinkingBy(Function<C, Stream<C>> smallerCases) {
        this.smallerCases = smallerCases;
        return this;
    }

    /// Returns the list without each half, then without each quarter, down to single elements.
    public static <T> Stream<List<T>> shorterLists(List<T> list) {
        return Stream.iterate(Math.ceilDiv(list.size(), 2), size -> size > 0, size -> size / 2)
                .flatMap(size -> IntStream.iterate(list.size(), end -> end > 0, end -> end - size)
                        .mapToObj(end -> {
                            List<T> rest = new ArrayList<>(list);
                            rest.subList(Math.max(0, end - size), end).clear();
                            return rest;
                        }));
    }

    @SafeVarargs
    public static <T> T pick(Random random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /// Compares the given number of cases, multiplied by the property `althing.effort`.
    ///
    /// @throws AssertionError if there is a difference that is not listed
    public void check(int cases) {
        int count = Integer.getInteger("differential.cases", cases * Integer.getInteger("althing.effort", 1));
        long first = Long.getLong("differential.seed", 1);
        Map<String, Finding<C>> findings = new LinkedHashMap<>();
        int failed = 0;
        for (List<Long> seeds : batches(LongStream.range(first, first + count).boxed())) {
            // The first numbers of a Random are almost equal for neighbouring seeds.
            List<C> batch = seeds.stream()
                    .map(seed -> generator.apply(new Random(new SplittableRandom(seed).nextLong())))
                    .toList();
            List<List<Difference>> results = unlistedDifferences(batch);
            for (int i = 0; i < batch.size(); i++) {
                failed += results.get(i).isEmpty() ? 0 : 1;
                for (Difference each : results.get(i)) {
                    if (Boolean.getBoolean("differential.verbose")) {
                        System.out.println("Found with seed " + seeds.get(i) + ": " + each);
                    }
                    findings.putIfAbsent(each.kind(), new Finding<>(seeds.get(i), batch.get(i), each));
                }
            }
        }
        System.out.printf("%d of %d cases agree.%n%s", count - failed, count, listed);
        if (failed > 0) {
            // Shrinking can outlast the test's timeout, so the findings are printed before it.
            findings.values().forEach(each -> System.out.println("Seed " + each.seed + ": " + each.difference));
            throw new AssertionError("%d of %d cases differ. Repeat one with -Ddifferential.seed=N"
                            .formatted(failed, count)
                    + " -Ddifferential.cases=1.\n"
                    + report(findings.values().stream().map(this::shrink).toList()));
        }
    }

    private <T> Iterable<List<T>> batches(Stream<T> all) {
        return all.gather(Gatherers.<T>windowFixed(batchSize)).toList();
    }

    /// An exception counts as a difference that no list allows, so that it hides no other finding.
    private List<List<Difference>> unlistedDifferences(List<C> batch) {
        try {
            return comparison.run(batch).stream()
                    .map(all ->
                            all.stream().filter(each -> !listed.allows(each)).toList())
                    .toList();
        } catch (Exception e) {
            e.printStackTrace(System.out);
            var failure = new Difference(e.getClass().getName() + " in the comparison", "", "?", e.toString());
            return batch.stream().map(_ -> List.of(failure)).toList();
        }
    }

    private Finding<C> shrink(Finding<C> finding) {
        for (List<C> batch : batches(smallerCases.apply(finding.example).limit(SHRINKS_MAX - shrinks))) {
            shrinks += batch.size();
            List<List<Difference>> results = unlistedDifferences(batch);
            for (int i = 0; i < batch.size(); i++) {
                for (Difference each : results.get(i)) {
                    if (each.kind().equals(finding.difference.kind())) {
                        return shrink(new Finding<>(finding.seed, batch.get(i), each));
                    }
                }
            }
        }
        return finding;
    }

    /// Prints each case once, below all differences that it is the example of.
    private String report(List<Finding<C>> findings) {
        Map<String, String> differencesByCase = new LinkedHashMap<>();
        for (Finding<C> each : findings) {
            String example = each.example instanceof List<?> steps
                    ? steps.stream().map(String::valueOf).collect(Collectors.joining("\n"))
                    : each.example.toString();
            differencesByCase.merge(
                    "in this case of seed " + each.seed + ":\n" + example.indent(4),
                    each.difference + "\n",
                    String::concat);
        }
        return differencesByCase.entrySet().stream()
                .map(entry -> entry.getValue() + entry.getKey())
                .collect(Collectors.joining("\n"));
    }
}
