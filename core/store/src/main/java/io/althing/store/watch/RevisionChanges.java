package io.althing.store.watch;

import java.util.List;

/// The changes of one revision, in the order in which they were made.
public record RevisionChanges(long revision, List<KeyChange> keyChanges) {
    /// Returns a change for a short look. In contrast to the list, this does not keep the change of
    /// a [LargeDeletion] in memory.
    public KeyChange peek(int place) {
        return keyChanges instanceof LargeRevision large ? large.peek(place) : keyChanges.get(place);
    }

    /// Returns the changes that are not part of a [LargeDeletion].
    public List<KeyChange> withoutLargeDeletions() {
        return keyChanges instanceof LargeRevision large ? large.others : keyChanges;
    }

    int sizeBytes() {
        int sum = 0;
        for (int place = 0; place < keyChanges.size(); place++) {
            sum += peek(place).sizeBytes();
        }
        return sum;
    }
}
