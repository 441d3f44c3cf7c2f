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

/// The writes that copy one key from the cluster back to etcd, with its value and its version. A
/// client cannot set a version in etcd, so the key is put once for each version that it lacks. If
/// etcd's version is too high, the key was deleted and created again in the cluster. It is then
/// first deleted in etcd too.
///
/// Each write has a condition, so it fails if a client has changed the key in etcd meanwhile. All
/// writes after the first put are identical, so they may be applied in any order.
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
