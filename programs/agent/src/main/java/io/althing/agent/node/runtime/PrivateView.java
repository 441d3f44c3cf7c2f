package io.althing.agent.node.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the processes of a container see differently from the other programs of the machine: their
/// host name, `/etc/hosts`, `/var/run/secrets`, and the process ids. They get it from Linux's
/// namespaces, so nothing changes for the machine.
///
/// @param hosts the file that replaces `/etc/hosts`
/// @param account the directory with the files of the service account; null for none
/// @param scratch a directory for this container alone, in which its `/run` is assembled
public record PrivateView(
        String hostname, Path hosts, @Nullable Path account, Path scratch) {
    /// Where clients of the Kubernetes API look for their token and the certificate of the server.
    public static final String ACCOUNT_PATH = "/var/run/secrets/kubernetes.io/serviceaccount";

    private static final String MACHINE = ".machine";
    private static final String ACCOUNT = "secrets/kubernetes.io/serviceaccount";

    /// A mount point for the account must not be created in the machine's `/run`. So that directory
    /// is replaced by one that has a link for each of its entries. The shell then becomes a process
    /// that only waits. It ignores SIGCHLD, so that the kernel reaps the orphans that it inherits.
    private static final String SCRIPT = """
        set -e
        hostname "$1"
        mount -n --bind "$2" /etc/hosts
        if [ -n "$3" ]; then
          mount -n --bind "$3" "$4/%s"
          mount -n --rbind /var/run/ "$4/%s"
          mount -n --rbind "$4" /var/run/
        fi
        echo ready
        exec env --ignore-signal=CHLD sleep infinity >/dev/null 2>&1
        """.formatted(ACCOUNT, MACHINE);

    /// The first process of a container's PID namespace. When it ends, the kernel kills all others.
    ///
    /// @param entry the words that start a command in the namespaces
    record Holder(ProcessHandle init, List<String> entry) {
        void kill() {
            init.destroyForcibly();
            ProcessTrees.awaitExit(List.of(init));
        }
    }

    /// Creates the namespaces.
    ///
    /// @param user the uid of the agent. If it is not root, a user namespace provides the right to
    ///     mount, and a second one restores the agent's ids
    /// @param marker the value of [ProcessTrees#VARIABLE], by which the next agent finds the holder
    Holder open(int user, int group, String marker) throws IOException {
        prepareScratch();
        var builder = new ProcessBuilder(
                "unshare", "--mount", "--uts", "--pid", "--kill-child", "--mount-proc", "--propagation=slave");
        if (user != 0) {
            builder.command().add("--map-root-user");
        }
        builder.command()
                .addAll(List.of(
                        "/bin/sh",
                        "-c",
                        SCRIPT,
                        "althing-pod",
                        hostname,
                        hosts.toString(),
                        account == null ? "" : account.toString(),
                        scratch.toString()));
        builder.environment().clear();
        builder.environment().put(ProcessTrees.VARIABLE, marker);
        Process unshare = builder.redirectErrorStream(true).start();
        String line = unshare.inputReader().readLine();
        ProcessHandle init = unshare.children().findFirst().orElse(null);
        if (!"ready".equals(line) || init == null) {
            CommandProcesses.kill(unshare);
            throw new IOException("cannot create the namespaces: " + line);
        }
        List<String> entry = new ArrayList<>(List.of("nsenter", "--target=" + init.pid(), "--mount", "--uts", "--pid"));
        if (user != 0) {
            entry.addAll(List.of(
                    "--user", "--preserve-credentials", "unshare", "--map-user=" + user, "--map-group=" + group));
        }
        return new Holder(init, entry);
    }

    private void prepareScratch() throws IOException {
        PodFiles.delete(scratch);
        if (account != null) {
            Files.createDirectories(scratch.resolve(ACCOUNT));
            Files.createDirectory(scratch.resolve(MACHINE));
            try (Stream<Path> tree = Files.walk(scratch)) {
                for (Path each : tree.toList()) {
                    PodFiles.setMode(each, "rwxr-xr-x");
                }
            }
            try (Stream<Path> entries = Files.list(Path.of("/var/run"))) {
                for (Path name : entries.map(Path::getFileName).toList()) {
                    if (Files.notExists(scratch.resolve(name))) {
                        Files.createSymbolicLink(
                                scratch.resolve(name), Path.of(MACHINE).resolve(name));
                    }
                }
            }
        }
    }
}
