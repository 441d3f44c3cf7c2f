package io.althing.simulation.script;

import java.util.List;
import java.util.random.RandomGenerator;

/// The input of one run: the seed of all random decisions, the conditions, and the faults. The same
/// script gives the same run.
public record SimulationScript(long seed, SimConditions simConditions, List<ScheduledFault> scheduledFaults) {
    /// One of so many runs has only this fault.
    private static final int EARLY_WIPES = 30;

    /// Only seeds from here on have `kubernetesClients`, so that those that tests name keep their runs.
    private static final long FIRST_LATE_SEED = 2_000;

    public SimulationScript {
        scheduledFaults = List.copyOf(scheduledFaults);
    }

    /// Returns the script of a seed.
    public static SimulationScript draw(long seed) {
        Randomness randomness = new Randomness(seed);
        SimConditions simConditions = SimConditions.draw(randomness.of("conditions", 0), seed >= FIRST_LATE_SEED);
        RandomGenerator early = randomness.of("early wipe", 0);
        List<ScheduledFault> faults = early.nextInt(EARLY_WIPES) == 0
                ? FaultGenerator.drawEarlyWipe(early, simConditions)
                : FaultGenerator.draw(randomness.of("plan", 0), simConditions);
        return new SimulationScript(seed, simConditions, faults);
    }
}
