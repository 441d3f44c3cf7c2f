package io.althing.feature.keys.state;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Assigns each key to a cluster, or to none. Immutable.
///
/// @param pieces in order. The first begins at the empty key, and each ends where the next begins

public record RangeOwners(List<Piece> pieces) {
    static final RangeOwners NONE = new RangeOwners(List.of(new Piece(Bytes.EMPTY, "")));

    /// @param cluster empty for none
    public record Piece(Bytes from, String cluster) {}

    String ownerOf(Bytes key) {
        return pieces.get(positionOf(key)).cluster;
    }

    /// Returns the end of the piece that has this key; null for no end.
    @Nullable
    Bytes endOf(Bytes key) {
        int next = positionOf(key) + 1;
        return next == pieces.size() ? null : pieces.get(next).from;
    }

    boolean isOwnedBy(KeyRange range, String cluster) {
        Bytes end = endOf(range.from());
        return ownerOf(range.from()).equals(cluster) && Objects.equals(earlier(end, range.to()), range.to());
    }

    /// Returns the earlier of two ends of ranges.
    static @Nullable Bytes earlier(@Nullable Bytes one, @Nullable Bytes other) {
        return one == null || (other != null && other.compareTo(one) < 0) ? other : one;
    }

    /// Returns this with another owner of a range. Adjacent pieces with the same owner become one piece.
    RangeOwners assign(KeyRange range, String cluster) {
        var owners = new TreeMap<Bytes, String>();
        pieces.stream()
                .filter(piece -> !range.contains(piece.from))
                .forEach(piece -> owners.put(piece.from, piece.cluster));
        owners.put(range.from(), cluster);
        if (range.to() instanceof Bytes to) {
            owners.put(to, ownerOf(to));
        }
        var merged = new ArrayList<Piece>();
        owners.forEach((from, owner) -> {
            if (merged.isEmpty() || !merged.getLast().cluster.equals(owner)) {
                merged.add(new Piece(from, owner));
            }
        });
        return new RangeOwners(List.copyOf(merged));
    }

    private int positionOf(Bytes key) {
        int found = Collections.binarySearch(pieces, new Piece(key, ""), Comparator.comparing(Piece::from));
        return found >= 0 ? found : -found - 2;
    }
}
