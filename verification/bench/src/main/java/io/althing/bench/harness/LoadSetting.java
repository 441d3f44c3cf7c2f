package io.althing.bench.harness;

import java.util.Locale;

/// The numbers that size a load. Each has a flag with the same name.
public enum LoadSetting {
    MEMBERS(3, 1, 7, "servers of each system"),
    OUTSTANDING(256, 1, 50_000, "concurrent requests"),
    CONNECTIONS(30, 1, 10_000, "connections, if the protocol lets requests share them"),
    VALUE_BYTES(256, 8, 1_400_000, "size of a value or message"),
    KEYS(100_000, 1, 1e9, "different keys, locks or other items"),
    WATCHERS(1_000, 1, 1e6, "watches or subscribers"),
    RATE(0, 0, 1e7, "requests a second; 0 is full speed"),
    WARM_UP(5, 0, 3_600, "seconds before the measurement"),
    SECONDS(10, 0.1, 86_400, "length of the measurement"),
    THEN_RATE(0, 0, 1e7, "requests a second in a second phase"),
    THEN_SECONDS(30, 0.1, 86_400, "length of the measurement in the second phase"),
    SETTLE(0, 0, 3_600, "seconds before the second phase and the final memory are measured"),
    THREADS(0, 0, 100, "kinds of thread whose wake-ups and CPU time are listed"),
    TIMES(3, 1, 10_000, "repetitions of a kill");

    final double byDefault;
    final double least;
    final double most;
    private final String meaning;

    LoadSetting(double byDefault, double least, double most, String meaning) {
        this.byDefault = byDefault;
        this.least = least;
        this.most = most;
        this.meaning = meaning;
    }

    public String flag() {
        return "--" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String help() {
        return meaning + " (default " + Figures.format(byDefault) + ")";
    }
}
