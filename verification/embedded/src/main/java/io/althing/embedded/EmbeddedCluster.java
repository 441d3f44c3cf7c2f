package io.althing.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/// A real cluster for tests, whose members are processes or containers. It serves all protocols on
/// free ports.
///
/// ```java
/// try (EmbeddedCluster cluster = EmbeddedCluster.start(ClusterSettings.defaults().members(3))) {
///     ConfigService nacos = NacosFactory.createConfigService(cluster.addresses("nacos", ","));
///     cluster.kill(cluster.leader());
/// }
/// ```
///
/// The members end and their data is deleted when the cluster is closed or this JVM ends, even if the
/// JVM is killed. A method that waits throws [IllegalStateException] after three minutes, with the end
/// of each member's log. A wrong number of a member causes [IllegalArgumentException]. Thread-safe.
public final class EmbeddedCluster implements AlthingCluster {
    /// Only a failing test waits this long, so the limit is generous enough for a busy machine.
    static final int TIMEOUT_SECONDS = 180;

    private static final int POLL_MILLIS = 20;
    private static final int PAGE_TIMEOUT_MILLIS = 3_000;
    private static final int LOG_LINES = 15;

    private final MemberLayout layout;
    private final MemberRunner runner;
    private final Set<Integer> paused = new HashSet<>();
    private boolean isClosed;

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    private EmbeddedCluster(MemberLayout layout, MemberRunner runner) {
        this.layout = layout;
        this.runner = runner;
    }

