package io.althing.store.watch;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import org.jspecify.annotations.Nullable;

/// One change of a key, shared by all watchers. The previous pair is read when the first of them
/// needs it.
public final class KeyChange {
    private final KeyEvent plain;
    private final long previousRevision;
    private final long account;
    private volatile @Nullable KeyEvent withPrevious;

    /// @param previousRevision the key's version that this change superseded; 0 if the key did not
    ///     exist
    public KeyChange(boolean isDelete, KeyValue pair, long previousRevision) {
        this(isDelete, pair, previousRevision, 0);
    }

    /// @param account the [io.althing.store.auth.User#account] that the pair is charged to; 0 for none
    public KeyChange(boolean isDelete, KeyValue pair, long previousRevision, long account) {
        this.account = account;
        this.plain = new KeyEvent(isDelete, pair, null);
        this.previousRevision = previousRevision;
    }

    /// Returns a delete of this key at this revision.
    public static KeyChange delete(Bytes key, long revision, long previousRevision) {
        return new KeyChange(true, new KeyValue(key, 0, revision, 0, Bytes.EMPTY, 0), previousRevision);
    }

    public boolean isDelete() {
        return plain.isDelete();
    }

    public KeyValue pair() {
        return plain.pair();
    }

    public long previousRevision() {
        return previousRevision;
    }

    public long account() {
        return account;
    }

    KeyEvent event() {
        return plain;
    }

    /// Returns the event with the pair of the revision before, unless that was compacted.
    KeyEvent eventWithPrevious(ChangeHistory changeHistory) {
        long before = pair().modRevision() - 1;
        // Checked first: a pair that was read before a compaction must not be delivered after it.
        if (previousRevision == 0 || before < changeHistory.compactedRevision()) {
            return plain;
        }
        KeyEvent known = withPrevious;
        if (known == null) {
            known = new KeyEvent(plain.isDelete(), plain.pair(), changeHistory.pair(pair().key(), previousRevision));
            withPrevious = known;
        }
        return known;
    }

    /// Approximate size in memory and as a message.
    int sizeBytes() {
        return 64 + pair().key().length() + pair().value().length();
    }
}
