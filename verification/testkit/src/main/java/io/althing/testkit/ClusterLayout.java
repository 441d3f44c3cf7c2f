package io.althing.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Assigns ports and folders to the members of a [TestCluster], and builds the members' flags from
/// them.
final class ClusterLayout {
    private static final int MEMBERS_MAX = 7;

    final Path root;
    final int size;
    final ProtocolPorts protocols = new ProtocolPorts();
    final List<IntFunction<List<String>>> moreFlags = new ArrayList<>();

    /// The flags that members get beside their configuration file; null if they have no such file.
    @Nullable
    IntFunction<List<String>> besideConfigFile;

    List<Integer> peerPorts;

    /// The value of `--initial-cluster-token`. If it is empty, the server's default applies.
    String token;

    /// Whether the members form a new cluster. It is false if they start from copied data, which
    /// already lists the members.
    boolean isNew = true;

    /// The second client port of each member, which uses TLS. The list is empty unless
    /// [TestCluster#withTls] was called.
    List<Integer> tlsPorts = List.of();

    private final List<Integer> clientPorts;
    private final boolean isInJvm;

    ClusterLayout(Path root, int size, boolean isInJvm) {
        this.root = root;
        this.size = size;
        this.isInJvm = isInJvm;
        this.token = isInJvm ? "" : "test";
        this.peerPorts = freePorts(size);
        this.clientPorts = freePorts(size);
    }

    static int checkedSize(int members) {
        if (members < 1 || members > MEMBERS_MAX) {
            throw new IllegalArgumentException("a cluster has 1 to " + MEMBERS_MAX + " members, not " + members);
        }
        return members;
    }

    static List<Integer> freePorts(int count) {
        try {
            return FreePorts.take(count);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Path directory(int member) {
        return root.resolve("m" + member);
    }

    Path log(int member) {
        return root.resolve("m" + member + ".log");
    }

    String url(int member) {
        boolean isEncrypted =
                tlsPorts.isEmpty() && ownFlags(0).stream().anyMatch(flag -> flag.startsWith("--cert-file="));
        return (isEncrypted ? "https" : "http") + "://127.0.0.1:" + clientPorts.get(member);
    }

    String tlsUrl(int member) {
        return "https://127.0.0.1:" + tlsPorts.get(member);
    }

    private String peerUrl(int member) {
        return (tlsPorts.isEmpty() ? "http" : "https") + "://127.0.0.1:" + peerPorts.get(member);
    }

    private List<String> ownFlags(int member) {
        return moreFlags.stream().flatMap(each -> each.apply(member).stream()).toList();
    }

    /// Returns all flags of a member. The test's own flags come last, so that they override the
    /// others.
    List<String> flags(int member) {
        String clients = tlsPorts.isEmpty() ? url(member) : url(member) + "," + tlsUrl(member);
        List<String> flags = new ArrayList<>(List.of("--name", "m" + member));
        flags.addAll(List.of("--data-dir", directory(member).toString()));
        flags.addAll(List.of("--listen-client-urls", clients, "--listen-peer-urls", peerUrl(member)));
        if (isNew) {
            String founders = IntStream.range(0, size)
                    .mapToObj(each -> "m" + each + "=" + peerUrl(each))
                    .collect(Collectors.joining(","));
            flags.addAll(List.of("--initial-cluster", founders));
            if (!token.isEmpty()) {
                flags.addAll(List.of("--initial-cluster-token", token));
            }
        }
        if (isInJvm) {
            // Otherwise a test that adds a member would have to wait until the others have been connected for
            // some seconds.
            flags.add("--strict-reconfig-check=false");
            // The members share one JVM, so a restart does not make them cold.
            flags.add("--warm-up=0");
        } else {
            flags.addAll(List.of("--initial-advertise-peer-urls", peerUrl(member)));
        }
        if (!isInJvm || !tlsPorts.isEmpty()) {
            flags.addAll(List.of("--advertise-client-urls", tlsPorts.isEmpty() ? url(member) : tlsUrl(member)));
        }
        flags.addAll(protocols.flags(member, ownFlags(member)));
        return withoutOverridden(flags);
    }

    /// Replaces `{i}` in these flags by the number of a member.
    static List<String> withNumber(String[] flags, int member) {
        return Stream.of(flags)
                .map(flag -> flag.replace("{i}", Integer.toString(member)))
                .toList();
    }

    /// Returns the arguments of `serve`, and writes the member's configuration file if it has one.
    List<String> commandLine(int member) {
        if (besideConfigFile == null) {
            return flags(member);
        }
        Map<String, String> settings = new LinkedHashMap<>();
        String name = "";
        for (String word : flags(member)) {
            if (word.startsWith("--")) {
                String[] parts = word.substring(2).split("=", 2);
                name = parts[0];
                settings.put(name, parts.length == 2 ? parts[1] : "true");
            } else {
                settings.put(name, word);
            }
        }
        Path file = root.resolve("m" + member + ".yaml");
        try {
            Files.write(
                    file,
                    settings.entrySet().stream()
                            .map(each -> each.getKey() + ": '" + each.getValue().replace("'", "''") + "'")
                            .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Stream.concat(Stream.of("--config-file=" + file), besideConfigFile.apply(member).stream())
                .toList();
    }

    /// Keeps only the last value of each `--NAME=VALUE`, because the server refuses two values.
    private static List<String> withoutOverridden(List<String> flags) {
        List<String> kept = new ArrayList<>();
        for (String flag : flags) {
            if (flag.startsWith("--")) {
                String start = flag.split("=", 2)[0] + "=";
                kept.removeIf(earlier -> earlier.startsWith(start));
            }
            kept.add(flag);
        }
        return kept;
    }
}
