package io.althing.client.kv;

import java.util.List;
import java.util.Optional;

/// The result of an [Operation].
public sealed interface Result {
    /// Returns the store's revision at which the operation was applied.
    long revision();

    /// The result of a [Get].
    ///
    /// @param count number of keys in the range, including those beyond the limit
    /// @param isMore whether the limit cut off results
    record Found(long revision, List<KeyValue> entries, long count, boolean isMore) implements Result {
        public Found {
            entries = List.copyOf(entries);
        }

        public Optional<KeyValue> first() {
            return entries.isEmpty() ? Optional.empty() : Optional.of(entries.get(0));
        }
    }

    /// The result of a [Put].
    ///
    /// @param revision the revision of this write, which is the key's new `modRevision`
    /// @param previous the previous value, if it was requested and the key existed
    record Written(long revision, Optional<KeyValue> previous) implements Result {}

    /// The result of a [Delete].
    ///
    /// @param previous the deleted keys and values, if they were requested
    record Deleted(long revision, long count, List<KeyValue> previous) implements Result {
        public Deleted {
            previous = List.copyOf(previous);
        }
    }

    /// The result of a [Transaction].
    ///
    /// @param isHeld whether all its conditions held
    /// @param results one for each operation of the executed branch
    record Committed(long revision, boolean isHeld, List<Result> results) implements Result {
        public Committed {
            results = List.copyOf(results);
        }

        /// Returns the result of operation `index`, from 0 on, which must be a [Get].
        ///
        /// @throws ClassCastException if it is another operation
        public Found found(int index) {
            return (Found) results.get(index);
        }
    }
}
