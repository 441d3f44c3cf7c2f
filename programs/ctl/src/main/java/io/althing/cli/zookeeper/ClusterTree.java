package io.althing.cli.zookeeper;

import io.althing.client.admin.Znode;
import io.althing.client.admin.Znodes;
import io.althing.client.error.NotFoundException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The tree of znodes in the Althing cluster, which is the target of an import or a comparison.
record ClusterTree(Znodes znodes) implements ZnodeSource {
    @Override
    public Optional<Znode> find(String path) {
        try {
            return Optional.of(znodes.get(path).await());
        } catch (NotFoundException _) {
            return Optional.empty();
        }
    }

    @Override
    public List<Znode> allChildren(String path) {
        try (Stream<Znode> all = znodes.children(path, false)) {
            return all.toList();
        } catch (NotFoundException _) {
            return List.of();
        }
    }

    @Override
    public String description() {
        return "cluster";
    }

    boolean isEmpty() {
        try (Stream<Znode> all = znodes.children(ROOT, true)) {
            return all.noneMatch(
                    each -> ZnodeSource.isIncluded(each) && !each.path().equals(SYSTEM));
        }
    }

    /// Prepares the cluster for an import. Deletes all znodes, and makes the cluster's future zxids
    /// (ZooKeeper transaction ids) higher than any that an ensemble can have.
    void beginImport(String source) {
        int deleted;
        do {
            deleted = znodes.beginImport(source).await();
        } while (deleted > 0);
    }
}
