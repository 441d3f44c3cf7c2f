package io.althing.store.share;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;

/// The rules that keep one *owner*, a team or a user, from taking all of a shared capacity, such as
/// the leases of a cluster or the places in a queue. They apply even if the owner has no configured
/// limits. The usual rule is [#isReached]: the last eighth is reserved for owners who hold little.
public final class FairShares {
    /// Stands for work and data to which no share applies, such as those of the cluster itself.
    public static final String NO_OWNER = "";

    private FairShares() {}

    /// Returns whether an owner's request for more must be refused or wait. When 7/8 of the
    /// capacity is in use, only owners who hold at most 1/32 of it get more. For example, with a
    /// capacity of 32,000, the last 4,000 go only to owners who hold at most 1,000.
    ///
    /// @param max the capacity
    /// @param all how much all owners hold together
    /// @param own how much this owner holds; 0 for [#NO_OWNER]
    public static boolean isReached(long max, long all, long own) {
        return all >= max || (all >= max - max / 8 && isLarge(max, own));
    }

    /// Returns whether an owner holds too much to get any of the last eighth of a capacity.
    public static boolean isLarge(long max, long own) {
        return own > max / 32;
    }

    /// Works like [#isReached], but gives an owner at most half of what the others leave. This is
    /// for capacities that are so small, and held for so long, that 1/32 would be of no use.
    public static boolean isHalfReached(long max, long all, long own) {
        return own >= max - all;
    }

    /// Works like [#isReached], but for a quota that small owners may exceed. At the quota, an
    /// owner is refused if it has half of the quota. That share falls evenly to 0 at `percentMax`.
    public static boolean isQuotaReached(long quota, int percentMax, long all, long own) {
        double leftShare = (percentMax - 100.0 * all / quota) / (percentMax - 100);
        return all >= quota && own >= leftShare * quota / 2;
    }

    /// Chooses the entries that a bounded list drops. Each is the oldest entry of the owner who has
    /// the most at that moment.
    ///
    /// @param entries the list, with the oldest entry first
    /// @param count how many entries to drop; 0 or less for none
    public static <T> List<T> surplus(Iterable<T> entries, int count, Function<T, ?> ownerOf) {
        if (count <= 0) {
            return List.of();
        }
        var byOwner = new LinkedHashMap<Object, ArrayDeque<T>>();
        entries.forEach(each -> byOwner.computeIfAbsent(ownerOf.apply(each), _ -> new ArrayDeque<>())
                .add(each));
        var dropped = new ArrayList<T>();
        while (dropped.size() < count && !byOwner.isEmpty()) {
            dropped.add(Collections.max(byOwner.values(), Comparator.comparingInt(ArrayDeque::size))
                    .remove());
            byOwner.values().removeIf(ArrayDeque::isEmpty);
        }
        return dropped;
    }
}
