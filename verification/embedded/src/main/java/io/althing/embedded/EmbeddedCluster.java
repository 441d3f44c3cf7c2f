package io.althing.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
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
import java.util.function.Supplier;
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
/// JVM is killed. No wait lasts longer than three minutes. It then ends in an [IllegalStateException]
/// that says what has not happened. A wrong number of a member causes [IllegalArgumentException].
/// Thread-safe.
public final class EmbeddedCluster implements AlthingCluster {
    /// Only a failing test waits this long, so the limit is generous enough for a busy machine.
    private static final int TIMEOUT_SECONDS = 180;

    /// A clean stop takes a few seconds.
    private static final int STOP_SECONDS_MAX = 60;

    /// The logs only explain another failure, so they must not delay it for long.
    private static final int LOG_SECONDS_MAX = 10;

    private static final int POLL_MILLIS = 20;
    private static final int PAGE_TIMEOUT_MILLIS = 3_000;
    private static final int LOG_LINES = 15;

    private final MemberLayout layout;
    private final MemberRunner runner;
    private final int timeoutSeconds;
    private final Set<Integer> paused = new HashSet<>();
    private boolean isClosed;

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    EmbeddedCluster(MemberLayout layout, MemberRunner runner, int timeoutSeconds) {
        this.layout = layout;
        this.runner = runner;
        this.timeoutSeconds = timeoutSeconds;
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
            try {
                cluster.close();
            } catch (RuntimeException later) {
                e.addSuppressed(later);
            }
            throw e;
        }
        return cluster;
    }

    private static EmbeddedCluster create(ClusterSettings settings) {
        List<InitSource> init = new ArrayList<>();
        settings.init.forEach(each -> init.add(InitSource.of(each)));
        return TimeLimit.call("prepare a cluster", TIMEOUT_SECONDS, () -> {
            MemberLayout layout = new MemberLayout(settings);
            MemberRunner runner = settings.image.isEmpty()
                    ? new ProcessRunner(layout, init, ServerArtifact.launcher())
                    : containers(layout, init, settings.image);
            return new EmbeddedCluster(layout, runner, TIMEOUT_SECONDS);
        });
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
        await(() -> "the cluster has elected no leader", () -> {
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
        checked(member);
        return TimeLimit.call("inspect member " + member, timeoutSeconds, () -> runner.isRunning(member));
    }

    @Override
    public synchronized void awaitServing(int member) {
        if (paused.contains(checked(member))) {
            throw new IllegalStateException("member " + member + " is paused");
        }
        await(() -> "member " + member + " does not serve. Its /readyz says: " + page(member, "/readyz"), () -> {
            if (!isRunning(member)) {
                throw new IllegalStateException("member " + member + " is not running" + endsOfLogs());
            }
            requireMajority("serve");
            return isServing(member);
        });
    }

    /// {@inheritDoc} For a member that is not running, the result is 0.
    ///
    /// @throws IllegalStateException if the member has not stopped after a minute. It is then killed
    @Override
    public synchronized int stop(int member) {
        resume(member);
        if (!isRunning(member)) {
            return 0;
        }
        int seconds = Math.min(STOP_SECONDS_MAX, timeoutSeconds);
        // The signal is repeated, because the first process of a container ignores it until it has a handler.
        for (int i = 0; i < seconds; i++) {
            signal(member, "TERM");
            if (isMetWithin(1, () -> !isRunning(member))) {
                return TimeLimit.call("inspect member " + member, timeoutSeconds, () -> runner.exitCode(member));
            }
        }
        // The JVM then writes the stacks of its threads into the log.
        signal(member, "QUIT");
        isMetWithin(1, () -> !isRunning(member));
        kill(member);
        throw new IllegalStateException("member " + member + " has not stopped within " + seconds
                + " s, and was killed. Its threads are listed in log(" + member + ")" + endsOfLogs());
    }

    @Override
    public synchronized void kill(int member) {
        if (isRunning(member)) {
            signal(member, "KILL");
            await(() -> "member " + member + " has not ended after SIGKILL", () -> !isRunning(member));
        }
        paused.remove(member);
    }

    private void signal(int member, String name) {
        run("send SIG" + name + " to member " + member, () -> runner.signal(member, name));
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
        return log(checked(member), timeoutSeconds);
    }

    private String log(int member, int seconds) {
        return TimeLimit.call("read the log of member " + member, seconds, () -> runner.log(member));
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
            if (!paused.contains(member) && isRunning(member)) {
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

    /// Returns the body of a page with any status, or else the reason why the request has failed.
    private String page(int member, String path) {
        try {
            HttpURLConnection http = (HttpURLConnection)
                    endpoints().get(member).resolve(path).toURL().openConnection(Proxy.NO_PROXY);
            http.setConnectTimeout(PAGE_TIMEOUT_MILLIS);
            http.setReadTimeout(PAGE_TIMEOUT_MILLIS);
            try (InputStream body = http.getResponseCode() < 400 ? http.getInputStream() : http.getErrorStream()) {
                return body == null
                        ? ""
                        : new BufferedReader(new InputStreamReader(body, UTF_8))
                                .lines()
                                .collect(Collectors.joining(" "));
            } finally {
                http.disconnect();
            }
        } catch (IOException | UncheckedIOException notServing) {
            return notServing.toString();
        }
    }

    private void await(Supplier<String> failure, BooleanSupplier condition) {
        if (!isMetWithin(timeoutSeconds, condition)) {
            throw new IllegalStateException("after " + timeoutSeconds + " s, " + failure.get() + endsOfLogs());
        }
    }

    private static boolean isMetWithin(int seconds, BooleanSupplier condition) {
        long beginNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - beginNanos > TimeUnit.SECONDS.toNanos(seconds)) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
            if (Thread.currentThread().isInterrupted()) {
                throw TimeLimit.interrupted(new InterruptedException());
            }
        }
        return true;
    }

    private String endsOfLogs() {
        StringBuilder text = new StringBuilder();
        for (int member = 0; member < size(); member++) {
            text.append("\n--- the end of the log of member ").append(member).append('\n');
            try {
                List<String> lines = Arrays.asList(log(member, LOG_SECONDS_MAX).split("\n"));
                text.append(String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size())));
            } catch (RuntimeException e) {
                text.append(e.getMessage());
            }
        }
        return text.toString();
    }

    private void run(String what, Step step) {
        TimeLimit.call(what, timeoutSeconds, () -> {
            step.run();
            return true;
        });
    }
}
