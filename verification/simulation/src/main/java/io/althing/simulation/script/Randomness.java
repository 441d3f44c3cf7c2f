package io.althing.simulation.script;

import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/// Derives all random numbers of one run from its seed, with a separate generator for each purpose.
/// Removing one fault therefore does not change the random numbers of the others, which makes it
/// possible to shrink a failing script.
public record Randomness(long seed) {
    private static final RandomGeneratorFactory<RandomGenerator> FACTORY =
            RandomGeneratorFactory.of("L64X128MixRandom");
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    /// Returns a new generator for a purpose, such as "disk", and a number, such as a member's id.
    /// The same arguments produce the same sequence.
    public RandomGenerator of(String concern, long number) {
        long mixed = seed * GOLDEN;
        for (int i = 0; i < concern.length(); i++) {
            mixed = (mixed ^ concern.charAt(i)) * GOLDEN;
        }
        mixed = (mixed ^ number) * GOLDEN;
        return FACTORY.create(mixed ^ (mixed >>> 29));
    }
}
