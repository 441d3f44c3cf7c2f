package io.althing.store.watch;

import io.althing.store.data.KeyRange;
import java.util.function.IntFunction;

/// The deletion of very many keys of clients in one range. Its changes are created when they are
/// needed, because an object for each key would keep the garbage collector busy for long.
///
/// @param firstPlace the position of its first change among all changes of the revision
/// @param count the number of deleted keys
/// @param changes creates the change of each key, numbered from 0 in key order. Thread-safe
public record LargeDeletion(long revision, int firstPlace, KeyRange range, int count, IntFunction<KeyChange> changes) {
    /// Returns whether the change at a position of the revision belongs to this deletion.
    public boolean hasPlace(int place) {
        return place >= firstPlace && place - firstPlace < count;
    }
}
