package io.althing.acceptance.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.RunningProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/// A real container engine, Kubernetes, or Althing with a node for containers. It runs in namespaces
/// of its own, so that it changes nothing on the machine. The scripts are in `src/test/sandbox`. The
/// JVM of the test cannot connect to anything inside, so clients run as commands. The sandbox ends
/// with this JVM at the latest.
public final class Sandbox implements AutoCloseable {
    static final Path SCRIPTS = Path.of("src/test/sandbox").toAbsolutePath();
    private static final Duration LIMIT = Duration.ofMinutes(10);

    /// The group of the processes that [#onHost] starts.
    private static final int HOST_CLIENTS = 4242;

    /// What runs in a sandbox. Docker's client and Compose work with both Docker and Podman.
    public enum Engine {
        ALTHING("skopeo umoci slirp4netns kubectl"),
        DOCKER("dockerd docker docker-compose"),
        PODMAN("podman docker docker-compose"),
        KUBERNETES("etcd kube-apiserver kubelet kube-proxy kubectl helm containerd conntrack dnsmasq umoci jq openssl");

        private final List<String> programs;

        Engine(String programs) {
            this.programs = List.of(programs.split(" "));
        }
    }

    private final Path folder;
    private final RunningProgram keeper;

    private Sandbox(Path folder) throws IOException {
        this.folder = folder;
        this.keeper = ChildProgram.of(SCRIPTS.resolve("sandbox"), "run", folder.toString())
                .start();
    }

    /// Starts an engine, or skips the test if this machine cannot run it.
    ///
    /// @param parent the folder below which the sandbox keeps its images, volumes and logs
    /// @param arguments for the script that starts the engine
    public static Sandbox start(Path parent, Engine engine, String... arguments) throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "a sandbox needs root");
        Stream.concat(Stream.of("tini", "runc", "iptables"), engine.programs.stream())
                .forEach(ForeignPrograms::find);
        var sandbox = new Sandbox(Files.createDirectory(parent.resolve("sandbox")));
        try {
            sandbox.keeper.awaitOutput("The sandbox is ready.");
            sandbox.run(
                    SCRIPTS + "/start-" + engine.name().toLowerCase(Locale.ROOT) + " " + String.join(" ", arguments));
        } catch (IOException e) {
            sandbox.close();
            throw e;
        }
        return sandbox;
    }

    /// Returns the start of a command that runs in the sandbox.
    public List<String> wrapper() {
        return List.of(SCRIPTS + "/sandbox", "enter", folder.toString());
    }

    /// Returns the start of a command that reaches containers only through published ports, as on
    /// macOS and Windows. On Linux, a container's inner address would work too, and hide a fault.
    public List<String> onHost() throws IOException {
        run("for network in 10.0.0.0/8 172.16.0.0/12; do iptables -I OUTPUT -m owner --gid-owner " + HOST_CLIENTS
                + " -m conntrack ! --ctstate DNAT -d $network -j REJECT; done");
        return wrapperWith("setpriv", "--regid=" + HOST_CLIENTS, "--clear-groups");
    }

    /// Returns the start of a command that has the network and the DNS server of a container, but
    /// the files of this machine.
    ///
    /// @param pid the number of one of the container's processes in the sandbox
    public List<String> besideProcess(String pid) {
        String script = "for file in resolv.conf hosts; do cat /proc/$0/root/etc/$file >/run/$file-$$"
                + " && mount --bind /run/$file-$$ /etc/$file || exit; done; exec \"$@\"";
        return wrapperWith("nsenter", "--target=" + pid, "--net", "unshare", "--mount", "sh", "-c", script, pid);
    }

    private List<String> wrapperWith(String... words) {
        return Stream.concat(wrapper().stream(), Stream.of(words)).toList();
    }

    /// Returns a command line of the shell, which runs in the parent of the sandbox's folder.
    public ChildProgram command(String line) {
        return ChildProgram.of(wrapperWith("bash", "-eo", "pipefail", "-c", line))
                .in(folder.getParent())
                .limit(LIMIT);
    }

    /// Runs a command line that must succeed, and returns its standard output.
    public String run(String line) throws IOException {
        System.out.println("$ " + line);
        return command(line).separateErrors().run().orThrow().strip();
    }

    /// Repeats a command line until its output contains a text.
    public void awaitOutput(String line, String text) {
        var last = new AtomicReference<>("");
        boolean isMet = Polling.isTrueWithin(LIMIT, Duration.ofSeconds(2), () -> {
            try {
                last.set(command(line).run().output());
                return last.get().contains(text);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        assertThat(isMet).as("%s prints %s, and not only: %s", line, text, last).isTrue();
    }

    @Override
    public void close() throws IOException {
        keeper.process().getOutputStream().close();
        keeper.awaitResult();
        ChildProgram.of("rm", "-rf", "--one-file-system", folder.toString())
                .limit(LIMIT)
                .run()
                .orThrow();
    }
}
