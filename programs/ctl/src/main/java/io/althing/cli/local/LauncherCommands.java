package io.althing.cli.local;

import io.althing.cli.terminal.ShutdownHooks;
import io.althing.cli.terminal.Terminal;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// The launcher's commands for a cluster on this machine.
public final class LauncherCommands {
    private final Launcher launcher;
    private final PrintStream out;
    private final PrintStream err;
    private final Map<String, String> environment;

    public LauncherCommands(Launcher launcher, Terminal terminal) {
        this.launcher = launcher;
        this.out = terminal.out();
        this.err = terminal.err();
        this.environment = terminal.environment();
    }

    /// Runs `up`, `down`, `stop` or `start`, and returns the exit code.
    public int run(String command, List<String> words) {
        var arguments = new LauncherArguments(command, words);
        try {
            switch (command) {
                case "up" -> up(arguments);
                case "down" -> down(arguments);
                case "stop" -> stop(arguments);
                case "start" -> start(arguments);
                default -> throw LauncherException.misused("unknown command '" + command + "'.");
            }
            return 0;
        } catch (LauncherException e) {
            return e.report(launcher, err);
        } catch (IOException e) {
            return LauncherException.failed(command + " failed: " + e).report(launcher, err);
        }
    }

    /// Converts the arguments of `status` for a local cluster into flags with that cluster's
    /// endpoints. Without `--data`, it selects the cluster that is running, as `ctl` does.
    public List<String> statusFlags(List<String> words) throws LauncherException {
        var arguments = new LauncherArguments("status", words);
        ClusterFolder folder = arguments
                .givenFolder()
                .or(() -> RunningCluster.find(environment))
                .orElseGet(ClusterFolder::usual);
        String user = arguments.option("--user", "a name").orElse("");
        arguments.end();
        if (members(folder).stream().noneMatch(LocalMember::isRunning)) {
            throw LauncherException.failed(
                    "no member is running in " + folder + "; start them with '" + launcher.name() + " up'.");
        }
        List<String> endpoints = folder.hasStandby()
                ? members(folder).stream().map(LocalMember::endpoint).toList()
                : folder.endpoints();
        return List.of("--endpoints", String.join(",", endpoints), "--user", user);
    }

    /// Returns the options that `up` passes on to the agent of the node, each followed by its value.
    private static List<String> nodeSettings(LauncherArguments arguments) throws LauncherException {
        List<String> words = new ArrayList<>();
        arguments
                .option("--ignore-protections", "names such as limits,seccompProfile")
                .ifPresent(names -> words.addAll(List.of("--ignore-protections", names)));
        arguments
                .option("--privileged-namespaces", "names of namespaces such as default,shop")
                .ifPresent(names -> words.addAll(List.of("--privileged-namespaces", names)));
        arguments
                .option("--load-balancer-ports", "ports such as 80,443,shop:8000")
                .ifPresent(ports -> words.addAll(List.of("--load-balancer-ports", ports)));
        return words;
    }

