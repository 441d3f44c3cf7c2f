package io.althing.chaos.cluster;

import io.althing.testkit.TestCluster;
import io.althing.testkit.peer.MemberClient;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// One member of a [ChaosCluster]. Faults can overlap, so each method accepts a member in any
/// state.
public final class MemberProcess {
    public final int number;
    public final MemberClient client;
    final List<String> flags = new CopyOnWriteArrayList<>();
    final @Nullable LoopDeviceDisk disk;
    volatile ServerProgram program;
    private final TestCluster cluster;
    private boolean isGivenUp;

    MemberProcess(TestCluster cluster, int number, @Nullable LoopDeviceDisk disk, ServerProgram program) {
        this.cluster = cluster;
        this.number = number;
        this.disk = disk;
        this.program = program;
        this.client = new MemberClient(cluster.clientPort(number));
    }

    public String name() {
        return "m" + number;
    }

    public Path directory() {
        return disk == null ? cluster.directory(number) : disk.directory();
    }

    public LoopDeviceDisk disk() {
        return Objects.requireNonNull(disk, "the member has no disk of its own");
    }

    /// Adds flags from the member's next start on.
    public void addFlags(List<String> more) {
        flags.addAll(more);
    }

    /// Starts the process. Does nothing if it is running, or after [#killForGood].
    public synchronized void start() {
        if (!isGivenUp) {
            cluster.restart(number);
            client.reconnect();
        }
    }

    public boolean isAlive() {
        return cluster.isRunning(number);
    }

    public void kill() {
        if (isAlive()) {
            cluster.kill(number);
        }
    }

    /// Kills the process and prevents all further starts.
    public synchronized void killForGood() {
        isGivenUp = true;
        kill();
    }

    /// Stops the process with SIGTERM, and returns its exit code.
    public int stop() {
        return cluster.stop(number);
    }

    public void pause() {
        if (isAlive()) {
            cluster.pause(number);
        }
    }

    public void resume() {
        if (isAlive()) {
            cluster.resume(number);
        }
    }

    /// Returns the last lines of the member's log.
    public String logTail(int lines) {
        try {
            List<String> all = Files.readAllLines(cluster.log(number));
            return String.join("\n", all.subList(Math.max(0, all.size() - lines), all.size()));
        } catch (IOException e) {
            return "cannot read " + cluster.log(number) + ": " + e.getMessage();
        }
    }
}
