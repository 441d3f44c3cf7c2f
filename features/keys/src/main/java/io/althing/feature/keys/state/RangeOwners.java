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

/// An assignment of each key to a cluster, or to no cluster. Immutable.
///
/// @param pieces the ranges in key order. The first starts at the empty key, and each ends where
///     the next starts

public record RangeOwners(List<Piece> pieces) {
    static final RangeOwners NONE = new RangeOwners(List.of(new Piece(Bytes.EMPTY, "")));

    /// A range that starts at `from`, and the cluster that owns it.
    ///
    /// @param cluster the name of the cluster; empty if the range is not assigned
    public record Piece(Bytes from, String cluster) {}

    String ownerOf(Bytes key) {
        return pieces.get(positionOf(key)).cluster;
    }

    /// Returns the exclusive end of the piece that contains a key, or null if the piece has no end.
    @Nullable
    Bytes endOf(Bytes key) {
        int next = positionOf(key) + 1;
        return next == pieces.size() ? null : pieces.get(next).from;
    }

    boolean isOwnedBy(KeyRange range, String cluster) {
        Bytes end = endOf(range.from());
        return ownerOf(range.from()).equals(cluster) && Objects.equals(earlier(end, range.to()), range.to());
    }

    /// Returns the smaller of two range ends, where null means no end.
    static @Nullable Bytes earlier(@Nullable Bytes one, @Nullable Bytes other) {
        return one == null || (other != null && other.compareTo(one) < 0) ? other : one;
    }

    /// Returns a copy in which a range is assigned to another cluster. Adjacent pieces with the
    /// same owner are merged.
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