    private void up(LauncherArguments arguments) throws LauncherException, IOException {
        ClusterFolder folder = arguments.folder();
        Optional<Integer> wanted = arguments.number("--members", LocalMember.COUNT_MAX);
        Optional<Integer> wantedClusters = arguments.number("--clusters", LocalMember.COUNT_MAX);
        List<String> nodeSettings = nodeSettings(arguments);
        boolean isDetached = arguments.flag("--detach");
        boolean hasContainers = arguments.flag("--containers");
        boolean hasNode = arguments.flag("--node") || hasContainers;
        boolean hasStandby = arguments.flag("--standby") || folder.hasStandby();
        var settings = MemberSettings.given(arguments.rest(), environment);
        if (!nodeSettings.isEmpty() && !hasNode) {
            throw LauncherException.misused(nodeSettings.getFirst() + " is a setting of the node: add --node.");
        }
        int count = memberCount(folder, wanted);
        int clusters = LocalShards.clusterCount(
                folder, count, hasStandby ? withStandby(folder, wantedClusters) : wantedClusters);
        boolean isNew = folder.isUnused();
        if (!folder.running().isEmpty()) {
            throw LauncherException.failed(("already running in %s: %s; '%3$s start mN' starts a stopped member,"
                            + " '%3$s down' stops all (each with --data if you gave it).")
                    .formatted(folder, String.join(",", folder.endpoints()), launcher.name()));
        }
        check(settings, folder.members(count));
        ClusterSupervisor.checkPorts(count * clusters, launcher);
        ClusterSupervisor supervisor = new ClusterSupervisor(folder.create(count, clusters, hasStandby), launcher, err);
        Thread onSignal = new Thread(() -> stopAfterSignal(supervisor), "stop");
        Runtime.getRuntime().addShutdownHook(onSignal);
        try {
            settings.save(supervisor.folder());
            supervisor.startAll();
            if (isNew && clusters > 1 && !hasStandby) {
                LocalShards.createMap(supervisor.folder());
            }
            if (hasNode) {
                List<String> flags = new ArrayList<>(hasContainers ? List.of("--containers") : List.of());
                flags.addAll(nodeSettings);
                supervisor.startNode(flags);
            }
            announce(supervisor.folder(), supervisor.needsLogin());
            warn(settings, supervisor);
            if (hasNode) {
                announceNode(hasContainers);
            }
            out.println(isDetached ? "Stop it with: " + launcher.downCommand(supervisor.folder()) : "Ctrl-C stops it.");
            launcher.prepareCacheInBackground();
            if (!isDetached && !supervisor.awaitEnd()) {
                supervisor.stopAll();
                throw LauncherException.failed("all members have stopped.");
            }
        } catch (IOException e) {
            supervisor.stopAll();
            throw e;
        } finally {
            ShutdownHooks.cancel(onSignal);
        }
    }

    private void check(MemberSettings settings, List<LocalMember> members) throws LauncherException, IOException {
        if (!settings.words().isEmpty()) {
            var silent = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
            settings.check(launcher, new MemberCommandLine(members, settings).flags(members.getLast(), silent));
        }
    }

    private void warn(MemberSettings settings, ClusterSupervisor supervisor) throws IOException {
        supervisor.ignoredSettings().forEach(note -> err.println("Warning: " + note + "."));
        if (settings.listensBeyondLoopback() && !supervisor.needsLogin()) {
            err.println("Warning: authentication is off, so anyone who can reach this machine can read, change and"
                    + " delete all data. Turn it on with '" + launcher.name() + " ctl auth enable', or omit --listen.");
        }
    }

    private void announceNode(boolean hasContainers) {
        out.println(
                "  " + launcher.name() + " ctl kubeconfig > kubeconfig && kubectl --kubeconfig kubeconfig get nodes");
        out.println("The node '" + LocalNode.NAME + "' runs pods: while authentication is off,"
                + " each program on this machine can run " + (hasContainers ? "containers." : "commands as you."));
    }

    /// Returns the number of clusters for `--standby`.
    private static Optional<Integer> withStandby(ClusterFolder folder, Optional<Integer> wantedClusters)
            throws LauncherException, IOException {
        if (wantedClusters.isPresent()) {
            throw LauncherException.misused("--clusters cannot be used with a standby.");
        }
        if (!folder.isUnused() && !folder.hasStandby()) {
            throw LauncherException.failed(folder + " holds a cluster without a standby; use another --data.");
        }
        return Optional.of(2);
    }

