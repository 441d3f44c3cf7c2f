package io.althing.cli.zookeeper;

import io.althing.client.admin.Znode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds the nodes that differ between two trees.
final class TreeComparison {
    /// The name of the nodes in which ZooKeeper records quota usage. Their data is not compared,
    /// because each cluster computes it itself and includes its ephemeral nodes.
    private static final String QUOTA_USE = "/zookeeper_stats";

    private final ZnodeSource source;
    private final ZnodeSource target;
    private final Consumer<Difference> listener;
    private long compared;

    /// Creates a comparison of two trees.
    ///
    /// @param listener receives each difference. A node to write comes before its children, and a
    ///     node to delete comes after them.
    TreeComparison(ZnodeSource source, ZnodeSource target, Consumer<Difference> listener) {
        this.source = source;
        this.target = target;
        this.listener = listener;
    }

    /// A node that differs between the two trees.
    ///
    /// @param source the node in the source; null if only the target has it
    /// @param target the node in the target; null if only the source has it
    record Difference(@Nullable Znode source, @Nullable Znode target) {
        String path() {
            Znode any = source == null ? target : source;
            return any == null ? "" : any.path();
        }

        /// Returns the names of the attributes that differ. A numeric attribute is followed by its
        /// values in the source and in the target.
        List<String> attributes() {
            Znode from = source;
            Znode to = target;
            if (from == null || to == null) {
                return List.of(from == null ? "only in the cluster" : "missing in the cluster");
            }
            List<String> all = new ArrayList<>();
            if (!from.path().endsWith(QUOTA_USE)) {
                add(all, "data", from.data(), to.data());
            }
            add(all, "ACL", from.acl(), to.acl());
            add(all, "version", from.stat().version(), to.stat().version());
            add(all, "ACL version", from.stat().aversion(), to.stat().aversion());
            add(
                    all,
                    "created children",
                    from.stat().createdChildren(),
                    to.stat().createdChildren());
            add(all, "ctime", from.stat().created(), to.stat().created());
            add(all, "mtime", from.stat().modified(), to.stat().modified());
            add(all, "czxid", from.stat().czxid(), to.stat().czxid());
            add(all, "mzxid", from.stat().mzxid(), to.stat().mzxid());
            add(all, "pzxid", from.stat().pzxid(), to.stat().pzxid());
            return all;
        }

        private static void add(List<String> all, String name, Object from, Object to) {
            if (!from.equals(to)) {
                all.add(from instanceof Number ? name + " (" + text(from) + ", " + text(to) + ")" : name);
            }
        }

        /// Formats a number. A `Long` is always a zxid here, and is shown in hexadecimal.
        private static String text(Object number) {
            return number instanceof Long zxid ? ZnodeFormat.hexadecimal(zxid) : number.toString();
        }
    }

    /// Compares all nodes, and returns how many the source has.
    long run() throws IOException {
        compare(source.find(ZnodeSource.ROOT), target.find(ZnodeSource.ROOT));
        return compared;
    }

    private void compare(Optional<Znode> from, Optional<Znode> to) throws IOException {
        Difference difference = new Difference(from.orElse(null), to.orElse(null));
        if (from.isPresent()) {
            compared++;
            if (!difference.attributes().isEmpty()) {
                listener.accept(difference);
            }
        }
        compareChildren(children(source, from), children(target, to));
        if (from.isEmpty()) {
            listener.accept(difference);
        }
    }

    private static List<Znode> children(ZnodeSource tree, Optional<Znode> parent) throws IOException {
        return parent.isPresent() && parent.get().stat().childCount() > 0
                ? tree.children(parent.get().path())
                : List.of();
    }

    /// Compares two lists of children by merging them. Both lists must be sorted by path.
    private void compareChildren(List<Znode> from, List<Znode> to) throws IOException {
        int i = 0;
        int j = 0;
        while (i < from.size() || j < to.size()) {
            int order = i == from.size()
                    ? 1
                    : j == to.size()
                            ? -1
                            : from.get(i).path().compareTo(to.get(j).path());
            compare(
                    order <= 0 ? Optional.of(from.get(i)) : Optional.empty(),
                    order >= 0 ? Optional.of(to.get(j)) : Optional.empty());
            i += order <= 0 ? 1 : 0;
            j += order >= 0 ? 1 : 0;
        }
    }
}
