package io.althing.store.auth;

import java.util.List;

/// The keys that some permissions together allow to read and to write.
record GrantedRanges(KeyRangeSet reads, KeyRangeSet writes) {
    static final GrantedRanges NONE = of(List.of());

    static GrantedRanges of(List<RangePermission> permissions) {
        return new GrantedRanges(
                new KeyRangeSet(permissions.stream()
                        .filter(each -> each.access().includesRead())
                        .map(RangePermission::range)
                        .toList()),
                new KeyRangeSet(permissions.stream()
                        .filter(each -> each.access().includesWrite())
                        .map(RangePermission::range)
                        .toList()));
    }
}
