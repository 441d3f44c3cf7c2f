package io.althing.cli.local;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.AlthingException;
import io.althing.client.error.AuthenticationException;
import io.althing.client.kv.Get;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.net.Socket;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Starts and stops the processes of a cluster on this machine. The processes outlive this JVM, and
/// another JVM can stop them later.
public final class ClusterSupervisor {
    private static final Duration STOP_LIMIT = Duration.ofSeconds(20);
    /// How long `start` waits for a restarted member to serve. A limit is needed because the member
    /// cannot serve while the majority is stopped.
    private static final Duration REJOIN_LIMIT = Duration.ofSeconds(90);

    /// How often `up` says what it is still waiting for.
    private static final Duration NOTE_INTERVAL = Duration.ofSeconds(30);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration ATTEMPT_LIMIT = Duration.ofSeconds(1);

    private final ClusterFolder folder;
    private final Launcher launcher;
    private final PrintStream notes;

    /// The member processes that this JVM has started. They are remembered because a process cannot
    /// be recognised by its arguments right after its start.
    private final Map<LocalMember, Process> children = new ConcurrentHashMap<>();

    /// For each of those members, the length of its log before the start.
    private final Map<LocalMember, Long> logStarts = new ConcurrentHashMap<>();

    /// The process of the Kubernetes node, if this JVM has started it.
    @GuardedBy("this")
    private @Nullable Process nodeChild;

    /// Whether the cluster is being stopped. It is set while holding this object's lock, so that no
    /// member starts while a signal handler stops the others.
    private volatile boolean isStopping;

    /// Whether a member has refused a read for lack of a login.
    private volatile boolean needsLogin;

    ClusterSupervisor(ClusterFolder folder, Launcher launcher, PrintStream notes) {
        this.folder = folder;
        this.launcher = launcher;
        this.notes = notes;
    }

    /// Checks that the client and peer ports of the first `count` members are free, and fails if
    /// another process uses one.
    public static void checkPorts(int count, Launcher launcher) throws LauncherException, IOException {
        for (LocalMember member : ClusterFolder.usual().members(count)) {
            for (int port : List.of(member.clientPort(), member.peerPort())) {
                if (MemberCommandLine.isTaken(port)) {
                    String owner = RunningCluster.find(System.getenv())
                            .map(launcher::describeOwner)
                            .orElse("another process; stop that first (lsof -i :" + port + " shows it).");
                    throw LauncherException.failed(
                            "port " + port + ", needed by " + member.name() + ", is taken by " + owner);
                }
            }
        }
    }

    /// Creates the folder of a cluster unless it exists, and returns a supervisor for it.
    ///
    /// @param notes receives messages for the user, for example that a protocol stays disabled
    public static ClusterSupervisor create(ClusterFolder folder, int count, Launcher launcher, PrintStream notes)
            throws LauncherException {
        return new ClusterSupervisor(folder.create(count, 1, false), launcher, notes);
    }

    /// Returns whether authentication was on when the members became ready.
    boolean needsLogin() {
        return needsLogin;
    }

    /// Returns the members' warnings about settings that they have ignored at this start.
    Set<String> ignoredSettings() throws IOException {
        Set<String> all = new TreeSet<>();
        for (LocalMember member : logStarts.keySet()) {
            all.addAll(member.ignoredSettings(logStart(member)));
        }
        return all;
    }

    private long logStart(LocalMember member) {
        return logStarts.getOrDefault(member, 0L);
    }

    public ClusterFolder folder() {
        return folder;
    }

    /// Starts all members, and waits until each of them serves. There is no timeout, because a
    /// start on a busy machine can take minutes. If a member exits, this method stops the others
    /// and fails.
    public void startAll() throws LauncherException, IOException {
        List<LocalMember> members = folder.members();
        launch(members);
        Optional<String> problem = awaitReady(members, NOTE_INTERVAL);
        while (problem.isPresent() && ended(members).isEmpty() && !isStopping) {
            notes.println("Still starting: " + problem.get() + " Ctrl-C stops the cluster.");
            problem = awaitReady(members, NOTE_INTERVAL);
        }
        if (problem.isEmpty()) {
            return;
        }
        if (isStopping) {
            throw LauncherException.failed("the cluster was stopped before it was ready.");
        }
        var report = new StringBuilder("the cluster did not become ready; stopping it.\n" + problem.get());
        // Show only the logs of members that have exited. They have the reason; the other members were only
        // waiting.
        for (LocalMember member : ended(members)) {
            report.append("\n--- last lines of ").append(member.log());
            member.lastLogLines(logStart(member), 10)
                    .forEach(line -> report.append('\n').append(line));
        }
        stopAll();
        throw LauncherException.failed(report.toString());
    }

    /// Starts a member that is not running, and waits until it serves.
    public void start(LocalMember member) throws LauncherException, IOException {
        launch(List.of(member));
        if (awaitReady(List.of(member), REJOIN_LIMIT).isEmpty()) {
            return;
        }
        if (ended(List.of(member)).isEmpty()) {
            throw LauncherException.failed(member.name() + " does not serve yet; see " + member.log());
        }
        Files.deleteIfExists(member.pidFile());
        member.lastLogLines(logStart(member), 3).forEach(notes::println);
        throw LauncherException.failed(member.name() + " has ended; see " + member.log());
    }

