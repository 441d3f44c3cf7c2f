package io.althing.feature.kubernetes.state;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// Turns a series of short reads into one lazy stream. Each page comes from the latest state, so
/// the stream may be kept while the state changes. It holds one page at a time.
public final class PagedReads {
    private PagedReads() {}

    /// Returns the elements of all pages.
    ///
    /// @param pageAfter returns the page after an element, or the first page for null. The page
    ///     after the last element is empty
    public static <K> Stream<K> stream(Function<@Nullable K, List<K>> pageAfter) {
        // Stream.flatMap would push a whole page through the later stages, which may load objects.
        var elements = new Iterator<K>() {
            private Iterator<K> page = Collections.emptyIterator();
            private @Nullable K last;
            private boolean hasEnded;

            @Override
            public boolean hasNext() {
                if (!hasEnded && !page.hasNext()) {
                    page = pageAfter.apply(last).iterator();
                    hasEnded = !page.hasNext();
                }
                return !hasEnded;
            }

            @Override
            public K next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                K next = page.next();
                last = next;
                return next;
            }
        };
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(elements, Spliterator.ORDERED), false);
    }
}
