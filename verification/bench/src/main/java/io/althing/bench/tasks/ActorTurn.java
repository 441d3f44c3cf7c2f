package io.althing.bench.tasks;

import io.althing.bench.system.ProcessUsage;
import io.althing.bench.turn.LoadMeter;
import io.althing.bench.turn.TurnFigures;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import io.althing.testkit.tasks.RayHead;
import io.althing.testkit.tasks.TaskProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Measures the overview's actor load, in which [TaskDriver] calls one actor. The measurement
/// begins at the first result.
public final class ActorTurn {
    /// The number of calls in a batch. It is small enough that a slow runtime completes many
    /// batches in the cold part of the measurement.
    public static final int BATCH = 256;

    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final int CPUS = Runtime.getRuntime().availableProcessors();
    private static final String DRIVER = TaskDriver.class.getName();

    private final Process driver;
    private final LoadMeter meter;
    private final Map<Long, ProcessUsage> usageByPid = new HashMap<>();
    private volatile boolean hasBegun;
    private volatile String lastMessage = "";

    private ActorTurn(ChildProgram driver, LoadMeter meter) throws IOException {
        this.driver = driver.startPiped();
        this.meter = meter;
    }

    /// Returns the name and version of the installed Ray.
    ///
    /// @throws IOException if Ray is not installed
    public static String rayVersion() throws IOException {
        if (!RayHead.isInstalled()) {
            throw new IOException("python3 cannot import Ray: pip install ray");
        }
        return ChildProgram.of("python3", "-c", "import ray; print('Ray', ray.__version__)")
                .separateErrors()
                .run()
                .output()
                .strip();
    }

    /// Starts an agent for the member at `endpoint`, and measures the load on it.
    public static TurnFigures onAlthing(Path folder, String endpoint, LoadMeter meter) throws IOException {
        Path code = RayComparison.writeCode(folder);
        try (var processes =
                new TaskProcesses(folder, ServerProgram.ofProperty().tasksClassPath(), List.of())) {
            processes.startAgent("agent", List.of(), List.of("--server=" + endpoint, "--cpus=" + CPUS));
            processes.awaitAgent("agent");
            return new ActorTurn(processes.driver(endpoint, code, DRIVER, TaskDriver.BATCHES, "" + BATCH), meter)
                    .measure();
        } catch (AssertionError e) {
            // The test kit reports a timeout as an AssertionError. Convert it, so that the other rows still run.
            throw new IOException(e.getMessage(), e);
        }
    }

    public static TurnFigures onRay(Path folder, LoadMeter meter) throws IOException {
        Path code = RayComparison.writeCode(folder);
        try (var head = new RayHead(folder, CPUS)) {
            return new ActorTurn(head.driver(code, DRIVER, TaskDriver.BATCHES, "" + BATCH), meter).measure();
        }
    }

    private TurnFigures measure() throws IOException {
        try {
            Thread.ofPlatform().daemon().start(this::readOutput);
            Polling.isTrueWithin(START_LIMIT, Duration.ofMillis(5), () -> hasBegun || !driver.isAlive());
            return meter.measure(this::usage);
        } finally {
            ChildProgram.kill(driver);
        }
    }

    private void readOutput() {
        try (var output = driver.inputReader()) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                if (line.startsWith(TaskDriver.MARK + TaskDriver.FIRST_RESULT)) {
                    hasBegun = true;
                } else if (line.startsWith(TaskDriver.MARK)) {
                    meter.succeededTogether(BATCH, Long.parseLong(line.substring(TaskDriver.MARK.length())));
                } else if (!line.startsWith("\t")) {
                    lastMessage = line;
                }
            }
        } catch (IOException e) {
            meter.failed(e.toString());
        }
    }

    /// Returns the total usage of all descendants of this process. That includes the driver,
    /// because it is part of the runtime.
    private ProcessUsage usage() throws IOException {
        if (!hasBegun || !driver.isAlive()) {
            throw new IOException("the driver makes no calls: " + lastMessage);
        }
        usageByPid.replaceAll((_, last) -> new ProcessUsage(last.cpuNanos(), 0, last.writtenBytes()));
        for (ProcessHandle process : ProcessHandle.current().descendants().toList()) {
            try {
                usageByPid.put(process.pid(), ProcessUsage.of(process.pid()));
            } catch (IOException _) {
                // An idle worker has ended. Its last known CPU time stays in the sum.
            }
        }
        return usageByPid.values().stream().reduce(ProcessUsage::plus).orElseThrow();
    }
}
