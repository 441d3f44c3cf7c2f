package io.althing.acceptance;

import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// etcd's command line, connected to a cluster of Althing or etcd.
public record Etcdctl(List<String> endpoints) {
    public Etcdctl(TestCluster cluster) {
        this(cluster.urls());
    }

    /// Skips the test where etcdctl is not installed.
    public static void assumeInstalled() {
        ForeignPrograms.find("etcdctl");
    }

    public Process launch(String... arguments) throws IOException {
        return program(arguments).startPiped();
    }

    private ChildProgram program(String... arguments) {
        // The default timeouts of 5 s and 2 s are too short for a busy machine.
        return ChildProgram.of(
                        ForeignPrograms.find("etcdctl"),
                        "--command-timeout=30s",
                        "--dial-timeout=30s",
                        "--endpoints",
                        String.join(",", endpoints).replace("http://", ""))
                .arguments(arguments)
                .environment("ETCDCTL_API", "3");
    }

    public String runWith(String input, String... arguments) throws IOException {
        return program(arguments)
                .input(input)
                .limit(Duration.ofMinutes(3))
                .run()
                .output();
    }

    /// Returns its output, with errors.
    public String run(String... arguments) throws IOException {
        return runWith("", arguments);
    }
}
