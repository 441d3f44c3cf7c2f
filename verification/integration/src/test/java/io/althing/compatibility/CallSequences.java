package io.althing.compatibility;

import io.althing.platform.differential.Difference;
import io.althing.platform.differential.Differential;
import io.althing.platform.differential.ListedDifferences;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Gatherers;

/// Compares sequences of calls with a server that applies writes in the background, as Nacos and
/// Apollo do. A read is therefore repeated for a while before its difference counts.
public final class CallSequences {
    private static final Duration SETTLING_MAX = Duration.ofSeconds(Long.getLong("differential.settling", 10));
    private static final int CONCURRENT_CASES = 12;

    /// One call.
    ///
    /// @param name a word that identifies the kind of call in reports and in lists of differences
    /// @param method an HTTP method, or another word that the [Client] understands
    public record Step(String name, boolean isRead, String method, String target, String body) {
        @Override
        public String toString() {
            return String.join(" ", name, method, target, body).strip();
        }
    }

    /// The client of one server for one sequence.
    public interface Client extends AutoCloseable {
        /// Returns the normalised result. Its entry `status` is 200 if the call has succeeded.
        Map<String, Object> run(Step step);

        @Override
        default void close() {}
    }

    private final Supplier<ListedDifferences> listed;
    private final Function<String, Client> original;
    private final Function<String, Client> ours;

    /// The functions create a client whose data is separated from other runs by the given name.
    public CallSequences(Class<?> test, Function<String, Client> original, Function<String, Client> ours) {
        this.listed = () -> ListedDifferences.read(test, "intended-differences.txt");
        this.original = original;
        this.ours = ours;
    }

    /// Compares generated sequences.
    ///
    /// @param generator returns groups of steps, which shrinking removes only as a whole
    public void check(int cases, Function<Random, List<List<Step>>> generator) {
        Differential.inBatches(
                        generator,
                        CONCURRENT_CASES,
                        batch -> batch.stream()
                                .gather(Gatherers.mapConcurrent(CONCURRENT_CASES, this::compare))
                                .toList())
                .allowing(listed.get())
                .shrinkingBy(Differential::shorterLists)
                .check(cases);
    }

    private List<Difference> compare(List<List<Step>> groups) {
        String name = "case" + UUID.randomUUID().toString().substring(0, 8);
        ListedDifferences intended = listed.get();
        List<Difference> all = new ArrayList<>();
        try (Client left = original.apply(name);
                Client right = ours.apply(name)) {
            for (Step step : groups.stream().flatMap(List::stream).toList()) {
                List<Difference> last = new ArrayList<>();
                Polling.isTrueWithin(SETTLING_MAX, Duration.ofMillis(400), () -> {
                    last.clear();
                    last.addAll(differences(step, left.run(step), right.run(step)));
                    return !step.isRead() || last.stream().allMatch(intended::allows);
                });
                all.addAll(last);
                if (!step.isRead() && last.stream().anyMatch(each -> each.path().equals("/outcome"))) {
                    // Only one server has accepted the write, so later results are not comparable.
                    break;
                }
            }
        }
        return all;
    }

    private static List<Difference> differences(Step step, Map<String, Object> original, Map<String, Object> ours) {
        return original.get("status").equals(200) == ours.get("status").equals(200)
                ? Difference.between(step, original, ours)
                : List.of(new Difference(step.toString(), "/outcome", original.toString(), ours.toString()));
    }
}
