package io.althing.feature.keys.state;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The reads of a transaction that must still hold when it commits.

public record ReadSet(List<Point> points, List<Span> spans) {
    public static final ReadSet NONE = new ReadSet(List.of(), List.of());

    /// A read of a single key.
    ///
    /// @param revision the revision of the version that was read; 0 if the key did not exist
    public record Point(Bytes key, long revision) {}

    /// A read of a range of keys.
    ///
    /// @param to the exclusive end of the range; null for no end
    /// @param count the number of keys that the range had at the snapshot
    public record Span(Bytes from, @Nullable Bytes to, int count) implements Validated {
        @Override
        public void validate() {
            if (range().isEmpty() || count < 0 || count == Integer.MAX_VALUE) {
                throw new IllegalArgumentException("a range must end after its first key, and have 0 or more keys");
            }
        }

        public KeyRange range() {
            return new KeyRange(from, to);
        }
    }

    Stream<KeyRange> ranges() {
        return Stream.concat(
                points.stream().map(point -> KeyRange.single(point.key)),
                spans.stream().map(Span::range));
    }
}
