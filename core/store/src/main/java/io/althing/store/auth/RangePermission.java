package io.althing.store.auth;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A permission to read or write a range of names. It is either granted to a role, or needed by a
/// request.
///
/// @param features the features to which the permission applies, sorted. In a role, an empty list
///     means all features; below feature level 3, every permission applies to all of them. In a
///     request, an empty list means that the name's prefix, such as `topic/`, identifies the
///     feature
public record RangePermission(Access access, KeyRange range, List<String> features) {
    /// The kind of access. The ordinals are stored on disk, so add new constants only at the end.
    public enum Access {
        READ,
        WRITE,
        READ_WRITE;

        boolean includesRead() {
            return this != WRITE;
        }

        boolean includesWrite() {
            return this != READ;
        }
    }

    public RangePermission {
        features = features.isEmpty() ? List.of() : List.copyOf(new TreeSet<>(features));
    }

    /// Creates a permission without features.
    public RangePermission(Access access, KeyRange range) {
        this(access, range, List.of());
    }

    public RangePermission withFeatures(List<String> next) {
        return new RangePermission(access, range, next);
    }

    /// Returns whether this granted permission applies to the names of a space.
    public boolean appliesTo(PermissionSpace space) {
        return features.isEmpty() || features.stream().anyMatch(each -> PermissionSpace.ofFeature(each) == space);
    }

    /// Returns the ranges of a space that this granted permission reaches. They differ from
    /// [#range] only by the [PermissionSpace#SYSTEM_KEYS].
    public List<KeyRange> rangesIn(PermissionSpace space) {
        if (features.isEmpty() || space != PermissionSpace.KEYS) {
            return appliesTo(space) ? List.of(range) : List.of();
        }
        List<KeyRange> ranges = new ArrayList<>();
        Bytes next = Bytes.EMPTY;
        for (KeyRange system : PermissionSpace.SYSTEM_KEYS) {
            addPart(ranges, PermissionSpace.KEYS, new KeyRange(next, system.from()));
            addPart(ranges, PermissionSpace.PREFIXED, system);
            next = Objects.requireNonNull(system.to());
        }
        addPart(ranges, PermissionSpace.KEYS, new KeyRange(next, null));
        return ranges;
    }

    private void addPart(List<KeyRange> ranges, PermissionSpace owner, KeyRange part) {
        if (appliesTo(owner) && range.overlaps(part)) {
            ranges.add(range.intersection(part));
        }
    }

    /// Returns the space of the names for which this permission is needed.
    public PermissionSpace neededSpace() {
        return features.isEmpty() ? PermissionSpace.PREFIXED : PermissionSpace.ofFeature(features.getFirst());
    }

    /// Returns one write permission for each name, which covers exactly the key of that name. The
    /// names must begin with a prefix of their feature.
    public static List<RangePermission> writing(List<Bytes> names) {
        return PermissionSpace.PREFIXED.writing(names);
    }

    /// Orders permissions by the start of their range, then by its end. A range without an end
    /// comes last.
    static final Comparator<RangePermission> BY_RANGE = Comparator.comparing(
                    (RangePermission each) -> each.range.from())
            .thenComparing(each -> each.range, byEnd());

    private static Comparator<KeyRange> byEnd() {
        return (one, other) -> {
            @Nullable Bytes end = one.to();
            @Nullable Bytes otherEnd = other.to();
            if (end == null || otherEnd == null) {
                return Boolean.compare(end == null, otherEnd == null);
            }
            return end.compareTo(otherEnd);
        };
    }
}
