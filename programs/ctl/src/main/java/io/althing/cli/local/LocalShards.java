package io.althing.cli.local;

import io.althing.api.mapping.Plural;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.error.AlthingException;
import io.althing.client.keys.ShardAdmin;
import io.althing.client.kv.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Sets up several clusters on this machine that share the sharded keys. Each cluster gets a range
/// of first letters.
final class LocalShards {
    private static final int LETTERS = 26;

    private LocalShards() {}

    /// Returns the number of clusters that `up` starts.
    ///
    /// @param size the number of members in each cluster
    static int clusterCount(ClusterFolder folder, int size, Optional<Integer> wanted) throws LauncherException {
        int recorded = folder.clusters().size();
        int count = wanted.orElse(Math.max(1, recorded));
        if (recorded > 0 && count != recorded) {
            throw LauncherException.failed(
                    folder + " holds " + Plural.of(recorded, "cluster") + ", not " + count + "; use another --data.");
        }
        if (size * count > LocalMember.COUNT_MAX) {
            throw LauncherException.misused(
                    "all clusters together can have " + LocalMember.COUNT_MAX + " members, not " + size * count + ".");
        }
        return count;
    }

    static void createMap(ClusterFolder folder) throws IOException {
        List<List<LocalMember>> clusters = folder.clusters();
        try (Althing althing = Althing.connect(
                folder.endpoints(),
                AlthingOptions.defaults().application("althing-ctl").shortLived())) {
            ShardAdmin admin = althing.shards().admin();
            for (int i = 0; i < clusters.size(); i++) {
                admin.addCluster(
                        "c" + (i + 1),
                        clusters.get(i).stream().map(LocalMember::endpoint).toList());
                String from = i == 0 ? "" : Character.toString('a' + i * LETTERS / clusters.size());
                admin.move(Bytes.of(from), Bytes.EMPTY, "c" + (i + 1), _ -> {});
            }
        } catch (AlthingException e) {
            throw new IOException("cannot create the map of sharded keys: " + e.getMessage(), e);
        }
    }

    /// Returns the lines that describe the clusters to the user. The list is empty if there is only
    /// one cluster.
    static List<String> describe(ClusterFolder folder, Launcher launcher) {
        List<List<LocalMember>> clusters = folder.clusters();
        if (clusters.size() == 1) {
            return List.of();
        }
        if (folder.hasStandby()) {
            String second =
                    clusters.getLast().stream().map(LocalMember::endpoint).collect(Collectors.joining(","));
            return List.of(
                    "  %-10s %s".formatted("standby", second),
                    "  %s ctl standby status --endpoints %s".formatted(launcher.name(), second));
        }
        var lines = new ArrayList<>(List.of("These addresses are those of c1, which keeps the map of sharded keys:"));
        for (int i = 0; i < clusters.size(); i++) {
            lines.add("  %-10s %s"
                    .formatted(
                            "c" + (i + 1),
                            clusters.get(i).stream()
                                    .map(member -> member.name() + " " + member.endpoint())
                                    .collect(Collectors.joining(", "))));
        }
        lines.add("  %1$s ctl shards put alice 90 zoe 110 && %1$s ctl shards list".formatted(launcher.name()));
        return lines;
    }
}
