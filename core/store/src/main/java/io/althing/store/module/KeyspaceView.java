package io.althing.store.module;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.data.WorkBudget;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Read access to the keyspace of a state machine module, in one state of the store.
///
/// Any read may wait for the disk. Do not keep a published view: old versions are compacted, and
/// old pages of the index are deleted after some seconds. A read that needs one of them throws
/// [VersionCompactedException], and you must get a newer view.
public interface KeyspaceView {
    /// Returns the store's revision in this state. Inside a command that has already changed a key,
    /// this is the command's new revision.
    long revision();

    /// The feature level of the cluster at this state; see [io.althing.store.cluster.FeatureLevel].
    int featureLevel();

    /// The time at this state. It is that of the last applied entry, unless the view is from [#at].
    ClusterTime time();

    @Nullable
    KeyValue get(Bytes key);

    /// Returns the length of a key's value, or -1 if there is no such key. A view that the store has
    /// published reads only the index for that.
    default int valueBytes(Bytes key) {
        return get(key) instanceof KeyValue pair ? pair.value().length() : -1;
    }

    /// Returns the version of a key that was put at `modRevision`, or null if a compaction has
    /// deleted it. Only a published view supports this method. Code that applies commands must not
    /// see old versions, because members delete them at different times.
    default @Nullable KeyValue version(Bytes key, long modRevision) {
        throw new IllegalStateException("only a published view has earlier versions");
    }

    /// Returns at most `limit` pairs of a range, in key order.
    List<KeyValue> range(KeyRange range, int limit);

    /// Returns at most `limit` pairs like [#range], but reads only the index. The values may
    /// therefore be empty.
    default List<KeyValue> rangeWithoutValues(KeyRange range, int limit) {
        return range(range, limit);
    }

    /// Returns the number of keys in a range. The call is cheap, even for many keys.
    int count(KeyRange range);

    /// Returns the key at a position of a range, which must be less than [#count]. The call is
    /// cheap on the store's own views.
    default Bytes keyAt(KeyRange range, int position) {
        return rangeWithoutValues(range, position + 1).getLast().key();
    }

    /// Returns the total size in bytes of all keys and values. The call is cheap on a view that the
    /// store has published.
    default long liveBytes() {
        return range(new KeyRange(Bytes.EMPTY, null), Integer.MAX_VALUE).stream()
                .mapToLong(pair -> (long) pair.key().length() + pair.value().length())
                .sum();
    }

    /// Returns the account of the user that a key is charged to; 0 for none.
    default long accountOf(Bytes key) {
        return 0;
    }

    /// Whether this lease exists.
    boolean hasLease(long id);

    /// Returns whether this lease exists and a request may refer to it. A request may not refer to
    /// a lease that a module granted for its own use, such as a timer. While a command is applied,
    /// this method also checks that the command's user may use the lease: see
    /// [io.althing.store.command.Authorizer#checkLease].
    boolean hasClientLease(long id);

    /// Returns whether the command that is being applied must treat a lease as absent: see
    /// [io.althing.store.command.Authorizer#isLeaseConcealed].
    default boolean isLeaseConcealed(long id) {
        return false;
    }

    /// The keys of this keyspace that are attached to a lease, in order.
    List<Bytes> leaseKeys(long id);

    /// Returns a secret that all members share while authentication is on. Use it to encrypt or
    /// sign data that clients receive but must not interpret. The secret is empty while
    /// authentication is off, and while a command is applied.
    default Bytes secret() {
        return Bytes.EMPTY;
    }

    /// Returns the budget to which this view charges its reads. A module must also charge it for
    /// any computation that grows faster than the data read, such as a loop over all pairs of
    /// elements.
    default WorkBudget budget() {
        return WorkBudget.NONE;
    }

    /// Returns a copy of this published view that has a later time, such as the current one.
    default KeyspaceView at(ClusterTime time) {
        return this;
    }

    /// Returns a copy of this published view that charges its work to the given budget.
    default KeyspaceView charging(WorkBudget budget) {
        return this;
    }
}