    /// Starts a cluster, and returns when all members serve requests and have the initial data.
    ///
    /// @throws IllegalArgumentException if a file with initial data does not exist
    /// @throws IllegalStateException if the class path has no server for this platform, or if a member
    ///     refuses a flag or the initial data. The message has the member's reason
    public static EmbeddedCluster start(ClusterSettings settings) {
        EmbeddedCluster cluster = create(settings);
        try {
            cluster.heal();
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    private static EmbeddedCluster create(ClusterSettings settings) {
        List<InitSource> init = new ArrayList<>();
        settings.init.forEach(each -> init.add(InitSource.of(each)));
        try {
            MemberLayout layout = new MemberLayout(settings);
            return new EmbeddedCluster(
                    layout,
                    settings.image.isEmpty()
                            ? new ProcessRunner(layout, init, ServerArtifact.launcher())
                            : containers(layout, init, settings.image));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot prepare a cluster: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static MemberRunner containers(MemberLayout layout, List<InitSource> init, String image) {
        try {
            return ContainerRunner.of(layout, init, image);
        } catch (NoClassDefFoundError e) {
            throw new IllegalStateException(
                    "To run the image " + image + ", add the test dependency org.testcontainers:testcontainers", e);
        }
    }

    @Override
    public int size() {
        return layout.size();
    }

    /// Returns the host at which the members serve clients. It is `127.0.0.1` for processes.
    public String host() {
        return runner.host();
    }

    @Override
    public List<URI> endpoints() {
        List<URI> endpoints = new ArrayList<>();
        for (int member = 0; member < size(); member++) {
            endpoints.add(URI.create("http://" + host() + ":" + layout.port(member, MemberLayout.CLIENT)));
        }
        return endpoints;
    }

    @Override
    public int protocolPort(int member, String name) {
        return layout.port(checked(member), name);
    }

    /// Returns `HOST:PORT` of all members for a protocol, including stopped members.
    ///
    /// @param name as for [#protocolPort]
    /// @param separator what the client expects between two addresses, such as a comma
    public String addresses(String name, String separator) {
        List<String> addresses = new ArrayList<>();
        for (int member = 0; member < size(); member++) {
            addresses.add(host() + ":" + layout.port(member, name));
        }
        return String.join(separator, addresses);
    }

    /// Returns the properties that connect Spring Boot's starters to this cluster. [EmbeddedAlthing]
    /// sets them. Use this method for an application that the test starts itself.
    public Map<String, String> springProperties() {
        return SpringProperties.of(this, layout.names());
    }

    @Override
    public synchronized int leader() {
        requireMajority("elect a leader");
        int[] leader = {-1};
        await("the cluster has a leader", () -> {
            for (int member : awake()) {
                // A leader that was paused believes that it still leads, until it hears from the others.
                if (isLeader(member) && isServing(member) && isLeader(member)) {
                    leader[0] = member;
                    return true;
                }
            }
            return false;
        });
        return leader[0];
    }

    @Override
    public synchronized boolean isRunning(int member) {
        return runner.isRunning(checked(member));
    }

    @Override
    public synchronized void awaitServing(int member) {
        if (paused.contains(checked(member))) {
            throw new IllegalStateException("member " + member + " is paused");
        }
        await("member " + member + " serves", () -> {
            if (!runner.isRunning(member)) {
                throw new IllegalStateException("member " + member + " is not running" + endsOfLogs());
            }
            requireMajority("serve");
            return isServing(member);
        });
    }

    /// {@inheritDoc} For a member that is not running, the result is 0.
    @Override
    public synchronized int stop(int member) {
        resume(member);
        int[] exitCode = {0};
        if (isRunning(member)) {
            run("stop member " + member, () -> exitCode[0] = runner.stop(member));
        }
        return exitCode[0];
    }

    @Override
    public synchronized void kill(int member) {
        if (isRunning(member)) {
            run("kill member " + member, () -> runner.kill(member));
        }
        paused.remove(member);
    }

    @Override
    public synchronized void restart(int member) {
        if (isClosed) {
            throw new IllegalStateException("the cluster is closed");
        }
        if (!isRunning(member)) {
            run("start member " + member, () -> runner.start(member));
        }
    }

    @Override
    public synchronized void pause(int member) {
        if (!isRunning(member)) {
            throw new IllegalStateException("member " + member + " is not running");
        }
        if (paused.add(member)) {
            run("pause member " + member, () -> runner.pause(member));
        }
    }

    @Override
    public synchronized void resume(int member) {
        if (paused.remove(checked(member))) {
            run("resume member " + member, () -> runner.resume(member));
        }
    }

    /// Resumes and restarts all members that need it, and waits until all members serve.
    public synchronized void heal() {
        for (int member = 0; member < size(); member++) {
            resume(member);
            restart(member);
        }
        for (int member = 0; member < size(); member++) {
            awaitServing(member);
        }
    }

    /// Replaces the cluster by a new one on the same ports, which has only the initial data. Clients
    /// lose their connections and sessions, and connect again.
    public synchronized void reset() {
        for (int member = 0; member < size(); member++) {
            int each = member;
            kill(each);
            run("delete the data of member " + each, () -> runner.erase(each));
        }
        heal();
    }

    /// Returns all that a member has logged since the start or the last [#reset()].
    public synchronized String log(int member) {
        try {
            return runner.log(checked(member));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Kills all members, and deletes their data. A second call has no effect.
    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            for (int member = 0; member < size(); member++) {
                kill(member);
            }
            run("delete the data of the cluster", runner::close);
        }
    }

    private int checked(int member) {
        if (member < 0 || member >= size()) {
            throw new IllegalArgumentException("the members have the numbers 0 to " + (size() - 1) + ", not " + member);
        }
        return member;
    }

    private List<Integer> awake() {
        List<Integer> awake = new ArrayList<>();
        for (int member = 0; member < size(); member++) {
            if (!paused.contains(member) && runner.isRunning(member)) {
                awake.add(member);
            }
        }
        return awake;
    }

    private void requireMajority(String purpose) {
        int count = awake().size();
        if (count <= size() / 2) {
            throw new IllegalStateException("the cluster cannot " + purpose + ", because only " + count + " of its "
                    + size() + " members are running and not paused" + endsOfLogs());
        }
    }

    /// The check includes a linearizable read, so it passes only while a majority follows a leader.
    private boolean isServing(int member) {
        return page(member, "/readyz").trim().equals("ok");
    }

    private boolean isLeader(int member) {
        return page(member, "/debug/vars").contains("\"StateLeader\"");
    }

    /// Returns the body of a page, or the empty string if the request fails.
    private String page(int member, String path) {
        try {
            HttpURLConnection http = (HttpURLConnection)
                    endpoints().get(member).resolve(path).toURL().openConnection(Proxy.NO_PROXY);
            http.setConnectTimeout(PAGE_TIMEOUT_MILLIS);
            http.setReadTimeout(PAGE_TIMEOUT_MILLIS);
            try (BufferedReader body = new BufferedReader(new InputStreamReader(http.getInputStream(), UTF_8))) {
                return body.lines().collect(Collectors.joining("\n"));
            } finally {
                http.disconnect();
            }
        } catch (IOException | UncheckedIOException notServing) {
            return "";
        }
    }

    private void await(String what, BooleanSupplier condition) {
        long beginNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - beginNanos > TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS)) {
                throw new IllegalStateException("not within " + TIMEOUT_SECONDS + " s: " + what + endsOfLogs());
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
            if (Thread.currentThread().isInterrupted()) {
                throw interrupted(new InterruptedException(what));
            }
        }
    }

    private String endsOfLogs() {
        StringBuilder text = new StringBuilder();
        for (int member = 0; member < size(); member++) {
            List<String> lines = Arrays.asList(log(member).split("\n"));
            text.append("\n--- the end of the log of member ").append(member).append('\n');
            text.append(String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size())));
        }
        return text.toString();
    }

    private static void run(String what, Step step) {
        try {
            step.run();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot " + what + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static IllegalStateException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new IllegalStateException("interrupted while waiting for the cluster", cause);
    }
}
