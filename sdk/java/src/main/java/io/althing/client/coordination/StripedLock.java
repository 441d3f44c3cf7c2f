package io.althing.client.coordination;

import java.util.Collection;
import java.util.Objects;
import java.util.function.IntFunction;

/// A fixed number of locks for any number of objects: the hash code of an object selects its lock.
/// Objects with the same lock wait for each other, which costs only time; with n concurrent holders
/// about n * n / (2 * stripes) pairs do.
///
/// Hash codes must be equal in all processes. Those of strings, numbers and UUIDs are; those of
/// enums and plain objects are not. All processes must use the same number of stripes.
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

    /// The lock of one object.
    public DistributedLock of(Object thing) {
        return stripe.apply(index(thing));
    }

    /// The locks of several objects, acquired together or not at all, without deadlocks.
    ///
    /// @param things must map to at most 256 different stripes
    public DistributedLock ofAll(Collection<?> things) {
        return several.apply(
                things.stream().map(this::index).distinct().sorted().toList());
    }

    private int index(Object thing) {
        // Mixes the bits, because the lower bits of numbers are often equal.
        int hash = Objects.hashCode(thing) * 0x9E3779B9;
        return Math.floorMod(hash ^ hash >>> 16, stripes);
    }
}
