package io.althing.simulation.workload;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.random.RandomGenerator;

/// The arguments of a watch request.
public record WatchFilter(KeyRange range, boolean wantsPuts, boolean wantsDeletes, boolean withPrevious) {
    /// Draws a filter for one, some or all of the keys `k0` to `k<keys - 1>`.
    public static WatchFilter draw(RandomGenerator random, int keys) {
        KeyRange range = switch (random.nextInt(3)) {
            case 0 -> KeyRange.single(Bytes.utf8("k" + random.nextInt(keys)));
            case 1 -> new KeyRange(Bytes.utf8("k1"), Bytes.utf8("k4"));
            default -> new KeyRange(Bytes.EMPTY, null);
        };
        int kinds = random.nextInt(4);
        return new WatchFilter(range, kinds != 1, kinds != 2, random.nextBoolean());
    }
}
