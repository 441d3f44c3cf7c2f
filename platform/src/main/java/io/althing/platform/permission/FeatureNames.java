package io.althing.platform.permission;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import java.util.stream.Stream;

/// Declares a feature to which permissions can be restricted, and the permission keys of its
/// objects, such as `topic/*`.
///
/// @param feature the name that operators pass to `ctl role grant-permission --feature`
/// @param patterns the permission keys that the feature checks. A `*` at the end makes a pattern a
///     prefix. The list is empty for `keys` and `coordination`, whose clients choose any names
public record FeatureNames(String feature, List<String> patterns) {

    public static FeatureNames of(String feature, String... patterns) {
        return new FeatureNames(feature, List.of(patterns));
    }

    /// Returns the range of a key, or of a prefix that is followed by `*`.
    public static KeyRange rangeOf(String pattern) {
        return pattern.endsWith("*")
                ? KeyRange.prefix(Bytes.utf8(pattern.substring(0, pattern.length() - 1)))
                : KeyRange.single(Bytes.utf8(pattern));
    }

    public Stream<KeyRange> ranges() {
        return patterns.stream().map(FeatureNames::rangeOf);
    }

    /// Returns whether a range has a name that matches one of the patterns.
    public boolean overlaps(KeyRange range) {
        return ranges().anyMatch(range::overlaps);
    }
}
