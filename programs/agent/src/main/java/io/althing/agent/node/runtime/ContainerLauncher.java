package io.althing.agent.node.runtime;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Starts the processes of one container with its [Privileges]. The JVM cannot change the user of
/// a child, so `setpriv` from util-linux does that, and then replaces itself with the program.
///
/// @param options for `setpriv`; empty if the processes run as the agent does
/// @param owner the uid that must own the container's directory; null for the agent
/// @param view the words that give a command its [PrivateView]; empty for none
record ContainerLauncher(List<String> options, @Nullable Integer owner, List<String> view) {
    ContainerLauncher with(List<String> viewWords) {
        return new ContainerLauncher(options, owner, viewWords);
    }

    /// Creates a launcher for the wanted privileges.
    ///
    /// @param agentUser the uid of the agent
    /// @throws ContainerException if this agent cannot provide the privileges
    static ContainerLauncher of(Privileges wanted, int agentUser) throws ContainerException, IOException {
        int user = Objects.requireNonNullElse(wanted.user(), agentUser);
        wanted.check(user);
        List<String> options = new ArrayList<>();
        boolean namesGroups = wanted.group() != null || !wanted.groups().isEmpty() || wanted.hasOnlyTheseGroups();
        if (agentUser == 0 && (user != 0 || namesGroups)) {
            wanted.checkGroups(user);
            String groups = wanted.groups().stream().map(String::valueOf).collect(Collectors.joining(","));
            options.addAll(List.of(
                    "--reuid=" + user,
                    "--regid=" + wanted.groupOf(user),
                    groups.isEmpty() ? "--clear-groups" : "--groups=" + groups));
        } else if (user != agentUser || (namesGroups && !agentHasGroups(wanted))) {
            throw ContainerException.ofConfiguration(
                    "the agent runs as user " + agentUser + ", and cannot start a process"
                            + " with another user or other groups. Remove runAsUser, runAsGroup, fsGroup"
                            + " and supplementalGroups,"
                            + " or run the agent as root");
        }
        if (!wanted.dropped().isEmpty() || user != agentUser) {
            options.add("--inh-caps=-all");
        }
        if (!wanted.dropped().isEmpty() && agentUser == 0) {
            options.add("--bounding-set=" + boundingSet(wanted));
        }
        // Only root can remove capabilities from the bounding set. For other agents, --no-new-privs keeps a setuid
        // program from regaining the dropped capabilities.
        if (wanted.mustNotEscalate() || (!wanted.dropped().isEmpty() && agentUser != 0)) {
            options.add("--no-new-privs");
        }
        return new ContainerLauncher(options, user == agentUser ? null : user, List.of());
    }

    /// Returns the value for `--bounding-set`. As in Kubernetes, `ALL` is dropped first, then the
    /// added capabilities are restored, and individually named capabilities are dropped last.
    private static String boundingSet(Privileges wanted) {
        List<String> dropped =
                wanted.dropped().stream().map(ContainerLauncher::capability).toList();
        Stream<String> base = dropped.contains("all")
                ? Stream.concat(
                        Stream.of("-all"),
                        wanted.added().stream()
                                .map(ContainerLauncher::capability)
                                .filter(each -> !each.equals("all"))
                                .map(each -> "+" + each))
                : Stream.empty();
        return Stream.concat(
                        base,
                        dropped.stream().filter(each -> !each.equals("all")).map(each -> "-" + each))
                .collect(Collectors.joining(","));
    }

    private static String capability(String name) {
        return name.toLowerCase(Locale.ROOT).replaceFirst("^cap_", "").replace(',', '?');
    }

    private static boolean agentHasGroups(Privileges wanted) throws IOException {
        List<Integer> own = Stream.of(outputOf(new ProcessBuilder("id", "-G")).split(" "))
                .map(Integer::valueOf)
                .toList();
        return (wanted.group() == null || own.getFirst().equals(wanted.group()))
                && own.containsAll(wanted.groups())
                && (!wanted.hasOnlyTheseGroups() || wanted.groups().containsAll(own.subList(1, own.size())));
    }

    /// Returns a builder for a command whose first word is the path of its program.
    ProcessBuilder builder(List<String> command, Map<String, String> environment, Path directory) throws IOException {
        var builder = new ProcessBuilder(new ArrayList<>(command));
        builder.environment().clear();
        if (options.isEmpty() && view.isEmpty()) {
            builder.environment().putAll(environment);
            return builder.directory(directory.toFile());
        } else if (command.getFirst().contains("=")) {
            throw new IOException(
                    "the path of the program contains =, which env cannot start: link it to another path");
        }
        // A variable such as LD_PRELOAD must not reach setpriv, which is still privileged. Arguments are no
        // alternative, because every user can read them. So pass the variables under other names, and let env
        // restore them.
        var assignments = new StringBuilder("-i --");
        environment.forEach((name, value) -> {
            String carrier = "V" + builder.environment().size();
            builder.environment().put(carrier, name + "=" + value);
            assignments.append(" ${").append(carrier).append('}');
        });
        builder.command()
                .addAll(
                        0,
                        Stream.of(
                                        view,
                                        options.isEmpty() ? List.<String>of() : List.of("setpriv"),
                                        options,
                                        options.isEmpty() ? List.<String>of() : List.of("--"),
                                        List.of("/usr/bin/env", "--chdir=" + directory, "-S", assignments.toString()))
                                .flatMap(List::stream)
                                .toList());
        return builder;
    }

    /// Makes the container's user the owner of the container's directory, and creates the missing
    /// `subPath` directories as that user. This also tests that the privileges can be applied, so
    /// that a failure appears in the status of the pod.
    void prepare(ContainerSpec spec) throws IOException, ContainerException {
        List<Path> missing = spec.mounts().values().stream()
                .map(ContainerSpec.Mount::source)
                .filter(Files::notExists)
                .toList();
        if (options.isEmpty()) {
            for (Path each : missing) {
                Files.createDirectories(each);
            }
            return;
        }
        if (owner != null) {
            PodFiles.setMode(Objects.requireNonNull(spec.root().getParent()), "rwx--x--x");
            try (Stream<Path> tree = Files.walk(spec.root())) {
                // Change the owner of the top directory last. Until then, the container's user cannot change its
                // content.
                for (Path each : tree.toList().reversed()) {
                    Files.setAttribute(each, "unix:uid", owner, LinkOption.NOFOLLOW_LINKS);
                }
            }
        }
        List<String> command = new ArrayList<>(List.of("/bin/mkdir", "-p", "--", "."));
        missing.forEach(each -> command.add(each.toString()));
        try {
            outputOf(builder(command, Map.of(), spec.root()));
        } catch (IOException e) {
            throw ContainerException.ofConfiguration("the node cannot apply the securityContext: " + e.getMessage()
                    + ". It needs Linux with setpriv and GNU env, and a --data-dir that the pod's user can reach");
        }
    }

    static String outputOf(ProcessBuilder builder) throws IOException {
        Process process = builder.redirectErrorStream(true).start();
        try (var in = process.getInputStream()) {
            String output = new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
            if (process.onExit().join().exitValue() != 0) {
                throw new IOException(output);
            }
            return output;
        }
    }
}
