package io.althing.chaos.soak;

import java.util.Locale;

/// A quantity that the soak test samples, and how much it may get worse without being a [Trend].
enum Measure {
    HEAP("heap after collection", "MiB", 2, 0.05),

    /// RocksDB's buffers and the JIT compiler take and free a few MiB at a time.
    RESIDENT("resident memory", "MiB", 8, 0),

    THREADS("threads", "", 5, 0),
    OPEN_FILES("open files and sockets", "", 15, 0),

    /// The journal and RocksDB free space in steps of a few MiB.
    DISK("data directory", "MiB", 8, 0),

    STORE_FILES("RocksDB's files and buffers", "MiB", 8, 0),
    STORE_DATA("data with its history", "KiB", 64, 0.05),
    BACKUP("backup", "MiB", 8, 0),
    RATE("rounds of all clients", "1/s", 0, 0.25),
    P99("p99 of a round", "ms", 200, 2);

    final String title;
    final String unit;
    private final double toleranceMin;
    private final double toleranceShare;

    Measure(String title, String unit, double toleranceMin, double toleranceShare) {
        this.title = title;
        this.unit = unit;
        this.toleranceMin = toleranceMin;
        this.toleranceShare = toleranceShare;
    }

    /// Returns by how much the measure may get worse, starting from the given level.
    double tolerance(double level) {
        return Math.max(toleranceMin, toleranceShare * level);
    }

    /// Returns 1 if higher values are worse, and -1 if lower values are worse.
    int direction() {
        return this == RATE ? -1 : 1;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Returns the title, followed by the unit if there is one.
    String heading() {
        return unit.isEmpty() ? title : title + " (" + unit + ")";
    }
}
