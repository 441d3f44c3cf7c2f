package io.althing.client.reconcile;

import io.althing.client.kv.Bytes;
import io.althing.client.kv.KeyValue;
import io.althing.client.log.UserCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The objects of an informer with their indexes. Not thread-safe.
final class IndexedCopy<T> {
    /// The cached state of one key.
    ///
    /// @param value the decoded object; null if the decoder or an index function threw `failure`
    record Entry<T>(
            long modRevision, @Nullable T value, @Nullable Throwable failure) {}

    /// An inverted index from search terms to the keys of the objects that have them.
    static final class Postings<T> {
        private final Function<T, Collection<String>> terms;
        private final Map<String, TreeSet<Bytes>> keysByTerm = new HashMap<>();
        private final Map<Bytes, Set<String>> termsByKey = new HashMap<>();

        Postings(Function<T, Collection<String>> terms) {
            this.terms = terms;
        }

        private void add(Bytes key, T value) {
            Set<String> own = Set.copyOf(terms.apply(value));
            termsByKey.put(key, own);
            own.forEach(term ->
                    keysByTerm.computeIfAbsent(term, any -> new TreeSet<>()).add(key));
        }

        private void remove(Bytes key) {
            for (String term : Objects.requireNonNullElse(termsByKey.remove(key), Set.<String>of())) {
                keysByTerm.computeIfPresent(term, (any, keys) -> keys.remove(key) && keys.isEmpty() ? null : keys);
            }
        }

        Set<Bytes> keysOf(String term) {
            return keysByTerm.getOrDefault(term, new TreeSet<>());
        }
    }

    private final Function<KeyValue, T> decoder;
    private final TreeMap<Bytes, Entry<T>> entries = new TreeMap<>();
    private final List<Postings<T>> indexes = new ArrayList<>();

    IndexedCopy(Function<KeyValue, T> decoder) {
        this.decoder = decoder;
    }

    Map<Bytes, Entry<T>> entries() {
        return entries;
    }

    Postings<T> addIndex(Function<T, Collection<String>> terms) {
        Postings<T> index = new Postings<>(terms);
        entries.forEach((key, entry) -> {
            if (entry.value != null) {
                index.add(key, entry.value);
            }
        });
        indexes.add(index);
        return index;
    }

    /// Decodes and indexes a key's value, and stores the object or the exception that occurred.
    Entry<T> put(KeyValue stored) {
        Bytes key = stored.key();
        remove(key);
        Entry<T> entry;
        try {
            T value = Objects.requireNonNull(decoder.apply(stored), "the decoder returned null");
            indexes.forEach(index -> index.add(key, value));
            entry = new Entry<>(stored.modRevision(), value, null);
        } catch (Throwable e) {
            remove(key);
            entry = new Entry<>(stored.modRevision(), null, UserCode.printable(e));
        }
        entries.put(key, entry);
        return entry;
    }

    void remove(Bytes key) {
        entries.remove(key);
        indexes.forEach(index -> index.remove(key));
    }
}
