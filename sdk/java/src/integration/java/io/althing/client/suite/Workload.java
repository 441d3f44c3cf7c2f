package io.althing.client.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.discovery.InstanceOptions;
import io.althing.client.suite.Scenario.Stop;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.Saga;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.TransactionOptions;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The work that one [Scenario] gives to its callback, and the checks of the result. One call runs
/// the script with the scenario's ending, and all other calls are good.
sealed interface Workload {
    /// Starts the handle. Returns when the program is ready to be stopped: a handler then waits for
    /// the gate with the handle's name.
    void begin();

    /// Starts the handle again after the program has stopped.
    void resume();

    /// Returns whether the cluster has no work left for the callback.
    boolean isDone();

    /// Waits until all work is done, and checks that the ending has cost only its own call.
    void verify();

    static Workload of(Scenario scenario, ScriptedHandle handle, Operator operator) {
        String name = handle.name();
        return switch (scenario.callback()) {
            case "consume", "process", "stream" -> new Messages(scenario, handle, operator);
            case "participate" -> new Calls(scenario, handle, operator);
            case "parse", "config-listener" -> new Changes(scenario, handle, text -> operator.release(name, text));
            case "watch", "decoder", "informer-listener" ->
                new Changes(scenario, handle, text -> operator.put(name + "/key", text));
            case "service-listener" ->
                new Changes(
                        scenario,
                        handle,
                        text -> operator.althing().services().register(InstanceOptions.of(name, text, 80)));
            default -> throw new IllegalArgumentException("the suite has no workload for " + scenario.callback());
        };
    }

    private static Script tested(Scenario scenario, ScriptedHandle handle) {
        return new Script(handle.name() + "-tested", scenario.ending().name(), "");
    }

    private static void awaitLogOfFailure(Scenario scenario, ScriptedHandle handle) {
        if (scenario.ending().isFailure()) {
            String word = scenario.ending().loggedWord();
            handle.driver().awaitLog(word.isEmpty() ? tested(scenario, handle).id() : word);
        }
    }

    /// Messages for a consumer with two handlers. Quick messages come first, so that the consumer
    /// begins to prefetch. Then the tested message and a good one occupy both handlers, and further
    /// messages wait.
    record Messages(Scenario scenario, ScriptedHandle handle, Operator operator) implements Workload {
        private static final int QUICK = 4;

        private Script tested() {
            return Workload.tested(scenario, handle).after(handle.name());
        }

        private Script held() {
            return Script.good(handle.name() + "-held").after(handle.name());
        }

        private Stream<Script> numbered(int from, int to) {
            return IntStream.range(from, to).mapToObj(i -> Script.good(handle.name() + "-good" + i));
        }

        private List<Script> all() {
            return Stream.of(numbered(0, QUICK), Stream.of(tested(), held()), numbered(QUICK, QUICK + 3))
                    .flatMap(part -> part)
                    .toList();
        }

        /// A reactive stream processes one message at a time.
        private boolean isConcurrent() {
            return !scenario.callback().equals("stream");
        }

        /// A kill hits two messages at once, so it must cost neither of them its only attempt. Other
        /// ends of the process can hit a message that was delivered alone, which counts.
        private int attemptsMax() {
            return scenario.stop() instanceof Stop.Kill && isConcurrent() ? 1 : 2;
        }

        @Override
        public void begin() {
            operator.createQueue(handle.name(), attemptsMax(), all());
            resume();
            handle.awaitBegin(tested());
            if (isConcurrent()) {
                handle.awaitBegin(held());
            }
        }

        @Override
        public void resume() {
            handle.driver().call(handle.startCommand(2));
        }

        @Override
        public boolean isDone() {
            return operator.isConsumed(handle.name());
        }

        @Override
        public void verify() {
            String name = handle.name();
            boolean fails = scenario.ending().isFailure();
            Driver.await("all messages are settled", this::isDone);
            handle.driver().awaitEarlierEvents();
            assertThat(operator.deadLetters(name))
                    .as("dead letters")
                    .isEqualTo(fails ? List.of(tested().toString()) : List.of());
            for (Script script : all()) {
                boolean isFailing = fails && script.equals(tested());
                handle.awaitBegin(script);
                if (scenario.stop() instanceof Stop.Orderly) {
                    assertThat(handle.attempts(script))
                            .as("attempts of %s", script)
                            .isEqualTo(isFailing ? List.of(1, 2) : List.of(1));
                } else if (!isFailing && !handle.driver().crashesAt(scenario.stop())) {
                    // The stop may cut a handler short. Its message then runs again, with the same attempt.
                    assertThat(handle.attempts(script))
                            .as("attempts of %s", script)
                            .containsOnly(1);
                }
                if (scenario.callback().equals("process")) {
                    assertThat(operator.value(name + "/count/" + script.id()))
                            .as("effects of %s", script)
                            .isEqualTo(isFailing ? "" : "1");
                }
            }
            awaitLogOfFailure(scenario, handle);
        }
    }

    /// Two sagas for a participant with two handlers. The tested call fails only at its first attempt.
    record Calls(Scenario scenario, ScriptedHandle handle, Operator operator) implements Workload {
        /// A call waits at its gate while the rest of its batch starts and stops. The cluster must not
        /// repeat the call meanwhile.
        private static final Duration TIMEOUT = Duration.ofMinutes(10);

        private List<Script> all() {
            return Stream.of(tested(scenario, handle), Script.good(handle.name() + "-held"))
                    .map(script -> script.after(handle.name()))
                    .toList();
        }

        @Override
        public void begin() {
            resume();
            for (Script script : all()) {
                var branch = Branch.of(
                        "only", Target.worker(handle.name(), script.toString()).timeout(TIMEOUT));
                operator.althing()
                        .transactions()
                        .with(TransactionOptions.DEFAULT.timeout(TIMEOUT))
                        .start(Saga.of(script.id()).step(branch))
                        .await();
            }
            all().forEach(handle::awaitBegin);
        }

        @Override
        public void resume() {
            handle.driver().call(handle.startCommand(2));
        }

        @Override
        public boolean isDone() {
            return all().stream().allMatch(script -> operator.isCommitted(script.id()));
        }

        @Override
        public void verify() {
            Driver.await("both sagas are committed", this::isDone);
            handle.driver().awaitEarlierEvents();
            if (scenario.stop() instanceof Stop.Orderly) {
                assertThat(handle.attempts(all().getFirst()))
                        .hasSize(scenario.ending().isFailure() ? 2 : 1);
                assertThat(handle.attempts(all().getLast())).hasSize(1);
                awaitLogOfFailure(scenario, handle);
            }
        }
    }

    /// Changes for a parser or a listener, which must still get the change after the tested one.
    ///
    /// @param change changes the observed object, so that the callback gets this text
    record Changes(Scenario scenario, ScriptedHandle handle, Consumer<String> change) implements Workload {
        @Override
        public void begin() {
            Script first = Script.good(handle.name() + "-first");
            change.accept(first.toString());
            handle.driver().call(handle.startCommand(1));
            handle.awaitBegin(first);
            for (Script script : List.of(tested(scenario, handle), Script.good(handle.name() + "-last"))) {
                change.accept(script.toString());
                handle.awaitBegin(script);
            }
            awaitLogOfFailure(scenario, handle);
        }

        @Override
        public void resume() {}

        @Override
        public boolean isDone() {
            return true;
        }

        @Override
        public void verify() {}
    }
}
