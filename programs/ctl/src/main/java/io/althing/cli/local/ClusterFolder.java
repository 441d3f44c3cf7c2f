package io.althing.cli.local;

import io.althing.cli.terminal.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The folder that holds the data, the logs and the process ids of a cluster on this machine.
///
/// @param path the absolute path with symbolic links resolved, so that a member's process can be
///     recognised by it from any working directory
public record ClusterFolder(Path path) {
    /// The prefix of the name of the demo's temporary folder.
    public static final String DEMO_PREFIX = "althing-demo";

    private static final String MEMBERS = "members=";
    private static final String CLUSTERS = "clusters=";
    private static final String STANDBY = "standby";
    private static final String SECRET_KEYS = "secret-keys";

    public static ClusterFolder at(String path) {
        Path absolute = Path.of(path).toAbsolutePath();
        try {
            return new ClusterFolder(absolute.toRealPath());
        } catch (IOException _) {
            return new ClusterFolder(absolute);
        }
    }

    /// Returns the default folder, `.althing` in the working directory, which commands use without
    /// `--data`.
    static ClusterFolder usual() {
        return at(".althing");
    }

    boolean isOfDemo() {
        return String.valueOf(path.getFileName()).matches(DEMO_PREFIX + "\\d+");
    }

    /// Returns the path of the marker file, which identifies the folder as a cluster's and records
    /// the number of members.
    Path marker() {
        return path.resolve("althing-cluster");
    }

    /// Returns the path of a file that exists while the members are being stopped on purpose. It
    /// keeps an `up` that runs in the foreground from reporting them as failed.
    Path stoppingMarker() {
        return path.resolve("stopping");
    }

    /// Returns the file of [MemberSettings].
    Path settings() {
        return path.resolve("settings");
    }

    /// Returns the file with the cluster's master key, which the first call creates. Only its owner
    /// can read it.
    Path secretKeys() throws IOException {
        Path file = path.resolve(SECRET_KEYS);
        if (!Files.exists(file)) {
            PrivateFiles.write(file, MasterKeyFile.withNewKey());
        }
        return file;
    }

    /// Returns the members of all clusters; none if the folder has no cluster, or if its marker is
    /// damaged.
    public List<LocalMember> members() {
        return clusters().stream().flatMap(List::stream).toList();
    }

    /// Returns the members, grouped by cluster. If there are several clusters, the first one stores
    /// the map of sharded keys.
    List<List<LocalMember>> clusters() {
        try {
            List<String> lines = Files.readString(marker()).strip().lines().toList();
            int size = numberIn(lines, MEMBERS, 0);
            int count = numberIn(lines, CLUSTERS, 1);
            return size < 1 || (long) size * count > LocalMember.COUNT_MAX
                    ? List.of()
                    : IntStream.range(0, count)
                            .mapToObj(i -> members(size * count).subList(i * size, (i + 1) * size))
                            .toList();
        } catch (IOException | NumberFormatException _) {
            return List.of();
        }
    }

    /// Returns whether the folder holds a cluster and its standby, and not clusters that share
    /// keys.
    boolean hasStandby() {
        try {
            return Files.readAllLines(marker()).contains(STANDBY);
        } catch (IOException _) {
            return false;
        }
    }

    /// Returns the value of `--standby-of` for a member; empty if it gets none. The first cluster
    /// gets it only from its second start on, because an empty cluster would become a standby.
    String sourceOf(LocalMember member) {
        boolean isFirst = firstCluster().contains(member);
        if (!hasStandby() || (isFirst && !Files.exists(member.dataDirectory()))) {
            return "";
        }
        return String.join(
                ",",
                clusters().get(isFirst ? 1 : 0).stream()
                        .map(each -> "http://" + each.endpoint())
                        .toList());
    }

    private static int numberIn(List<String> lines, String name, int otherwise) {
        return lines.stream()
                .filter(line -> line.startsWith(name))
                .findFirst()
                .map(line -> Integer.valueOf(line.substring(name.length())))
                .orElse(otherwise);
    }

    /// Returns the members of the cluster that clients connect to.
    List<LocalMember> firstCluster() {
        return clusters().stream().findFirst().orElse(List.of());
    }

