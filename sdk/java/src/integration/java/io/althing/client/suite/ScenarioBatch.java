package io.althing.client.suite;

import io.althing.client.suite.Scenario.Stop;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Runs scenarios that have the same stop side by side in one driver, so that they share that stop.
final class ScenarioBatch {
    /// The processing time is longer than any wait of the suite, so a message that is never settled
    /// fails its scenario.
    static final String OPTIONS = "timeout=60 ttl=600";

    /// How long a stop may proceed before the handlers continue. The verdict does not depend on this
    /// time: it only makes it likely that the handlers end during the stop.
    private static final Duration HEAD_START = Duration.ofMillis(300);

    private record Running(Scenario scenario, ScriptedHandle handle, Workload workload) {}

    private final Driver driver;
    private final Stop stop;
    private final List<Running> all = new ArrayList<>();

    ScenarioBatch(Driver driver, Operator operator, Path folder, List<Scenario> scenarios) {
        this.driver = driver;
        this.stop = scenarios.getFirst().stop();
        for (Scenario scenario : scenarios) {
            String name = "%s-%03d".formatted(driver.name(), all.size());
            var handle = new ScriptedHandle(driver, scenario.callback(), name, folder);
            all.add(new Running(scenario, handle, Workload.of(scenario, handle, operator)));
        }
    }

    void run() throws IOException {
        connect();
        each(running -> running.workload().begin());
        stop();
        if (stop != Stop.Orderly.NEVER) {
            each(running -> running.workload().resume());
        }
        each(running -> running.workload().verify());
        driver.disconnect();
    }

    private void connect() {
        driver.connect(IntStream.of(0), OPTIONS);
    }

    private void stop() throws IOException {
        switch (stop) {
            case Stop.Orderly.NEVER -> openGates(all);
            case Stop.Orderly.CLOSE_HANDLE ->
                each(running -> close("stop " + running.handle().name(), List.of(running)));
            case Stop.Orderly.CLOSE_CLIENT -> {
                close("close", all);
                connect();
            }
            case Stop.Exit(String how) -> {
                driver.call("exit " + how);
                replaceEndingProcess();
            }
            case Stop.Signal(String name) -> {
                driver.signal(name);
                replaceEndingProcess();
            }
            case Stop.Kill() -> {
                driver.restart();
                openGates(all);
                connect();
            }
        }
    }

    private void close(String command, List<Running> closed) {
        driver.send(command);
        Polling.isTrueWithin(HEAD_START, driver::hasResponse);
        openGates(closed);
        driver.result();
    }

    /// A program may end or continue after its main function has ended. If it continues, it gets
    /// the time to process its messages, or to ruin them.
    private void replaceEndingProcess() throws IOException {
        Polling.isTrueWithin(HEAD_START, () -> !driver.isAlive());
        openGates(all);
        Driver.await(
                "the program has ended, or has done its work",
                () -> !driver.isAlive()
                        || all.stream().allMatch(running -> running.workload().isDone()));
        driver.restart();
        connect();
    }

    private static void openGates(List<Running> opened) {
        opened.forEach(running -> running.handle().open(running.handle().name()));
    }

    private void each(Consumer<Running> action) {
        for (Running running : all) {
            try {
                action.accept(running);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        running.scenario() + " (" + running.handle().name() + "): " + e.getMessage(), e);
            }
        }
    }
}
