package io.althing.feature.zookeeper.service;

import io.althing.feature.zookeeper.state.SessionAttachment;
import io.althing.feature.zookeeper.state.TreeOperation;
import io.althing.feature.zookeeper.state.Znode;
import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import io.althing.platform.history.ChangeSource;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.search.NameSource;
import io.althing.platform.search.NameSource.Scope;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.VersionCompactedException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Explains the changes of znodes, and restores their data.
public record ZnodeChanges(ZnodesService service) implements ChangeSource.Versioned {
    @Override
    public String kind() {
        return "znode";
    }

    @Override
    public int keyspace() {
        return ZooKeeperModule.NUMBER;
    }

    private ZnodeTree tree(Scope scope) {
        return new ZnodeTree(scope.keys(keyspace()));
    }

    @Override
    public @Nullable Subject describe(Scope scope, Bytes key, long revision) {
        String path = Objects.requireNonNull(ZnodeTree.pathOf(key));
        return scope.may(ReadPermission.ROOT) || isVisible(scope, path, key, revision)
                ? new Subject(Bytes.utf8(path), "", "", Bytes.utf8(path + "/"))
                : null;
    }

    /// Three ACLs must allow reading: that of the version, that of the node if it exists, and that
    /// of its parent. The ACL of a deleted parent is not known, so its children are hidden.
    private boolean isVisible(Scope scope, String path, Bytes key, long revision) {
        var access = TreeAccess.of(scope.store(), scope.caller());
        if (!access.hasRole(path) || !(scope.keys(keyspace()).version(key, revision) instanceof KeyValue version)) {
            return false;
        }
        var current = tree(scope).acl(path);
        var parent = tree(scope).acl(path.substring(0, Math.max(1, path.lastIndexOf('/'))));
        return access.isInAcl(ZnodeTree.aclOf(version))
                && (current == null || access.isInAcl(current))
                && parent != null
                && access.isInAcl(parent);
    }

    @Override
    public KeyRange keysOf(Bytes name) {
        return KeyRange.single(ZnodeTree.storedKey(NameSource.text(name)));
    }

    @Override
    public ReadPermission toRead(Bytes name) {
        return ZnodesService.toRead(NameSource.text(name));
    }

    @Override
    public ReadPermission toWrite(Bytes name) {
        return ReadPermission.toWrite(name).or(ReadPermission.toWrite(Bytes.utf8(NameSource.text(name) + "/")));
    }

    @Override
    public @Nullable Bytes valueOf(Scope scope, KeyValue version) {
        Znode node = tree(scope).nodeOf(version);
        return node.stat().dataLength() == 0 ? Bytes.EMPTY : node.data();
    }

    @Override
    public CompletableFuture<?> restore(Scope scope, KeyValue version, @Nullable KeyValue current) {
        String path = Objects.requireNonNull(ZnodeTree.pathOf(version.key()));
        Znode old = tree(scope).nodeOf(version);
        if (old.data() == null && old.stat().dataLength() > 0) {
            throw new VersionCompactedException();
        }
        TreeOperation operation = current == null
                ? new TreeOperation.Create(path, old.data(), old.acl(), old.kind(), false, old.ttlMillis())
                : new TreeOperation.SetData(
                        path, old.data(), tree(scope).nodeOf(current).stat().version());
        var identities = TreeAccess.of(scope.store(), scope.caller()).identities();
        return service.submit(
                scope.caller(),
                new ZooKeeperRequest.Write(SessionAttachment.NONE, identities, true, List.of(operation)));
    }
}
