package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.Saga;
import io.althing.client.transaction.Target;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import org.junit.jupiter.api.Test;

/// `ctl tx show` prints what a person needs in order to finish a branch by hand.
@AlthingTest
class BranchInputTest {
    private static Branch branch(String name, String input) {
        return Branch.of(name, Target.worker("bank", "pay")).input(input);
    }

    @Test
    void theInputOfAPendingCallIsShown(TestCluster cluster, Althing althing) {
        althing.transactions()
                .start(Saga.of("small").step(branch("pay", "17 EUR")))
                .await();

        assertThat(CliRunner.of(cluster).run("tx", "show", "small").out()).contains("input of pay: 17 EUR");
    }

    @Test
    void oneInputIsShownEvenIfAllTogetherAreTooLarge(TestCluster cluster, Althing althing) {
        var open = althing.transactions().tcc("large");
        String padding = "x".repeat(65_000);
        for (int i = 0; i < 34; i++) {
            open.add(branch("b" + i, i + padding));
        }

        assertThat(althing.transactions().describe("large").await().branches()).allMatch(each -> each.isShortened());
        assertThat(CliRunner.of(cluster)
                        .run("tx", "show", "large", "--branch", "b33")
                        .out())
                .contains("input of b33: 33" + padding);
    }
}
