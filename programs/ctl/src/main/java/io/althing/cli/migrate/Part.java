package io.althing.cli.migrate;

import java.io.IOException;
import java.util.List;

/// One kind of data that a migration copies, such as keys or users. Its items are compared and
/// written in batches.
///
/// @param <T> the type of an item, as it was read from the source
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

    /// Returns the name of this kind of data in the plural, such as `keys`.
    String kind();

    /// Returns the items in the order in which they must be written. The result is iterated several
    /// times. An iterator that reads from the source reports errors with an
    /// [java.io.UncheckedIOException].
    Iterable<T> items();

    /// Returns the name of an item for the output. The name must not contain secrets.
    String nameOf(T item);

    /// Returns the approximate size of an item in bytes. It is used to keep a batch of several
    /// items within 256 KiB.
    default long sizeBytes(T item) {
        return 0;
    }

    /// Returns the maximum number of items in a batch.
    default int batchItemsMax() {
        return 64;
    }

    /// Compares each item with the cluster, and returns the results in the same order. Must not
    /// change anything.
    List<Match> compare(List<T> batch) throws IOException;

    /// Prepares the cluster for the writes. It is called once before the first write, unless all
    /// items are equal already.
    ///
    /// @param isReplacing whether some items differ from the cluster's and will be replaced
    default void prepare(boolean isReplacing) throws IOException {}

    /// Writes the items to the cluster. Each item is either missing there, or differs and must be
    /// replaced.
    void write(List<T> batch) throws IOException;
}
