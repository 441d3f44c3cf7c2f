package io.althing.cli.migrate;

import java.io.IOException;
import java.util.List;

/// One kind of data that moves, such as keys or users. Its items are compared and written in batches.
///
/// @param <T> an item as the source has it
public interface Part<T> {
    /// How an item of the source compares with the cluster.
    enum Match {
        MISSING,
        EQUAL,
        DIFFERENT;

        public static Match of(boolean exists, boolean isEqual) {
            return exists ? (isEqual ? EQUAL : DIFFERENT) : MISSING;
        }
    }

    /// Returns what the items are, in the plural, such as `keys`.
    String kind();

    /// Returns the items in the order in which they are written. They are iterated several times. An
    /// iterator that reads from the source fails with an [java.io.UncheckedIOException].
    Iterable<T> items();

    /// Returns the name of an item for people. It must not have a secret.
    String nameOf(T item);

    /// Returns the approximate size of an item. A batch of several items has at most 256 KiB.
    default long sizeBytes(T item) {
        return 0;
    }

    /// Returns the most items of a batch.
    default int batchItemsMax() {
        return 64;
    }

    /// Returns how each item compares with the cluster, in the same order. Changes nothing.
    List<Match> compare(List<T> batch) throws IOException;

    /// Called once before the first write, unless all items are equal.
    ///
    /// @param isReplacing whether some items are different, and will be replaced
    default void prepare(boolean isReplacing) throws IOException {}

    /// Makes the cluster have these items. Each is missing, or different and to be replaced.
    void write(List<T> batch) throws IOException;
}
