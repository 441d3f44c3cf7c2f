package io.althing.cli.migrate.engine;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// One kind of data that a [Pass] copies, such as keys or users.
///
/// @param kind the name of this kind of data in the plural
/// @param items the items in the order in which they must be written
/// @param count the number of items; 0 if it is not known in advance
/// @param name returns the name of an item for the output, which must not contain secrets
/// @param comparison compares each item of a batch with the cluster, and changes nothing
/// @param writer writes a batch that is missing in the cluster, or that must be replaced
/// @param sizeBytes estimates the size of an item, to keep a batch within 256 KiB
public record Part<T>(
        String kind,
        Reader<T> items,
        long count,
        Function<T, String> name,
        Waits.Task<List<T>, List<Match>> comparison,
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

        public static <F> Match of(Optional<F> found, Predicate<F> isEqual) {
            return of(found.isPresent(), found.filter(isEqual).isPresent());
        }
    }

    /// Reads items one after the other, so that they need not fit into memory.
    public interface Reader<T> {
        void forEach(Writer<T> receiver) throws IOException;
    }

    /// Receives an item or a batch.
    public interface Writer<T> {
        void write(T items) throws IOException;
    }

    /// Returns a part whose items are compared and written in batches of 64.
    public static <T> Part<T> of(
            String kind,
            Collection<T> items,
            Function<T, String> name,
            Waits.Task<List<T>, List<Match>> comparison,
            Writer<List<T>> writer) {
        Reader<T> all = receiver -> {
            for (T item : items) {
                receiver.write(item);
            }
        };
        return new Part<>(kind, all, items.size(), name, comparison, writer, 64, _ -> 0, _ -> {});
    }

    /// Returns a part whose items are compared and written one at a time.
    public static <T> Part<T> single(
            String kind, List<T> items, Function<T, String> name, Waits.Task<T, Match> comparison, Writer<T> writer) {
        return Part.<T>of(
                        kind,
                        items,
                        name,
                        one -> List.of(comparison.run(one.getFirst())),
                        one -> writer.write(one.getFirst()))
                .inBatchesOf(1, _ -> 0);
    }

    public Part<T> inBatchesOf(int itemsMax, ToLongFunction<T> size) {
        return new Part<>(kind, items, count, name, comparison, writer, itemsMax, size, preparation);
    }

    /// Adds work that runs once before the first write. It learns whether items will be replaced.
    public Part<T> preparedBy(Writer<Boolean> work) {
        return new Part<>(kind, items, count, name, comparison, writer, batchItemsMax, sizeBytes, work);
    }
}
