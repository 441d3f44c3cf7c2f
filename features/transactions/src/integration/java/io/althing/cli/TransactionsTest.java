package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import io.althing.client.Althing;
import io.althing.client.Waiting;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.RetryPolicy;
import io.althing.client.transaction.Saga;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.TransactionOptions;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The commands `tx`.
@AlthingTest
@Timeout(60)
class TransactionsTest {
    /// No such program is connected, so that the calls fail.
    private static final Branch STEP =
            Branch.of("pay", Target.worker("bank", "pay").timeout(Duration.ofMillis(100)));

    private static final RetryPolicy RETRY = new RetryPolicy(Duration.ofMillis(1), Duration.ofSeconds(1), 1, 0);

    private CliRunner cliRunner;

    @BeforeEach
    void connect(TestCluster cluster) {
        cliRunner = CliRunner.of(cluster);
    }

    private Ran ran(String... arguments) {
        Ran ran = cliRunner.run(arguments);
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran;
    }

    @Test
    void whatIsStuckIsFoundAndEndedByHand(Althing althing) {
        var transactions =
                althing.transactions().with(TransactionOptions.of("shop").retryPolicy(RETRY));
        transactions.start(Saga.of("order-1").step(STEP)).await();
        transactions.tcc("order-2", STEP);
        while (!ran("tx", "list", "--stuck").out().contains("order-1")) {
            LockSupport.parkNanos(1_000_000);
        }
        assertThat(ran("tx", "list", "--state", "active").out())
                .contains("order-2")
                .doesNotContain("order-1");
        assertThat(ran("tx", "list", "--limit", "1").err()).contains("--limit shows more");
        assertThat(ran("tx", "list", "--limit", "2").err()).isEmpty();
        assertThat(ran("tx", "show", "order-1").out())
                .contains("saga of shop: committing")
                .contains("pay", "pending, stuck", "worker:bank");
        // On a busy machine, an attempt can end with its timeout before the missing program is noticed.
        Waiting.until(() -> ran("tx", "show", "order-1").out().contains("no program with the name bank"));
        assertThat(ran("tx", "show", "order-1", "-o", "json").out()).contains("\"stuck\":true");
        ran("tx", "retry", "order-1");
        assertThat(cliRunner.run("tx", "resolve", "order-1", "pay").err()).contains("--reason");
        assertThat(cliRunner
                        .run("tx", "resolve", "order-1", "pay", "--reason", "paid in cash")
                        .err())
                .contains("use --yes");
        assertThat(cliRunner
                        .run("tx", "resolve", "order-1", "pay", "--work=undone", "--reason", "a mistake", "--yes")
                        .err())
                .contains("must be done, not undone");
        ran("tx", "resolve", "order-1", "pay", "--work=done", "--reason", "paid in cash", "--yes");
        assertThat(ran("tx", "show", "order-1").out()).contains("committed", "resolved");
        ran("tx", "rollback", "order-2", "--reason", "the shop is closed", "--yes");
        assertThat(ran("tx", "show", "order-2").out()).contains("rolled-back, the shop is closed");
        assertThat(cliRunner
                        .run("tx", "commit", "order-2", "--reason", "a mistake", "--yes")
                        .err())
                .contains("already decided");
        assertThat(ran("audit").out()).contains("transaction.resolve", "transaction.rollback", "paid in cash");
    }

    @Test
    void wrongArgumentsAreExplained() {
        assertThat(cliRunner.run("tx", "list", "--state", "odd").err())
                .contains("active, committing, rolling-back, committed, rolled-back");
        assertThat(cliRunner.run("tx", "show", "none").err()).contains("there is no transaction none");
    }
}
