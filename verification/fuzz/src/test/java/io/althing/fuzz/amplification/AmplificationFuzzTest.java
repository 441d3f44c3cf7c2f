package io.althing.fuzz.amplification;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the search against a model of a member with planted costs, in virtual time.
@Tag("extended")
class AmplificationFuzzTest {
    private static final String GRAMMAR = """
            model = ‹Create›‹Other?›‹Read›
            Create = model CREATE «name|x» [«tags,|t${i}»] [«rows,|r${i}»]
            Other = model OTHER «text|x» [«items,|${i}»]
            Read = model READ [«filters,|f${i}»] «page=1»
            """;

    @TempDir
    Path folder;

    private long nanos;

    /// The model refuses names above 300 bytes and more than 20,000 rows. Its work has noise, and
    /// is linear except for the planted part.
    private List<Report.Entry> search(long seed, ToDoubleFunction<Sequence> planted) throws Exception {
        var random = new Random(seed);
        Subject model = (sequence, _) -> {
            boolean isCreated = sequence.size("Create.name") <= 300 && sequence.size("Create.rows") <= 20_000;
            double extra = isCreated ? planted.applyAsDouble(sequence) : 0;
            double work = 2e5 * sequence.requests() + 100 * sequence.length() + extra + random.nextInt(300_000);
            nanos += 20_000_000 + (long) Math.min(work, 1e10);
            List<Boolean> accepted = sequence.steps().stream()
                    .map(step -> isCreated || !step.times().equals("Create.times"))
                    .toList();
            return new Cost((long) sequence.length(), 0, (long) work, 0, accepted, work > 2e10 ? "it died" : "", false);
        };
        var grammar = new Grammar(GRAMMAR, random);
        List<Family> families = List.of(new Family("model", random, () -> grammar.generate("model")));
        var report = new Report(new PrintStream(OutputStream.nullOutputStream()), folder, seed, () -> nanos);
        new Search(model, families, report, () -> nanos)
                .run(Duration.ofMinutes(2).toNanos());
        report.summarize(families);
        return report.findings();
    }

    @Test
    void findsAndReducesACostThatIsQuadraticInTheSizesOfTwoRequests() throws Exception {
        for (long seed = 1; seed <= 5; seed++) {
            var findings =
                    search(seed, sequence -> 300.0 * sequence.size("Create.rows") * sequence.size("Read.filters"));

            assertThat(findings).as("seed " + seed).hasSize(1);
            Sequence saved = Sequence.parse(Files.readString(folder.resolve("seed-" + seed + "-finding-1.txt")));
            assertThat(saved.grown()).containsOnlyKeys("Create.rows", "Read.filters");
            assertThat(saved.steps()).hasSize(2);
        }
    }

    @Test
    void repeatsARequestWhoseCostIsHarmlessAlone() throws Exception {
        var findings =
                search(1, sequence -> 1e5 * Math.min(sequence.size("Read.page"), 5_000) * sequence.size("Read.times"));

        assertThat(findings).isNotEmpty();
        assertThat(findings.getFirst().sequence().grown()).containsOnlyKeys("Read.page", "Read.times");
    }

    @Test
    void linearCostsAreNoFinding() throws Exception {
        assertThat(search(1, sequence -> 2_000.0 * sequence.size("Create.rows")))
                .isEmpty();
    }

    @Test
    void nestedRepetitionsGoOnCounting() {
        Template template = Template.parse("${id} «a;|[«b,|${i}»]» «a=10» «base64|«b|x»»");

        assertThat(template.render(_ -> 2, Map.of("id", "p1"))).isEqualTo("p1 [1,2];[3,4] 20 eHg=");
    }

    /// This also fails if a rule of the grammar, or a new example, cannot be turned into a
    /// sequence.
    @Test
    void savedSequencesOfAllProtocolsGiveTheSameRequests() throws Exception {
        for (Family family : Family.all(1, List.of())) {
            for (int i = 0; i < 300; i++) {
                Sequence sequence = family.generator.get();
                for (String size : sequence.sizes().keySet()) {
                    sequence = sequence.with(size, 1 + family.random.nextInt(2));
                }

                assertThat(requests(Sequence.parse(sequence.toString())))
                        .as(sequence.toString())
                        .isEqualTo(requests(sequence));
            }
        }
    }

    private static List<String> requests(Sequence sequence) {
        return sequence.steps().stream()
                .map(step -> sequence.size(step.times())
                        + step.protocol()
                        + step.variable()
                        + step.value()
                        + step.request().render(sequence::size, Map.of()))
                .toList();
    }
}
