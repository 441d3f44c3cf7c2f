package io.althing.platform.nativeapi;

import io.althing.platform.feature.Features;
import io.althing.platform.permission.FeatureNames;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.auth.RangePermission;
import io.althing.store.data.KeyRange;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The features to which a permission can be restricted, sorted by name.
///
/// The store checks only to which of the three [PermissionSpace]s a name belongs. Most features
/// share the space [PermissionSpace#PREFIXED], so this class must keep them apart. No two of them
/// may declare the same prefix. And [#check] refuses a permission for one feature if its range also
/// covers names of another feature.
public record PermissionFeatures(List<FeatureNames> all) {

    private static final FeatureNames CLUSTER =
            FeatureNames.of("cluster", "althing/audit/*", PermissionSpace.CRASHES_PREFIX + "*", "althing/metrics");

    /// @throws IllegalArgumentException if two features have a name in common
    public PermissionFeatures {
        all = all.stream().sorted(Comparator.comparing(FeatureNames::feature)).toList();
        for (int i = 0; i < all.size(); i++) {
            FeatureNames one = all.get(i);
            for (FeatureNames other : all.subList(0, i)) {
                if (one.feature().equals(other.feature()) || one.ranges().anyMatch(other::overlaps)) {
                    throw new IllegalArgumentException("the features " + other.feature() + " and " + one.feature()
                            + " have permission names in common: change the prefixes of one of them");
                }
            }
        }
    }

    public static PermissionFeatures installed() {
        return new PermissionFeatures(Stream.concat(
                        Stream.of(CLUSTER),
                        Features.installed().stream().flatMap(each -> each.permissionNames().stream()))
                .toList());
    }

    /// Returns the features with prefixes that have a name in a range.
    public List<String> prefixedIn(KeyRange range) {
        return all.stream()
                .filter(each -> each.overlaps(range))
                .map(FeatureNames::feature)
                .toList();
    }

    /// Checks that a new permission reaches exactly the features that it names, if it names any.
    ///
    /// @throws IllegalArgumentException if a feature is unknown or has no name in the range, or if
    ///     the permission would reach a further feature
    public void check(RangePermission permission) {
        for (String name : permission.features()) {
            FeatureNames feature = all.stream()
                    .filter(each -> each.feature().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("there is no feature " + name + ": choose from "
                            + String.join(
                                    ", ",
                                    all.stream().map(FeatureNames::feature).toList())));
            if (PermissionSpace.ofFeature(name) != PermissionSpace.PREFIXED) {
                continue;
            }
            String advice = ": choose a key or prefix within " + String.join(" or ", feature.patterns());
            if (!feature.overlaps(permission.range())) {
                throw new IllegalArgumentException("the feature " + name + " has no such names" + advice);
            }
            if (!permission.features().containsAll(prefixedIn(permission.range()))) {
                throw new IllegalArgumentException("this range also has names of other features than " + name + advice);
            }
        }
        if (!permission.features().isEmpty()
                && Stream.of(PermissionSpace.values())
                        .allMatch(space -> permission.rangesIn(space).isEmpty())) {
            throw new IllegalArgumentException("these keys hold data of another feature: grant the permission for "
                    + String.join(", ", prefixedIn(permission.range())));
        }
    }
}
