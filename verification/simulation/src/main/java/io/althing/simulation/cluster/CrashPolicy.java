package io.althing.simulation.cluster;

import java.util.random.RandomGenerator;

/// Selects which unsynced writes survive a simulated crash.
public enum CrashPolicy {
    NONE,
    ALL,
    /// Only the process crashes, and the machine keeps running. All writes stay readable, but the
    /// crash makes none of them durable.
    PROCESS,
    /// The writes survive in order, up to a randomly chosen write. All later writes are lost.
    PREFIX,
    /// Each sector of each write survives or is lost at random.
    SECTORS;

    /// Returns a random policy for a loss of power.
    public static CrashPolicy ofPowerLoss(RandomGenerator random) {
        return new CrashPolicy[] {NONE, PREFIX, SECTORS, SECTORS}[random.nextInt(4)];
    }
}
