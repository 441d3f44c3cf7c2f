package io.althing.platform.history;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ListVersionsRequest;
import io.althing.api.v1.ListVersionsResponse;
import io.althing.api.v1.PastChange;
import io.althing.api.v1.PastVersion;
import io.althing.api.v1.RestoreVersionRequest;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.scope.WorkScope;
import io.althing.platform.search.NameSource.Scope;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.query.ChangeScan;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Lists the old versions of one object, such as a key or a znode, or restores one of them. An
/// instance serves one request.
final class NameVersions implements AutoCloseable {
    private final ChangeViewer viewer;
    private final Scope scope;
    private final ChangeSource.Versioned source;
    private final KeyRange keys;
    private final ChangeScan scan;

    /// @throws RequestException if the caller may not read the name
    NameVersions(ChangeViewer viewer, ChangeSource.Versioned source, Bytes name) {
        this.viewer = viewer;
        this.scope = viewer.scope;
        require(source.toRead(name));
        this.source = source;
        this.keys = source.keysOf(name);
        this.scan = scope.store().scanChanges(source.keyspace());
    }

    private void require(ReadPermission permission) {
        RequestErrors.throwIfFailed(permission.check(scope.store().authorizer(), scope.caller()));
    }

    ListVersionsResponse list(ListVersionsRequest request) {
        if (!request.getPage().isEmpty()) {
            scan.seek(viewer.unseal(request.getPage()));
        } else if (keys.isSingle()) {
            skipTo(revisionOf(source.current(scope, keys.from())));
        }
        var response = ListVersionsResponse.newBuilder()
                .setCompactedRevision(Math.max(0, scope.store().compactedRevision(source.keyspace())));
        var budget = new PageBudget(request.getLimit());
        while (budget.hasSpace() && scan.next() instanceof ChangeScan.Change change) {
            budget.examined(change);
            if (show(change) instanceof PastChange shown) {
                PastVersion version = version(change, shown);
                response.addVersions(version);
                budget.added(version.getSerializedSize());
            }
            if (keys.isSingle() && change.isCompacted()) {
                scan.seek(Bytes.EMPTY);
            } else if (keys.isSingle() && keys.contains(change.key())) {
                skipTo(change.previousRevision());
            }
        }
        return response.setNextPage(viewer.seal(scan.position())).build();
    }

    /// Skips the changes of other keys.
    ///
    /// @param revision the next older version; 0 if the key did not exist
    private void skipTo(long revision) {
        if (revision == 0) {
            scan.skipToDeletion(keys.from());
        } else {
            scan.seek(keys.from(), revision);
        }
    }

    private @Nullable PastChange show(ChangeScan.Change change) {
        return keys.contains(change.key()) ? viewer.show(source, change, scan.authorOf(change)) : null;
    }

    private static long revisionOf(@Nullable KeyValue current) {
        return current == null ? 0 : current.modRevision();
    }

    private PastVersion version(ChangeScan.Change change, PastChange shown) {

        var version = PastVersion.newBuilder()
                .setChange(shown)
                .setCreateRevision(change.createRevision())
                .setVersion(change.version())
                .setLease(source.keyspace() == ChangeSource.CLIENT_KEYSPACE ? change.lease() : 0)
                .setCurrentRevision(revisionOf(source.current(scope, change.key())));
        valueAt(change.key(), change.revision()).ifPresent(version::setValue);
        if (!change.isCompacted()) {
            valueAt(change.key(), change.previousRevision()).ifPresent(version::setPreviousValue);
        }
        return version.build();
    }

    private Optional<ByteString> valueAt(Bytes key, long revision) {
        return Optional.ofNullable(scan.version(key, revision))
                .filter(_ -> source.describe(scope, key, revision) != null)
                .map(version -> source.valueOf(scope, version))
                .map(ByteStrings::toByteString);
    }

    CompletableFuture<?> restore(RestoreVersionRequest request) {
        require(source.toWrite(ByteStrings.toBytes(request.getName())));
        KeyValue version = find(request.getInstance(), request.getRevision());
        KeyValue current = source.current(scope, version.key());
        if (revisionOf(current) != request.getCurrentRevision()) {
            throw changedMeanwhile();
        }
        if (current == null && version.lease() != 0) {
            throw new RequestException(
                    ErrorKind.FAILED_PRECONDITION,
                    "this version belonged to a lease or session, and would never expire if it were restored:"
                            + " let its owner write it again");
        }
        return source.restore(scope, version, current);
    }

    private KeyValue find(String instance, long revision) {
        scan.seek(keys.isSingle() ? keys.from() : Objects.requireNonNull(keys.to()), Math.max(0, revision));
        while (scan.next() instanceof ChangeScan.Change change
                && change.revision() == revision
                && keys.contains(change.key())) {
            WorkScope.step();
            if (show(change) instanceof PastChange shown
                    && shown.getInstance().equals(instance)
                    && scan.version(change.key(), revision) instanceof KeyValue version
                    && source.valueOf(scope, version) != null) {
                return version;
            }
        }
        throw new RequestException(
                ErrorKind.NOT_FOUND,
                "the history has no value that was written at revision " + revision
                        + ": choose a revision that `ctl log` shows, not the number of a version");
    }

    static RequestException changedMeanwhile() {
        return new RequestException(
                ErrorKind.ABORTED, "the value has changed meanwhile, so nothing was restored: read its history again");
    }

    @Override
    public void close() {
        scan.close();
    }
}
