package io.althing.cli.migrate.apollo;

import io.althing.api.v1.CanaryRule;
import io.althing.api.v1.ConfigFile;
import io.althing.api.v1.ConfigFormat;
import io.althing.api.v1.MigratedCanary;
import io.althing.api.v1.MigratedConfig;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A namespace in one of Apollo's clusters, as Apollo stores it. A migration converts the
/// namespaces of both Apollo and Althing into this form, and compares the records.
///
/// @param release the released items; null if there is no release
/// @param items the items as they were last edited
/// @param obstacle why the namespace cannot be copied to the other system; empty if it can
record ApolloNamespace(
        @Nullable Map<String, String> release,
        Map<String, String> items,
        boolean isPublic,
        @Nullable Branch branch,
        String obstacle) {
    static final ApolloNamespace NONE = new ApolloNamespace(null, Map.of(), false, null, "");

    /// The obstacle for an override of a public file to which [#lacksContent] applies. Apollo's clients
    /// receive the public file. The cluster stores such items as properties, which inherit no file.
    static final String HIDES_PUBLIC_FILE = "has only items other than content, and would hide the public file here";

    /// The item that has the whole text of a namespace that is not in the format properties.
    private static final String CONTENT = "content";

    // The labels in which the cluster's protocol for Apollo keeps what a file cannot show.
    private static final String EMPTY_CONTENT = "apollo-empty-content";
    private static final String IPS = "apollo-ips";
    private static final String LABELS = "apollo-labels";

    /// A gray release.
    ///
    /// @param items the edited items that replace those of the main release
    /// @param release all items that the selected clients receive; null before the first release
    record Branch(
            Map<String, String> items, @Nullable Map<String, String> release, List<String> ips, List<String> labels) {
        static Branch of(
                Map<String, String> items,
                @Nullable Map<String, String> release,
                Collection<String> ips,
                Collection<String> labels) {
            // In Apollo, the label * selects all clients. Here, only the address * does.
            return new Branch(
                    items,
                    release,
                    sorted(Stream.concat(ips.stream(), labels.stream().filter("*"::equals))),
                    sorted(labels.stream()));
        }

        private static List<String> sorted(Stream<String> names) {
            return List.copyOf(
                    new TreeSet<>(names.filter(each -> !each.isEmpty()).toList()));
        }

        boolean selectsClients() {
            return !ips.isEmpty() || !labels.isEmpty();
        }
    }

    static ApolloNamespace of(MigratedConfig config) {
        Map<String, String> release = config.hasRelease() ? items(config.getRelease()) : null;
        Map<String, String> released = Objects.requireNonNullElse(release, Map.of());
        String obstacle = config.getObstacle();
        Branch branch = null;
        if (config.getCanariesCount() > 0) {
            MigratedCanary canary = config.getCanaries(0);
            Map<String, String> gray = items(canary.getFile());
            // A canary that was not started through Apollo's API has no branch. Its changes are the branch's items.
            Map<String, String> changed = new HashMap<>(gray);
            changed.entrySet().removeAll(released.entrySet());
            CanaryRule rule = canary.getRule();
            branch = Branch.of(
                    config.hasBranch() ? items(config.getBranch()) : changed,
                    gray,
                    rule.getIpsList(),
                    rule.getLabelsList());
            if (config.getCanariesCount() > 1 || rule.getPercent() > 0) {
                obstacle = "has several canaries, or one for a percentage of the clients";
            }
        } else if (config.hasBranch()) {
            ConfigFile file = config.getBranch();
            branch = Branch.of(
                    items(file),
                    null,
                    List.of(file.getLabelsOrDefault(IPS, "").split(",", -1)),
                    List.of(file.getLabelsOrDefault(LABELS, "").split(",", -1)));
        }
        return new ApolloNamespace(
                release, config.hasDraft() ? items(config.getDraft()) : released, config.getPublic(), branch, obstacle);
    }

    private static Map<String, String> items(ConfigFile file) {
        if (file.getFormat() != ConfigFormat.PROPERTIES) {
            return file.getText().isEmpty() && !file.containsLabels(EMPTY_CONTENT)
                    ? Map.of()
                    : Map.of(CONTENT, file.getText());
        }
        var properties = new Properties();
        try {
            properties.load(new StringReader(file.getText()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Map<String, String> items = HashMap.newHashMap(properties.size());
        properties.forEach((key, value) -> items.put((String) key, (String) value));
        return items;
    }

    /// Returns the namespace as the cluster stores it.
    ///
    /// @param name the name of the namespace, whose extension gives the format
    MigratedConfig.Builder config(String name) throws IOException {
        var config = MigratedConfig.newBuilder().setPublic(isPublic).setObstacle(obstacle);
        if (release != null) {
            config.setRelease(file(name, release));
        }
        if (!items.equals(Objects.requireNonNullElse(release, Map.of()))) {
            config.setDraft(file(name, items));
        }
        if (branch != null) {
            config.setBranch(file(name, branch.items())
                    .putLabels(IPS, String.join(",", branch.ips()))
                    .putLabels(LABELS, String.join(",", branch.labels())));
            if (branch.release() instanceof Map<String, String> gray) {
                config.addCanaries(MigratedCanary.newBuilder()
                        .setName("canary")
                        .setFile(file(name, gray))
                        .setRule(CanaryRule.newBuilder().addAllIps(branch.ips()).addAllLabels(branch.labels())));
            }
        }
        return config;
    }

    /// Returns the file that holds the items. It has the format that the name's extension implies,
    /// unless there are items other than `content`, which only properties can hold.
    static ConfigFile.Builder file(String name, Map<String, String> items) throws IOException {
        var format = formatOf(name);
        if (format == ConfigFormat.PROPERTIES || !Set.of(CONTENT).containsAll(items.keySet())) {
            return ConfigFile.newBuilder().setFormat(ConfigFormat.PROPERTIES).setText(ApolloData.properties(items));
        }
        var file = ConfigFile.newBuilder().setFormat(format).setText(items.getOrDefault(CONTENT, ""));
        return "".equals(items.get(CONTENT)) ? file.putLabels(EMPTY_CONTENT, "true") : file;
    }

    /// Returns whether a namespace has a format other than properties, and its release has items, but
    /// not the item `content`.
    ///
    /// @param release the released items; null if there is no release
    static boolean lacksContent(String name, @Nullable Map<String, String> release) {
        return release != null
                && !release.isEmpty()
                && !release.containsKey(CONTENT)
                && formatOf(name) != ConfigFormat.PROPERTIES;
    }

    private static ConfigFormat formatOf(String name) {
        return ConfigFormat.valueOf(ApolloData.format(name).name());
    }

    /// Returns what differs, or an empty string.
    String difference(ApolloNamespace other) {
        if (!obstacle.isEmpty() || !other.obstacle.isEmpty()) {
            return "cannot be copied, because it " + (obstacle.isEmpty() ? other.obstacle : obstacle);
        }
        if (!Objects.equals(release, other.release)) {
            return "the release differs";
        }
        if (!items.equals(other.items)) {
            return "the items that are not released differ";
        }
        if (!Objects.equals(branch, other.branch)) {
            return "the gray release differs";
        }
        return isPublic == other.isPublic ? "" : "it is public on only one side";
    }
}
