package io.althing.chaos.cluster;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One member: its disk, ports and log, and its current process.
public final class MemberProcess {
    public final int number;
    public final MemberDisk memberDisk;
    public final MemberClient client;
    private final Path log;
    private final List<String> flags;
    private final Map<String, String> environment;
    private ServerProgram serverProgram;
    private boolean isNewcomer;
    private boolean isGivenUp;

    /// Written under the lock, so that no process starts after [#killForGood].
    private volatile @Nullable Process process;

    MemberProcess(
            int number,
            MemberDisk memberDisk,
            MemberClient memberClient,
            ServerProgram serverProgram,
            Path log,
            List<String> flags,
            Map<String, String> environment) {
        this.number = number;
        this.memberDisk = memberDisk;
        this.client = memberClient;
        this.serverProgram = serverProgram;
        this.log = log;
        this.flags = flags;
        this.environment = environment;
    }

    /// Names count from 1, unlike indexes.
    public String name() {
        return "m" + (number + 1);
    }

    /// Used from the next start on.
    synchronized void program(ServerProgram other) {
        serverProgram = other;
    }

    /// The flags name the founding members; a member that joins later needs another flag.
    public void joinExistingCluster() {
        isNewcomer = true;
    }

    /// Does nothing if it runs or was killed for good.
    public synchronized void start() throws IOException {
        if (isAlive() || isGivenUp) {
            return;
        }
        List<String> all = new ArrayList<>(flags);
        if (isNewcomer) {
            all.addAll(List.of("--initial-cluster-state", "existing"));
        }
        Files.writeString(
                log, "--- start" + System.lineSeparator(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        process = serverProgram.serve(log, all).environment(environment).start().process();
        client.reconnect();
    }

    public boolean isAlive() {
        Process running = process;
        return running != null && running.isAlive();
    }

    /// SIGKILL. Does nothing if it is down.
    public void kill() {
        Process running = process;
        if (running != null) {
            running.destroyForcibly();
            ChildProgram.awaitExit(running);
        }
    }

    /// Kills it and prevents further starts.
    public synchronized void killForGood() {
        isGivenUp = true;
        kill();
    }

    /// SIGTERM; waits for the end and returns the exit code.
    public int stop() {
        Process running = process;
        if (running == null) {
            return 0;
        }
        running.destroy();
        return ChildProgram.awaitExit(running);
    }

    /// SIGSTOP.
    public void pause() throws IOException {
        signal("-STOP");
    }

    /// SIGCONT. Does nothing if it is down.
    public void resume() throws IOException {
        signal("-CONT");
    }

    private void signal(String signal) throws IOException {
        Process running = process;
        if (running != null && running.isAlive()) {
            HostTools.run("kill", signal, Long.toString(running.pid()));
        }
    }

    /// Waits until the process ends by itself; false if it still runs after the limit.
    public boolean exitsWithin(Duration limit) {
        return Polling.isTrueWithin(limit, () -> !isAlive());
    }

    /// The last lines of its log.
    public String logTail(int lines) {
        try {
            List<String> all = Files.readAllLines(log);
            return String.join("\n", all.subList(Math.max(0, all.size() - lines), all.size()));
        } catch (IOException e) {
            return "cannot read " + log + ": " + e.getMessage();
        }
    }
}
