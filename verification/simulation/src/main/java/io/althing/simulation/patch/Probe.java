package io.althing.simulation.patch;

import java.util.HashMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// The hooks that patched production code calls, to count rare states (marks) and to decide whether
/// to take a rare branch (chances). The state is static, so only one run at a time may use it.
/// Parallel runs load their own copies of this class.
public final class Probe {
    // Iterate these maps only in the order of their keys, because hash order may differ between JVMs.
    private static final HashMap<String, Long> MARKS = new HashMap<>();
    private static final HashMap<String, Boolean> CHANCES = new HashMap<>();

    /// The probability that controls chances; see [#begin]. It is 0 until a run begins.
    private static double share;

    private static RandomGenerator random = RandomGenerator.getDefault();

    private Probe() {}

    /// Resets the probe for a new run.
    ///
    /// @param share the probability that a chance is enabled in this run, and also the probability
    ///     that an enabled chance is taken each time
    public static void begin(RandomGenerator own, double share) {
        MARKS.clear();
        CHANCES.clear();
        random = own;
        Probe.share = share;
    }

    /// Disables all chances. This is called when the recovery phase of a run begins.
    public static void disableChances() {
        share = 0;
    }

    /// Counts a rare state.
    public static void mark(String name) {
        MARKS.merge(name, 1L, Long::sum);
    }

    /// Returns whether the patched code should take the named rare branch this time.
    public static boolean chance(String name) {
        if (share == 0) {
            return false;
        }
        Boolean isActive = CHANCES.computeIfAbsent(name, any -> random.nextDouble() < share);
        return isActive && random.nextDouble() < share;
    }

    public static SortedMap<String, Long> marks() {
        return new TreeMap<>(MARKS);
    }
}
