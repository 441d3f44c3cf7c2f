package io.althing.store.command;

import io.althing.store.data.KeyRange;

/// A query for the first page of a range, in key order. To read the next page, repeat the query
/// with a range that starts after the last returned key, at the revision of the first page.
///
/// @param revision 0 or less for the current revision
/// @param pairsMax the maximum number of pairs in the page; at least 1
/// @param bytesMax the page ends once its pairs have reached this size
public record RangePageQuery(KeyRange range, long revision, boolean keysOnly, long pairsMax, long bytesMax) {
    /// The count that a page reports if counting would need a scan of the whole rest of the range.
    public static final long NOT_COUNTED = -1;
}
