package io.althing.store.auth;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The names in each [PermissionSpace] that some permissions together allow to read and to write.
final class GrantedRanges {
    static final GrantedRanges NONE = of(List.of());

    private final List<KeyRangeSet> reads;
    private final List<KeyRangeSet> writes;

    private GrantedRanges(List<KeyRangeSet> reads, List<KeyRangeSet> writes) {
        this.reads = reads;
        this.writes = writes;
    }

    static GrantedRanges of(List<RangePermission> permissions) {
        return new GrantedRanges(
                bySpace(permissions, RangePermission.Access::includesRead),
                bySpace(permissions, RangePermission.Access::includesWrite));
    }

    private static List<KeyRangeSet> bySpace(
            List<RangePermission> permissions, Predicate<RangePermission.Access> isWanted) {
        List<RangePermission> wanted = permissions.stream()
                .filter(each -> isWanted.test(each.access()))
                .toList();
        if (wanted.stream().allMatch(each -> each.features().isEmpty())) {
            var shared =
                    new KeyRangeSet(wanted.stream().map(RangePermission::range).toList());
            return Stream.of(PermissionSpace.values()).map(_ -> shared).toList();
        }
        return Stream.of(PermissionSpace.values())
                .map(space -> new KeyRangeSet(wanted.stream()
                        .flatMap(each -> each.rangesIn(space).stream())
                        .toList()))
                .toList();
    }

    KeyRangeSet reads(PermissionSpace space) {
        return reads.get(space.ordinal());
    }

    KeyRangeSet writes(PermissionSpace space) {
        return writes.get(space.ordinal());
    }
}
