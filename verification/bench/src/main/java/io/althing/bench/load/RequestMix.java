package io.althing.bench.load;

import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/// The mix of requests that the clients of a load send.
public enum RequestMix {
    PUT(BenchOperation.PUT, BenchOperation.PUT, 100),
    GET(BenchOperation.GET, BenchOperation.GET, 100),
    STALE_GET(BenchOperation.STALE_GET, BenchOperation.STALE_GET, 100),
    /// Nine reads per write.
    MIXED_90(BenchOperation.GET, BenchOperation.PUT, 90),
    MIXED_50(BenchOperation.GET, BenchOperation.PUT, 50),
    GUARDED_PUT(BenchOperation.GUARDED_PUT, BenchOperation.GUARDED_PUT, 100),
    /// Each request writes a new key.
    CREATE(BenchOperation.CREATE, BenchOperation.CREATE, 100),
    /// Writes keys that exist.
    UPDATE(BenchOperation.PUT, BenchOperation.PUT, 100),
    COUNT(BenchOperation.COUNT, BenchOperation.COUNT, 100),
    PAGE(BenchOperation.PAGE, BenchOperation.PAGE, 100);

    private final BenchOperation most;
    private final BenchOperation others;
    private final int mostPercent;

    RequestMix(BenchOperation most, BenchOperation others, int mostPercent) {
        this.most = most;
        this.others = others;
        this.mostPercent = mostPercent;
    }

    BenchOperation pick(SplittableRandom random) {
        return most == others || random.nextInt(100) < mostPercent ? most : others;
    }

    /// Returns whether a system that supports the `known` operations can run this mix.
    public boolean isWithin(Set<BenchOperation> known) {
        return known.contains(most) && known.contains(others);
    }

    /// Returns whether the keys must be written before this mix runs.
    public boolean needsKeys() {
        return this != PUT && this != CREATE;
    }

    /// Returns the name that is used on the command line.
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Returns the mix with the given name.
    ///
    /// @throws IllegalArgumentException if the name is unknown
    public static RequestMix of(String word) {
        return Arrays.stream(values())
                .filter(each -> each.label().equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown workload " + word + "; known workloads: "
                        + Arrays.stream(values()).map(RequestMix::label).collect(Collectors.joining(", "))));
    }
}
