package io.althing.cli.migrate.zookeeper;

import io.althing.client.admin.Znode;
import io.althing.client.admin.Znodes;
import io.althing.client.error.NotFoundException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/// Handles the containers and TTL nodes in the import of a data directory. The cluster deletes such
/// a node when it has no children, also while the import runs. That can happen in two cases:
///
/// - The node's children come in a later batch. The node is then written again with its children.
/// - The node is *due*: no child keeps it, so ZooKeeper would delete it too. An example is the
///   container of a lock, whose children were ephemeral. Its deletion is no difference.
final class ExpiringNodes {
    private final Map<String, Znode> byPath = new HashMap<>();
    private final Set<String> due = new HashSet<>();
    private final Set<String> parentsOfDue = new HashSet<>();
    private final Set<String> writtenDue = new HashSet<>();

    /// Finds the due nodes.
    ///
    /// @param nodes all nodes of the import, with parents before their children
    ExpiringNodes(List<Znode> nodes, Instant now) {
        Set<String> kept = new HashSet<>();
        for (Znode node : nodes.reversed()) {
            byPath.put(node.path(), node);
            if (!kept.contains(node.path()) && expiresWithoutChildren(node, now)) {
                due.add(node.path());
                parentsOfDue.add(TreeFeed.parent(node.path()));
            } else {
                kept.add(TreeFeed.parent(node.path()));
            }
        }
    }

    private static boolean expiresWithoutChildren(Znode node, Instant now) {
        return node.kind() == Znode.Kind.CONTAINER && node.stat().createdChildren() > 0
                || node.kind() == Znode.Kind.TTL
                        && node.stat().modified().plus(node.ttl()).isBefore(now);
    }

    boolean isDue(Znode node) {
        return due.contains(node.path());
    }

    boolean isDueAndWritten(Znode node) {
        return writtenDue.contains(node.path());
    }

    /// Returns whether the deletion of a due child may have raised the node's `pzxid`.
    boolean hasDueChild(Znode node) {
        return parentsOfDue.contains(node.path());
    }

    /// Imports a batch, and restores the parents that the cluster has deleted since their import.
    void write(List<Znode> batch, Znodes cluster) {
        try {
            cluster.importNodes(batch, List.of()).await();
        } catch (NotFoundException _) {
            batch.stream()
                    .collect(Collectors.groupingBy(
                            node -> TreeFeed.parent(node.path()), LinkedHashMap::new, Collectors.toList()))
                    .values()
                    .forEach(siblings -> writeWithAncestors(siblings, cluster));
        }
        batch.stream().filter(this::isDue).map(Znode::path).forEach(writtenDue::add);
    }

    private void writeWithAncestors(List<Znode> siblings, Znodes cluster) {
        List<Znode> nodes = new ArrayList<>(siblings);
        Znode ancestor = parent(siblings.getFirst());
        for (; ancestor.kind() != Znode.Kind.PERSISTENT; ancestor = parent(ancestor)) {
            nodes.addFirst(ancestor);
        }
        cluster.importNodes(nodes, List.of()).await();
        if (nodes.size() > siblings.size()) {
            // The deletion has changed the `pzxid` of the nearest persistent ancestor.
            cluster.importNodes(List.of(ancestor), List.of()).await();
        }
    }

    private Znode parent(Znode node) {
        return Objects.requireNonNull(byPath.get(TreeFeed.parent(node.path())));
    }
}
