package io.althing.simulation.script;

import java.util.List;
import java.util.random.RandomGenerator;

/// The input of one run: the seed of all random decisions, the conditions, and the faults. The same
/// script gives the same run.
public record SimulationScript(long seed, SimConditions simConditions, List<ScheduledFault> scheduledFaults) {
    /// On average, one in this many runs has an early wipe of a disk as its only fault.
    private static final int EARLY_WIPES = 30;

    /// The first seed that may include the workloads for Kubernetes, Redis, tasks and stacks. Lower
    /// seeds leave them out, so that the seeds that tests name still produce the same runs.
    private static final long FIRST_LATE_SEED = 2_000;

    /// The first seed whose members may have a warm-up, for the same reason.
    public static final long FIRST_WARM_UP_SEED = 4_000;

    /// The first seed whose members check each other's promises, as real members do, and may return
    /// with an old copy of their disk.
    public static final long FIRST_OLD_COPY_SEED = 10_000;

    /// The first seed that leaves out no workload, fault or check. `./althing sim --seeds N` starts
    /// here, so this must be the highest of the limits above.
    public static final long FIRST_COMPLETE_SEED = FIRST_OLD_COPY_SEED;

    public SimulationScript {
        scheduledFaults = List.copyOf(scheduledFaults);
    }

    /// Generates the script for a seed.
    public static SimulationScript draw(long seed) {
        Randomness randomness = new Randomness(seed);
        SimConditions simConditions = SimConditions.draw(
                randomness.of("conditions", 0),
                seed >= FIRST_LATE_SEED,
                seed >= FIRST_WARM_UP_SEED,
                seed >= FIRST_OLD_COPY_SEED);
        RandomGenerator early = randomness.of("early wipe", 0);
        List<ScheduledFault> faults = early.nextInt(EARLY_WIPES) == 0
                ? FaultGenerator.drawEarlyWipe(early, simConditions)
                : FaultGenerator.draw(randomness.of("plan", 0), simConditions);
        return new SimulationScript(seed, simConditions, faults);
    }
}
