package io.althing.cli.migrate.etcd;

import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Condition;
import io.althing.client.kv.Delete;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Operation;
import io.althing.client.kv.Put;
import io.althing.client.kv.Transaction;
import org.jspecify.annotations.Nullable;

/// The steps that give a key of etcd the cluster's value and version, with one put for each
/// version. A key whose version is too high was deleted and created again in the cluster, so it is
/// deleted here too.
///
/// Each step has a condition, so that it cannot replace a stray write. The steps after the first
/// put are equal, so their order does not matter.
final class EtcdKeyCopy {
    private final Bytes key;
    private final Bytes value;
    private final long lease;
    private Condition unchanged;
    private boolean needsDeletion;
    private long puts;
    private boolean isAbandoned;

    /// Plans the copy of an item that differs from etcd's key.
    ///
    /// @param old etcd's key; null if it is absent
    EtcdKeyCopy(MigrationItem item, @Nullable KeyValue old, long standInLease) {
        key = Bytes.of(item.getName());
        value = Bytes.of(item.getValue());
        unchanged = old == null ? Condition.absent(key) : Condition.unchangedSince(key, old.modRevision());
        if (item.getHold() == MigrationItem.Hold.STAND_IN) {
            lease = old == null ? 0 : old.lease();
            puts = lease == 0 ? 0 : 1;
        } else {
            long gap = item.getVersion() - (old == null ? 0 : old.version());
            lease = item.getHold() == MigrationItem.Hold.OWNED ? standInLease : 0;
            needsDeletion = gap <= 0;
            puts = needsDeletion ? item.getVersion() : gap;
        }
    }

    ByteString name() {
        return key.toByteString();
    }

    boolean needsDeletion() {
        return needsDeletion;
    }

    boolean hasNext() {
        return !isAbandoned && (needsDeletion || puts > 0);
    }

    Operation next() {
        Transaction step = Transaction.when(unchanged);
        if (needsDeletion) {
            needsDeletion = false;
            unchanged = Condition.absent(key);
            return step.then(Delete.key(key));
        }
        puts--;
        unchanged = Condition.valueIs(key, value);
        return step.then(Put.of(key, value).withLease(lease));
    }

    /// Ends the copy, because a client has changed the key.
    void abandon() {
        isAbandoned = true;
    }

    boolean isComplete() {
        return !isAbandoned && !hasNext();
    }
}
