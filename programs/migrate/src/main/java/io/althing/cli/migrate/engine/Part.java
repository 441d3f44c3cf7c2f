package io.althing.cli.migrate.engine;

import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// One kind of data that a [Pass] copies, such as keys or users.
///
/// @param kind the name of this kind of data in the plural
/// @param items the items in the order in which they must be written. An iterator that reads from
///     the source reports errors with an [java.io.UncheckedIOException]
/// @param name returns the name of an item for the output, which must not contain secrets
/// @param sizeBytes estimates the size of an item, to keep a batch within 256 KiB
public record Part<T>(
        String kind,
        Iterable<T> items,
        Function<T, String> name,
        Comparison<List<T>, List<Match>> comparison,
        Writer<List<T>> writer,
        int batchItemsMax,
        ToLongFunction<T> sizeBytes,
        Writer<Boolean> preparation) {
    /// How an item of the source compares with the cluster.
    public enum Match {
        MISSING,
        EQUAL,
        DIFFERENT;

        public static Match of(boolean exists, boolean isEqual) {
            return exists ? (isEqual ? EQUAL : DIFFERENT) : MISSING;
        }
    }

    /// Compares an item, or each item of a batch, with the cluster. It must not change anything.
    public interface Comparison<T, R> {
        R of(T items) throws IOException;
    }

    /// Writes an item or a batch that is missing in the cluster, or that must be replaced.
    public interface Writer<T> {
        void write(T items) throws IOException;
    }

    /// Returns a part whose items are compared and written in batches of 64.
    public static <T> Part<T> of(
            String kind,
            Iterable<T> items,
            Function<T, String> name,
            Comparison<List<T>, List<Match>> comparison,
            Writer<List<T>> writer) {
        return new Part<>(kind, items, name, comparison, writer, 64, _ -> 0, _ -> {});
    }

    /// Returns a part whose items are compared and written one at a time.
    public static <T> Part<T> single(
            String kind, List<T> items, Function<T, String> name, Comparison<T, Match> comparison, Writer<T> writer) {
        return Part.<T>of(
                        kind,
                        items,
                        name,
                        one -> List.of(comparison.of(one.getFirst())),
                        one -> writer.write(one.getFirst()))
                .inBatchesOf(1, _ -> 0);
    }

    public Part<T> inBatchesOf(int itemsMax, ToLongFunction<T> size) {
        return new Part<>(kind, items, name, comparison, writer, itemsMax, size, preparation);
    }

    /// Adds work that runs once before the first write. It learns whether items will be replaced.
    public Part<T> preparedBy(Writer<Boolean> work) {
        return new Part<>(kind, items, name, comparison, writer, batchItemsMax, sizeBytes, work);
    }
}
