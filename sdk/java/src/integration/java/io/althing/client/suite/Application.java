package io.althing.client.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.coordination.LockState;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/// A program that uses every capability of an SDK at once, and must keep working through a fault.
final class Application {
    private final Driver driver;
    private final List<String> rounds = new ArrayList<>();
    private final long token;
    private long confirmedWrites;
    private long unknownWrites;

    Application(Driver driver, Operator operator, Path folder) {
        this.driver = driver;
        operator.createTopic(driver.name());
        operator.release(driver.name(), "first");
        token = driver.number("lock @lock @");
        driver.call("campaign @election @ me");
        driver.call("watch @watch @/sum " + operator.revision());
        driver.call("follow @config @ settings @ " + folder.resolve(driver.name()));
        driver.call("discover @view @");
        driver.call("participate @worker @-worker");
        driver.call("process @steps @ @");
        driver.call("consume @messages @-out @");
    }

    /// Writes during a fault. The write may fail, but its error must tell the truth.
    void write() {
        String response = driver.attempt("add @/sum 1");
        confirmedWrites += response.startsWith("ok") ? 1 : 0;
        unknownWrites += response.startsWith("error unknown") ? 1 : 0;
    }

    /// Checks that each handle still works, and has neither missed nor repeated anything.
    void check(Operator operator) {
        String round = "round" + rounds.size();
        rounds.add(round);

        long sum = driver.number("add @/sum 1");
        confirmedWrites++;
        assertThat(sum).isBetween(confirmedWrites, confirmedWrites + unknownWrites);
        driver.awaitEvent("@watch", "put @/sum " + sum + " .*");
        assertThat(driver.events("@watch"))
                .map(each -> Long.valueOf(each.split(" ", -1)[2]))
                .isEqualTo(LongStream.rangeClosed(1, sum).boxed().toList());

        operator.release(driver.name(), round);
        driver.awaitState("@config", "config " + round);

        driver.call("register @" + round + " @ " + round + " 80");
        driver.awaitState("@view", "instances " + String.join(":80 ", rounds) + ":80");

        driver.call("publish @ " + round);
        String run = operator.checkSteps(driver.name(), rounds).getLast();
        driver.awaitEvent("@messages", "message " + run + " .*");
        assertThat(driver.call("outcome " + run)).isEqualTo("committed");

        for (String handle : List.of("@lock", "@election")) {
            assertThat(driver.call("held " + handle)).isEqualTo("true");
            assertThat(driver.events(handle)).isEmpty();
        }
        assertThat(operator.lock(driver.name()).holders())
                .map(LockState.Holder::token)
                .containsExactly(token);
        assertThat(driver.call("leader @")).isEqualTo("me");
    }
}