    private int memberCount(ClusterFolder folder, Optional<Integer> wanted) throws LauncherException, IOException {
        if (folder.isUnused()) {
            return wanted.orElse(1);
        }
        if (!Files.exists(folder.marker())) {
            throw LauncherException.failed(
                    folder + " exists and is not a data folder of Althing; choose another with --data.");
        }
        int recorded = folder.firstCluster().size();
        if (recorded == 0) {
            throw LauncherException.failed(folder.marker() + " is damaged: it must contain members=N with N from 1 to "
                    + LocalMember.COUNT_MAX + ".");
        }
        if (wanted.orElse(recorded) != recorded) {
            throw LauncherException.failed(("%s holds a cluster with %s, not %s; use --members %s,"
                            + " another --data, or '%s down --erase' first.")
                    .formatted(folder, members(recorded), wanted.orElseThrow(), recorded, launcher.name()));
        }
        return recorded;
    }

    private void announce(ClusterFolder folder, boolean needsLogin) throws IOException {
        out.println("Althing is up: " + members(folder.members().size()) + ", data in " + folder);
        folder.clientSettings().forEach(out::println);
        LocalShards.describe(folder, launcher).forEach(out::println);
        if (needsLogin) {
            out.println("Authentication is on: clients must log in, for example as root.");
        }
        String ctl = "  " + launcher.name() + " ctl ";
        String user = needsLogin ? " --user root" : "";
        out.println("Try:");
        List.of("put greeting hello", "get greeting", "protocols").forEach(each -> out.println(ctl + each + user));
        out.println(ctl + "help");
    }

    private static String members(int count) {
        return count + (count == 1 ? " member" : " members");
    }

    private void stopAfterSignal(ClusterSupervisor supervisor) {
        err.println("Stopping ...");
        try {
            supervisor.stopAll();
        } catch (IOException e) {
            err.println("althing: " + e);
        }
    }

    private void down(LauncherArguments arguments) throws LauncherException, IOException {
        ClusterFolder folder = arguments.folder();
        boolean isErased = arguments.flag("--erase");
        arguments.end();
        if (!Files.exists(folder.path())) {
            err.println("Nothing to stop: " + folder + " does not exist."
                    + " If you started the cluster in another folder, run this command there, or use --data.");
            return;
        }
        if (!Files.exists(folder.marker())) {
            throw LauncherException.failed(
                    folder + " is not a data folder of Althing (it has no althing-cluster file); nothing was changed.");
        }
        String stopped = new ClusterSupervisor(folder, launcher, err)
                .stopAll().stream().map(LocalMember::name).collect(Collectors.joining(" "));
        out.println(stopped.isEmpty() ? "Nothing was running in " + folder + "." : "Stopped " + stopped + ".");
        if (isErased) {
            out.println(
                    folder.erase()
                            ? "Erased " + folder + "."
                            : "Erased the cluster in " + folder + "; kept other files there.");
        }
    }

    private void stop(LauncherArguments arguments) throws LauncherException, IOException {
        ClusterFolder folder = arguments.folder();
        boolean isKill = arguments.flag("--kill");
        LocalMember member = member(folder, arguments.endWithMember());
        new ClusterSupervisor(folder, launcher, err).stop(member, isKill);
        out.println("Stopped " + member.name() + ".");
    }

    private void start(LauncherArguments arguments) throws LauncherException, IOException {
        ClusterFolder folder = arguments.folder();
        LocalMember member = member(folder, arguments.endWithMember());
        if (member.isRunning()) {
            throw LauncherException.failed(member.name() + " is running in " + folder + " already.");
        }
        new ClusterSupervisor(folder, launcher, err).start(member);
        out.println(member.name() + " serves on " + member.endpoint() + ".");
    }

    private LocalMember member(ClusterFolder folder, int number) throws LauncherException {
        List<LocalMember> members = members(folder);
        if (number > members.size()) {
            throw LauncherException.failed(
                    "the cluster in " + folder + " has no m" + number + ", only m1 to m" + members.size() + ".");
        }
        return members.get(number - 1);
    }

    private List<LocalMember> members(ClusterFolder folder) throws LauncherException {
        List<LocalMember> members = folder.members();
        if (members.isEmpty()) {
            throw LauncherException.failed(
                    "no cluster in " + folder + "; start one with '" + launcher.name() + " up'.");
        }
        return members;
    }
}