    private synchronized void launch(List<LocalMember> members) throws LauncherException, IOException {
        if (isStopping) {
            throw LauncherException.failed("no member starts while the cluster stops.");
        }
        Files.deleteIfExists(folder.stoppingMarker());
        RunningCluster.record(folder, System.getenv());
        var settings = MemberSettings.saved(folder, System.getenv());
        Map<LocalMember, MemberCommandLine> commandLines = new HashMap<>();
        for (List<LocalMember> cluster : folder.clusters()) {
            var commandLine = new MemberCommandLine(cluster, settings);
            cluster.forEach(member -> commandLines.put(member, commandLine));
        }
        for (LocalMember member : members) {
            List<String> command = new ArrayList<>(List.of(launcher.script().toString(), "member"));
            command.addAll(Objects.requireNonNull(commandLines.get(member)).flags(member, notes));
            if (!settings.has("secret-keys")) {
                command.add("--secret-keys=file:" + folder.secretKeys());
            }
            // The demo has backups only so that the console can show them. They are deleted with its data.
            if (folder.isOfDemo() && !settings.has("backup-to")) {
                command.add(
                        "--backup-to=" + Files.createDirectories(folder.path().resolve("backups")));
            }
            if (!folder.sourceOf(member).isEmpty()) {
                command.add("--standby-of=" + folder.sourceOf(member));
            }
            LogRotation.rotate(member.log());
            logStarts.put(member, member.log().toFile().length());
            Process process = settings.processFor(command)
                    .redirectInput(new File("/dev/null"))
                    .redirectOutput(
                            ProcessBuilder.Redirect.appendTo(member.log().toFile()))
                    .redirectErrorStream(true)
                    .start();
            children.put(member, process);
            Files.writeString(member.pidFile(), process.pid() + "\n");
        }
    }

