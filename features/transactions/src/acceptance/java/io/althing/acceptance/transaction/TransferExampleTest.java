package io.althing.acceptance.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.example.transfer.run.ExampleRun;
import io.althing.example.transfer.run.RunOptions;
import io.althing.testkit.database.DatabaseKind;
import io.althing.testkit.process.ServerProgram;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Short runs of `./althing example transfer --chaos` and `order --chaos`.
@Timeout(300)
@Tag("thorough")
class TransferExampleTest {
    private static final int TRANSACTIONS = 100 * Integer.getInteger("althing.effort", 1);

    /// With this seed, the first process that is killed is a member, and the second one a service.
    private static final long SEED = 8;

    @ParameterizedTest
    @ValueSource(strings = {"transfer", "order"})
    void eachEffectHappensOnceOrIsUndoneWhileProcessesAreKilled(String scenario) throws Exception {
        assumeTrue(
                scenario.equals("transfer") || Integer.getInteger("althing.effort", 1) > 1, "needs -Dalthing.effort=2");
        Optional<String> missing = DatabaseKind.missing(ExampleRun.DATABASES.toArray(DatabaseKind[]::new));
        assumeTrue(missing.isEmpty(), () -> missing.orElseThrow());
        List<String> lines = new CopyOnWriteArrayList<>();
        RunOptions options = new RunOptions(scenario, TRANSACTIONS, true, SEED);
        try (ExampleRun run = new ExampleRun(options, ServerProgram.ofProperty().forShortRuns(), lines::add)) {
            assertThat(run.run()).as(() -> String.join("\n", lines)).isTrue();
        }
        assertThat(lines).anyMatch(line -> line.contains("members="));
    }
}
