package io.althing.embedded;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/// Describes an [EmbeddedCluster]. Instances are immutable, and each method returns a changed copy.
///
/// ```java
/// ClusterSettings.defaults().members(3).init("classpath:nacos")
/// ```
public final class ClusterSettings {
    private static final int MEMBERS_MAX = 7;

    final int members;
    final List<String> init;
    final List<String> flags;

    /// Empty if the members are processes.
    final String image;

    private ClusterSettings(int members, List<String> init, List<String> flags, String image) {
        this.members = members;
        this.init = init;
        this.flags = flags;
        this.image = image;
    }

    /// Returns the settings of one empty member, which runs as a process and serves all protocols.
    public static ClusterSettings defaults() {
        return new ClusterSettings(1, Collections.emptyList(), Collections.emptyList(), "");
    }

    /// Sets the number of members. A cluster needs three to survive the loss of one.
    ///
    /// @throws IllegalArgumentException unless the number is from 1 to 7
    public ClusterSettings members(int count) {
        if (count < 1 || count > MEMBERS_MAX) {
            throw new IllegalArgumentException("a cluster has 1 to " + MEMBERS_MAX + " members, not " + count);
        }
        return new ClusterSettings(count, init, flags, image);
    }

    /// Adds initial data, which the cluster loads before it serves clients.
    ///
    /// @param sources values of `serve --init`: `[NAMESPACE[/GROUP]=]PATH`. A path is relative to the
    ///     working directory, or begins with `classpath:` and names a file or folder of the resources
    public ClusterSettings init(String... sources) {
        return new ClusterSettings(members, joined(init, sources), flags, image);
    }

    /// Adds flags of `serve` for each member.
    ///
    /// @param more flags of the form `--NAME=VALUE` or `--NAME`
    /// @throws IllegalArgumentException if a flag has another form
    public ClusterSettings flags(String... more) {
        for (String flag : more) {
            if (!flag.startsWith("--")) {
                throw new IllegalArgumentException("write each flag as --NAME=VALUE, and not as '" + flag + "'");
            }
        }
        return new ClusterSettings(members, init, joined(flags, more), image);
    }

    /// Runs the members as containers of this image, with Testcontainers, which must be on the class
    /// path. With the empty string, the members are processes.
    public ClusterSettings image(String name) {
        return new ClusterSettings(members, init, flags, name);
    }

    private static List<String> joined(List<String> first, String[] more) {
        List<String> all = new ArrayList<>(first);
        all.addAll(Arrays.asList(more));
        return Collections.unmodifiableList(all);
    }

    @Override
    public boolean equals(Object other) {
        if (!(other instanceof ClusterSettings)) {
            return false;
        }
        ClusterSettings that = (ClusterSettings) other;
        return members == that.members
                && init.equals(that.init)
                && flags.equals(that.flags)
                && image.equals(that.image);
    }

    @Override
    public int hashCode() {
        return Objects.hash(members, init, flags, image);
    }
}