    /// Starts a Kubernetes node that runs the commands of pods, and waits until it has registered.
    /// If the node exits or is rejected, stops the cluster and fails.
    ///
    /// @param flags additional flags for the node's agent
    public void startNode(List<String> flags) throws LauncherException, IOException {
        var node = new LocalNode(folder.path());
        List<String> addresses = folder.servedAddresses().get("kubernetes");
        if (addresses == null) {
            stopAll();
            throw LauncherException.failed(
                    "a node needs the Kubernetes API, which is off or whose port is taken; stopped the cluster.");
        }
        // An old node may still be running if the members were stopped one by one.
        stopNode();
        LogRotation.rotate(node.log());
        long position = node.log().toFile().length();
        Process process = launch(node, addresses, flags);
        BooleanSupplier isRegistered = () -> node.logFrom(position).contains("event=node_registered");
        long noteNanos = System.nanoTime() + NOTE_INTERVAL.toNanos();
        while (!isRegistered.getAsBoolean()) {
            String log = node.logFrom(position);
            if (System.nanoTime() - noteNanos >= 0) {
                notes.println("Still starting: the node has not registered yet; see " + node.log() + ".");
                noteNanos += NOTE_INTERVAL.toNanos();
            }
            if (!process.isAlive() || log.contains("Unauthorized") || log.contains("forbidden")) {
                stopAll();
                throw LauncherException.failed(
                        "the node did not register; stopped the cluster. With authentication on, set"
                                + " ALTHING_AGENT_TOKEN=USER:PASSWORD.\n--- " + node.log() + "\n" + log.strip());
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private synchronized Process launch(LocalNode node, List<String> addresses, List<String> flags)
            throws LauncherException, IOException {
        if (isStopping) {
            throw LauncherException.failed("no node starts while the cluster stops.");
        }
        Process process = node.launch(launcher, addresses, flags);
        nodeChild = process;
        return process;
    }

    /// Stops the Kubernetes node. Call this method before stopping the members, so that the node
    /// can report that its pods have ended.
    private synchronized void stopNode() throws IOException {
        var node = new LocalNode(folder.path());
        Process child = nodeChild;
        Optional<ProcessHandle> process = child == null ? node.process() : Optional.of(child.toHandle());
        process.ifPresent(ProcessHandle::destroy);
        if (process.isPresent() && !isTrueInTime(() -> node.process().isEmpty())) {
            notes.println("The node did not stop within " + STOP_LIMIT.toSeconds() + " s; killing it and its pods.");
            List<ProcessHandle> descendants = process.get().descendants().toList();
            process.get().destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
        }
        Files.deleteIfExists(node.pidFile());
    }

    private List<LocalMember> ended(List<LocalMember> members) {
        return members.stream()
                .filter(member ->
                        children.containsKey(member) && !children.get(member).isAlive())
                .toList();
    }

    /// Waits until each member serves a linearizable read. Returns empty on success, or the reason
    /// if a member exits or the time runs out.
    private Optional<String> awaitReady(List<LocalMember> members, Duration limit) {
        long endNanos = System.nanoTime() + limit.toNanos();
        for (LocalMember member : members) {
            for (var problem = readAt(member); problem.isPresent(); problem = readAt(member)) {
                List<LocalMember> ended = ended(members);
                if (!ended.isEmpty()) {
                    return Optional.of(ended.getFirst().name() + " has ended.");
                }
                if (System.nanoTime() - endNanos >= 0) {
                    return problem.map(
                            why -> "%s does not serve yet (%s); see %s.".formatted(member.name(), why, member.log()));
                }
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
        }
        return Optional.empty();
    }

    /// Tries a read on a member. Returns the reason why it failed, or empty if the member is ready.
    @SuppressWarnings("AddressSelection") // The host is a literal loopback address.
    private Optional<String> readAt(LocalMember member) {
        try (var _ = new Socket(LocalMember.HOST, member.clientPort())) {
            // Probe with a plain socket first. A full client would take CPU time away from the starting members.
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
        AlthingOptions options = AlthingOptions.defaults()
                .application("althing-ctl")
                .timeout(ATTEMPT_LIMIT)
                .refusedTimeout(POLL_INTERVAL);
        try (Althing althing =
                Althing.connect(List.of(member.endpoint()), options.shortLived().lazily())) {
            // A standby serves only stale reads, and those only once it has its copy.
            althing.kv()
                    .get(folder.hasStandby() ? Get.key("health").allowStale() : Get.key("health"))
                    .await();
            return Optional.empty();
        } catch (AuthenticationException | AccessDeniedException _) {
            // A rejected login also means ready: a member checks permissions only after it has confirmed that its
            // state is current.
            needsLogin = true;
            return Optional.empty();
        } catch (AlthingException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /// Sends SIGTERM to a member, or SIGKILL if `isKill` is true, and waits until the process has
    /// exited.
    public void stop(LocalMember member, boolean isKill) throws LauncherException, IOException {
        ProcessHandle process = member.process()
                .orElseThrow(() -> LauncherException.failed(member.name() + " is not running in " + folder + "."));
        if (isKill) {
            process.destroyForcibly();
        } else {
            process.destroy();
        }
        if (!isTrueInTime(() -> process(member).isEmpty())) {
            throw LauncherException.failed(lateText(member, process) + "; --kill ends it.");
        }
        Files.deleteIfExists(member.pidFile());
    }

    /// Sends SIGTERM to the node and to every member, and kills those that do not stop in time.
    ///
    /// @return the members that were running
    public synchronized List<LocalMember> stopAll() throws IOException {
        isStopping = true;
        List<LocalMember> all = folder.members(LocalMember.COUNT_MAX);
        List<LocalMember> running =
                all.stream().filter(member -> process(member).isPresent()).toList();
        BooleanSupplier haveEnded =
                () -> running.stream().allMatch(member -> process(member).isEmpty());
        try {
            Files.writeString(folder.stoppingMarker(), "");
        } catch (IOException _) {
            // Ignore the failure, because members must stop even if the disk is full or the folder is gone.
        }
        stopNode();
        running.forEach(member -> process(member).ifPresent(ProcessHandle::destroy));
        while (!isTrueInTime(haveEnded)) {
            for (LocalMember member : running) {
                Optional<ProcessHandle> late = process(member);
                if (late.isPresent()) {
                    notes.println(lateText(member, late.get()) + "; killing it.");
                    if (!late.get().destroyForcibly() && late.get().isAlive()) {
                        throw new IOException("no permission to stop " + member.name());
                    }
                }
            }
        }
        for (LocalMember member : all) {
            Files.deleteIfExists(member.pidFile());
        }
        Files.deleteIfExists(folder.stoppingMarker());
        return running;
    }

    private Optional<ProcessHandle> process(LocalMember member) {
        Process child = children.get(member);
        return child != null && child.isAlive() ? Optional.of(child.toHandle()) : member.process();
    }

    /// Waits until all members have exited. Prints a note, once, for each member that exits without
    /// having been stopped.
    ///
    /// @return whether all members were stopped on purpose
    boolean awaitEnd() {
        Set<LocalMember> failed = new HashSet<>();
        List<LocalMember> members = folder.members();
        while (true) {
            List<LocalMember> ended =
                    members.stream().filter(member -> process(member).isEmpty()).toList();
            for (LocalMember member : ended) {
                // Check the marker file before the pid file, because stopAll() deletes them in the opposite order.
                if (!Files.exists(folder.stoppingMarker()) && Files.exists(member.pidFile()) && failed.add(member)) {
                    notes.println(member.name() + " has stopped; see " + member.log());
                }
            }
            if (ended.size() == members.size()) {
                return failed.isEmpty();
            }
            members.forEach(member -> LogRotation.rotate(member.log()));
            LogRotation.rotate(new LocalNode(folder.path()).log());
            LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
        }
    }

    private static String lateText(LocalMember member, ProcessHandle process) {
        return member.name() + " (pid " + process.pid() + ") did not stop within " + STOP_LIMIT.toSeconds() + " s";
    }

    private static boolean isTrueInTime(BooleanSupplier condition) {
        long endNanos = System.nanoTime() + STOP_LIMIT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - endNanos >= 0) {
                return false;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        return true;
    }
}
