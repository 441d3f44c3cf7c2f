package io.althing.cli.local;

import io.althing.cli.terminal.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// The settings of `serve` that were given to `up`. Every member gets them. The cluster's folder
/// keeps them, so that `start` restarts a member with the same settings.
///
/// @param words the flags and their values, as they were given
/// @param directory the working directory of `up`, to which relative paths refer
/// @param environment the variables of this process, which the members inherit
record MemberSettings(List<String> words, Path directory, Map<String, String> environment) {
    /// The settings that make the members of one machine a cluster, and by which the launcher finds
    /// them.
    private static final List<String> OF_LAUNCHER = List.of(
            "name",
            "data-dir",
            "wal-dir",
            "listen-client-urls",
            "listen-peer-urls",
            "initial-advertise-peer-urls",
            "initial-cluster",
            "initial-cluster-state",
            "members-file",
            "protocol-port-offset");

    /// No argument of a program can contain this character.
    private static final String SEPARATOR = "\0";

    /// Returns the settings that `up` was given.
    ///
    /// @throws LauncherException if the launcher must choose one of them itself
    static MemberSettings given(List<String> words, Map<String, String> environment) throws LauncherException {
        var settings = new MemberSettings(words, Path.of("").toAbsolutePath(), environment);
        for (String flag : OF_LAUNCHER) {
            if (settings.hasFlag(flag)) {
                throw LauncherException.misused("up chooses --" + flag + " itself, for each member: omit it, or start"
                        + " the member with serve. --data chooses the folder, and --listen the address.");
            }
        }
        if (settings.list("listen").stream().anyMatch(entry -> entry.startsWith("tls://"))) {
            throw LauncherException.misused("up serves its client port without TLS: omit tls://, or use serve.");
        }
        return settings;
    }

    /// Returns the settings of the folder's last `up`.
    static MemberSettings saved(ClusterFolder folder, Map<String, String> environment) throws IOException {
        Path here = Path.of("").toAbsolutePath();
        if (!Files.exists(folder.settings())) {
            return new MemberSettings(List.of(), here, environment);
        }
        List<String> all = List.of(Files.readString(folder.settings()).split(SEPARATOR, -1));
        Path directory = Path.of(all.getFirst());
        return new MemberSettings(
                all.subList(1, all.size()), Files.isDirectory(directory) ? directory : here, environment);
    }

    /// Writes the settings to a file that only its owner can read, because they can hold a password.
    void save(ClusterFolder folder) throws IOException {
        if (words.isEmpty()) {
            Files.deleteIfExists(folder.settings());
        } else {
            PrivateFiles.write(folder.settings(), directory + SEPARATOR + String.join(SEPARATOR, words));
        }
    }

    private boolean hasFlag(String flag) {
        return words.stream().anyMatch(word -> word.matches("(?s)--?" + flag + "(=.*)?"));
    }

    private String variable(String flag) {
        return environment.getOrDefault(
                "ALTHING_" + flag.toUpperCase(Locale.ROOT).replace('-', '_'), "");
    }

    /// Returns whether a flag or a variable gives a setting.
    boolean has(String flag) {
        return hasFlag(flag) || !variable(flag).isEmpty();
    }

    /// Returns the items of a setting that is a list.
    List<String> list(String flag) {
        List<String> values = new ArrayList<>(List.of(variable(flag)));
        for (int i = 0; i < words.size(); i++) {
            if (words.get(i).matches("--?" + flag) && i + 1 < words.size()) {
                values.add(words.get(i + 1));
            } else if (words.get(i).matches("--?" + flag + "=.*")) {
                values.add(words.get(i).substring(words.get(i).indexOf('=') + 1));
            }
        }
        return values.stream()
                .flatMap(value -> Stream.of(value.split(",", -1)))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .distinct()
                .toList();
    }

    /// Returns the flags without one flag and its value.
    List<String> without(String flag) {
        List<String> rest = new ArrayList<>();
        for (int i = 0; i < words.size(); i++) {
            boolean isValue = i > 0 && words.get(i - 1).matches("--?" + flag);
            if (!isValue && !words.get(i).matches("--?" + flag + "(=.*)?")) {
                rest.add(words.get(i));
            }
        }
        return rest;
    }

    /// Returns the hosts of `--listen`, as they stand in a URL.
    List<String> listenHosts() {
        return list("listen").stream()
                .map(host -> host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host)
                .toList();
    }

    /// Returns whether `--listen` lets other machines connect.
    boolean listensBeyondLoopback() {
        return listenHosts().stream().anyMatch(host -> !host.matches("localhost|127\\.[\\d.]+|\\[::1]"));
    }

    static boolean isWildcard(String host) {
        return host.matches("\\[?[0.:]+]?");
    }

    /// Prepares a process that gets these settings. It does not inherit the variable for
    /// `--protocols`, because [MemberCommandLine] passes a flag that may leave out more protocols.
    ProcessBuilder processFor(List<String> command) {
        var builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().remove("ALTHING_PROTOCOLS");
        return builder;
    }

    /// Lets the server validate a member's flags, so that a mistake is reported before anything is
    /// created.
    void check(Launcher launcher, List<String> flags) throws LauncherException, IOException {
        List<String> command = new ArrayList<>(List.of(launcher.script().toString(), "check"));
        command.addAll(flags);
        Process process = processFor(command)
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw LauncherException.misused(output.strip().replaceFirst("^althing: ", ""));
        }
    }
}