    List<LocalMember> members(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(number -> new LocalMember(path, number))
                .toList();
    }

    /// Returns the members that are running. It does not read the marker file, so it works even if
    /// that file is damaged.
    List<LocalMember> running() {
        return members(LocalMember.COUNT_MAX).stream()
                .filter(LocalMember::isRunning)
                .toList();
    }

    public List<String> endpoints() {
        return firstCluster().stream().map(LocalMember::endpoint).toList();
    }

    /// Returns the members' addresses for each protocol other than etcd's, by protocol name.
    public Map<String, List<String>> servedAddresses() throws IOException {
        Map<String, List<String>> all = new LinkedHashMap<>();
        for (LocalMember member : firstCluster()) {
            member.servedAddresses()
                    .forEach((protocol, address) -> all.computeIfAbsent(protocol, _ -> new ArrayList<>())
                            .add(address));
        }
        return all;
    }

    /// Returns the lines that tell the user how to connect: the URL of the console, and for each
    /// kind of client the setting that lists all members.
    public List<String> clientSettings() throws IOException {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("endpoints", String.join(",", endpoints()));
        settings.put("console", members().getFirst().consoleUrl());
        for (var served : servedAddresses().entrySet()) {
            settings.put(served.getKey(), clientSetting(served.getKey(), served.getValue()));
        }
        settings.put("terraform", "backend \"http\" at http://" + endpoints().getFirst() + "/terraform/state/NAME");
        return settings.entrySet().stream()
                .map(each -> "  %-10s %s".formatted(each.getKey(), each.getValue()))
                .toList();
    }

    private String clientSetting(String label, List<String> addresses) throws IOException {
        List<LocalMember> serving = new ArrayList<>();
        for (LocalMember member : firstCluster()) {
            if (member.servedAddresses().containsKey(label)) {
                serving.add(member);
            }
        }
        String host = MemberSettings.saved(this, System.getenv()).listenHosts().stream()
                .findFirst()
                .filter(first -> !MemberSettings.isWildcard(first))
                .orElse(LocalMember.HOST);
        return LocalProtocol.find(label)
                .map(protocol -> String.join("%n%13sor ".formatted(""), protocol.hints(serving, addresses, host)))
                .orElse(String.join(",", addresses));
    }

    /// Returns whether the folder is missing or empty, so that a new cluster can be created in it.
    boolean isUnused() throws IOException {
        if (!Files.isDirectory(path)) {
            return !Files.exists(path);
        }
        try (Stream<Path> files = Files.list(path)) {
            return files.findAny().isEmpty();
        }
    }

    /// Creates the folder and its marker file unless they exist. Returns the folder with symbolic
    /// links resolved.
    ClusterFolder create(int count, int clusters, boolean hasStandby) throws LauncherException {
        try {
            Files.createDirectories(path);
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
            if (!Files.exists(marker())) {
                Files.writeString(
                        marker(),
                        MEMBERS + count + "\n" + (clusters > 1 ? CLUSTERS + clusters + "\n" : "")
                                + (hasStandby ? STANDBY + "\n" : ""));
            }
            return at(path.toString());
        } catch (IOException e) {
            throw LauncherException.failed("cannot create " + path + ": " + e);
        }
    }

    /// Deletes the files of the cluster, and then the folder if it is empty. The marker file is
    /// deleted last, so that an interrupted call can be repeated.
    ///
    /// @return whether the folder itself was deleted
    boolean erase() throws IOException {
        for (LocalMember member : members(LocalMember.COUNT_MAX)) {
            deleteTree(member.dataDirectory());
            Files.deleteIfExists(member.log());
            Files.deleteIfExists(member.pidFile());
        }
        var node = new LocalNode(path);
        deleteTree(node.dataDirectory());
        // The archives belong to the user, so their folder is deleted only if it is empty.
        node.images().toFile().delete();
        Files.deleteIfExists(node.log());
        Files.deleteIfExists(stoppingMarker());
        Files.deleteIfExists(path.resolve(SECRET_KEYS));
        Files.deleteIfExists(settings());
        Files.deleteIfExists(marker());
        return path.toFile().delete();
    }

    /// Deletes a file, or a folder with all that it contains. Follows no links.
    public static void deleteTree(Path root) throws IOException {
        if (Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
