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

/// The folder with the data, the logs and the process ids of a cluster on this machine.
///
/// @param path the physical path, so that a process is recognised by it from any working directory
public record ClusterFolder(Path path) {
    /// The beginning of the name of the demo's temporary folder.
    public static final String DEMO_PREFIX = "althing-demo";

    private static final String MEMBERS = "members=";
    private static final String CLUSTERS = "clusters=";
    private static final String SECRET_KEYS = "secret-keys";

    public static ClusterFolder at(String path) {
        Path absolute = Path.of(path).toAbsolutePath();
        try {
            return new ClusterFolder(absolute.toRealPath());
        } catch (IOException _) {
            return new ClusterFolder(absolute);
        }
    }

    /// Returns the folder of commands without `--data`.
    static ClusterFolder usual() {
        return at(".althing");
    }

    boolean isOfDemo() {
        return String.valueOf(path.getFileName()).matches(DEMO_PREFIX + "\\d+");
    }

    /// Shows that the folder belongs to a cluster, and has the number of members.
    Path marker() {
        return path.resolve("althing-cluster");
    }

    /// Exists while the members are stopped on purpose, which an `up` in the foreground must not
    /// report.
    Path stoppingMarker() {
        return path.resolve("stopping");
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

    /// Returns the members of each cluster. The first cluster keeps the map of sharded keys.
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

    /// Does not depend on the marker, so that members can be stopped when it is damaged.
    List<LocalMember> running() {
        return members(LocalMember.COUNT_MAX).stream()
                .filter(LocalMember::isRunning)
                .toList();
    }

    public List<String> endpoints() {
        return firstCluster().stream().map(LocalMember::endpoint).toList();
    }

    /// Returns the addresses of the members by the label of a protocol besides etcd's.
    public Map<String, List<String>> servedAddresses() throws IOException {
        Map<String, List<String>> all = new LinkedHashMap<>();
        for (LocalMember member : firstCluster()) {
            member.servedAddresses()
                    .forEach((protocol, address) -> all.computeIfAbsent(protocol, _ -> new ArrayList<>())
                            .add(address));
        }
        return all;
    }

    /// Returns lines for users: the console, and the setting that points each kind of client to all
    /// members.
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
        return LocalProtocol.find(label)
                .map(protocol -> String.join("%n%13sor ".formatted(""), protocol.hints(serving, addresses)))
                .orElse(String.join(",", addresses));
    }

    /// Whether a new cluster can be created here.
    boolean isUnused() throws IOException {
        if (!Files.isDirectory(path)) {
            return !Files.exists(path);
        }
        try (Stream<Path> files = Files.list(path)) {
            return files.findAny().isEmpty();
        }
    }

    /// Creates the folder and its marker unless they exist. Returns the folder with its physical
    /// path.
    ClusterFolder create(int count, int clusters) throws LauncherException {
        try {
            Files.createDirectories(path);
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
            if (!Files.exists(marker())) {
                Files.writeString(marker(), MEMBERS + count + "\n" + (clusters > 1 ? CLUSTERS + clusters + "\n" : ""));
            }
            return at(path.toString());
        } catch (IOException e) {
            throw LauncherException.failed("cannot create " + path + ": " + e);
        }
    }

    /// Deletes the files of the cluster, and the folder if it has no others. The marker is the last
    /// file, so that an interrupted call can be repeated.
    ///
    /// @return whether the folder is deleted
    boolean erase() throws IOException {
        for (LocalMember member : members(LocalMember.COUNT_MAX)) {
            deleteTree(member.dataDirectory());
            Files.deleteIfExists(member.log());
            Files.deleteIfExists(member.pidFile());
        }
        var node = new LocalNode(path);
        deleteTree(node.dataDirectory());
        Files.deleteIfExists(node.log());
        Files.deleteIfExists(stoppingMarker());
        Files.deleteIfExists(path.resolve(SECRET_KEYS));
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
