package io.althing.store.module;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.data.WorkBudget;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The keyspace of a state machine module at one state.
///
/// A published view of a keyspace that is not resident is for immediate use: once compaction has
/// deleted a version that it shows, reading that version throws
/// [VersionCompactedException], and a later view has to be taken.
public interface KeyspaceView {
    /// The store's revision at this state, with the changes of a command under way.
    long revision();

    /// The feature level of the cluster at this state; see [io.althing.store.cluster.FeatureLevel].
    int featureLevel();

    @Nullable
    KeyValue get(Bytes key);

    /// Returns what a put at an earlier revision has stored; null if compaction has deleted it. Only a
    /// published view has earlier versions: members compact at different times, so apply must not see them.
    default @Nullable KeyValue version(Bytes key, long modRevision) {
        throw new IllegalStateException("only a published view has earlier versions");
    }

    /// Returns at most `limit` pairs of a range, in key order.
    List<KeyValue> range(KeyRange range, int limit);

    /// Like [#range], but values may be empty: reads nothing from the disk.
    default List<KeyValue> rangeWithoutValues(KeyRange range, int limit) {
        return range(range, limit);
    }

    /// How many keys there are in a range; costs little, however many they are.
    int count(KeyRange range);

    /// The bytes of all keys and values. Costs little in a state that the store has published.
    default long liveBytes() {
        return range(new KeyRange(Bytes.EMPTY, null), Integer.MAX_VALUE).stream()
                .mapToLong(pair -> (long) pair.key().length() + pair.value().length())
                .sum();
    }

    /// Whether this lease exists.
    boolean hasLease(long id);

    /// Whether this lease exists and requests may name it: for a lease that a module granted for
    /// itself, such as a timer, they may not. At apply, they may not name another user's lease either: see
    /// [io.althing.store.command.Authorizer#checkLease].
    boolean hasClientLease(long id);

    /// The keys of this keyspace that are attached to a lease, in order.
    List<Bytes> leaseKeys(long id);

    /// Returns a secret that all members share while authentication is on, for sealing what clients get and
    /// must not understand. It is empty while authentication is off, and at apply.
    default Bytes secret() {
        return Bytes.EMPTY;
    }

    /// Returns the budget to which this view charges its work. Charge computation to it that is not
    /// proportional to what was read, such as a loop over pairs of elements.
    default WorkBudget budget() {
        return WorkBudget.NONE;
    }

    /// Returns a published view as one that charges a budget.
    default KeyspaceView charging(WorkBudget budget) {
        return this;
    }
}
