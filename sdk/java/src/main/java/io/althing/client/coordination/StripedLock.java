package io.althing.client.coordination;

import java.util.Collection;
import java.util.Objects;
import java.util.function.IntFunction;

/// Maps any number of objects to a fixed number of locks, called stripes, by their hash codes.
/// Objects that share a stripe wait for each other, which is safe but costs time. With n concurrent
/// holders, about n * n / (2 * stripes) pairs collide: for example, 5 pairs with 100 holders and
/// 1,000 stripes.
///
/// An object must have the same hash code in all processes. This is true for strings, numbers and
/// UUIDs, but not for enums or plain objects. All processes must use the same number of stripes.
public final class StripedLock {
    private final int stripes;
    private final IntFunction<DistributedLock> stripe;
    private final java.util.function.Function<Collection<Integer>, DistributedLock> several;

    StripedLock(
            int stripes,
            IntFunction<DistributedLock> stripe,
            java.util.function.Function<Collection<Integer>, DistributedLock> several) {
        if (stripes < 1) {
            throw new IllegalArgumentException("a striped lock needs at least 1 stripe, not " + stripes);
        }
        this.stripes = stripes;
        this.stripe = stripe;
        this.several = several;
    }

    /// Returns the lock that guards this object.
    public DistributedLock of(Object thing) {
        return stripe.apply(index(thing));
    }

    /// Returns a lock that guards all these objects. It acquires their stripes together or not at
    /// all, so it cannot deadlock.
    ///
    /// @param things the objects, which must map to at most 256 different stripes
    public DistributedLock ofAll(Collection<?> things) {
        return several.apply(
                things.stream().map(this::index).distinct().sorted().toList());
    }

    private int index(Object thing) {
        // Mix the bits of the hash code, because many numbers have the same lower bits and would share a stripe.
        int hash = Objects.hashCode(thing) * 0x9E3779B9;
        return Math.floorMod(hash ^ hash >>> 16, stripes);
    }
}
