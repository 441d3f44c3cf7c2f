package io.althing.testkit;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerCommand;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Runs each member of a [TestCluster] as a process of the built server program.
final class ProcessMembers implements ClusterMembers {
    private static final int LOG_LINES = 15;

    final List<String> jvmOptions = new ArrayList<>();
    final List<Path> plugins = new ArrayList<>();

    /// The folder with `althing.jar`; null for the one that the property `althing.program` names.
    @Nullable
    Path programFolder;

    /// The warm-up is off, so that a test that restarts a member under load need not wait for it.
    final Map<String, String> environment = new HashMap<>(Map.of("ALTHING_WARM_UP", "0"));

    ServerCommand command = _ -> forShortTests();

    private final ClusterLayout layout;

    /// The latest process of each member, which may have ended.
    private final Map<Integer, Process> processes = new ConcurrentSkipListMap<>();

    private final Set<Integer> paused = new ConcurrentSkipListSet<>();

    ProcessMembers(ClusterLayout layout) {
        this.layout = layout;
    }

    @Override
    public void start(int member, List<String> flags) {
        try {
            ChildProgram program = command.of(member).arguments("serve").arguments(flags);
            if (flags.stream().anyMatch(flag -> flag.startsWith("--warm-up"))) {
                program.environment("ALTHING_WARM_UP", "");
            }
            processes.put(member, program.logTo(layout.log(member)).start().process());
        } catch (IOException e) {
            throw new UncheckedIOException("member " + member + " cannot start", e);
        }
    }

    private ChildProgram forShortTests() throws IOException {
        return (programFolder == null ? ServerProgram.ofProperty() : ServerProgram.in(programFolder))
                .forShortRuns()
                .with(jvmOptions, plugins)
                .command(List.of())
                .environment(environment);
    }

    Process process(int member) {
        Process process = processes.get(member);
        if (process == null) {
            throw new IllegalStateException("member " + member + " has never been started");
        }
        return process;
    }

    @Override
    public boolean isRunning(int member) {
        Process process = processes.get(member);
        return process != null && process.isAlive();
    }

    @Override
    public boolean isReady(int member) {
        return MemberPages.isHealthy(layout.url(member));
    }

    @Override
    public int leader() {
        return processes.keySet().stream()
                .filter(member ->
                        isRunning(member) && !paused.contains(member) && MemberPages.isLeader(layout.url(member)))
                .findFirst()
                .orElse(-1);
    }

    @Override
    public void pause(int member) {
        signal(member, "STOP");
        paused.add(member);
    }

    @Override
    public void resume(int member) {
        if (paused.remove(member)) {
            signal(member, "CONT");
        }
    }

    private void signal(int member, String signal) {
        if (!isRunning(member)) {
            throw new IllegalStateException("member " + member + " is stopped");
        }
        try {
            ChildProgram.signal(process(member).pid(), signal);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public int stop(int member) {
        resume(member);
        process(member).destroy();
        return ChildProgram.awaitExit(process(member));
    }

    @Override
    public void kill(int member) {
        paused.remove(member);
        ChildProgram.awaitExit(process(member).destroyForcibly());
    }

    @Override
    public void await(String what, BooleanSupplier condition) {
        if (!Polling.isTrueWithin(TIMEOUT, condition)) {
            throw new AssertionError("not within " + TIMEOUT.toSeconds() + " s: " + what + logs());
        }
    }

    @Override
    public String logs() {
        StringBuilder text = new StringBuilder();
        for (int member : processes.keySet()) {
            text.append("\n--- m").append(member).append('\n');
            try {
                List<String> lines = Files.readAllLines(layout.log(member));
                text.append(String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size())));
            } catch (IOException e) {
                text.append(e);
            }
        }
        return text.toString();
    }

    /// Does nothing, because tests make member processes halt on purpose and check the exit code
    /// themselves.
    @Override
    public void check() {}

    @Override
    public void close() {
        processes.values().forEach(Process::destroyForcibly);
        processes.values().forEach(ChildProgram::awaitExit);
    }
}
