package io.althing.simulation.script;

/// The quality of the network links in a run. Fractions range from 0 to 1.
///
/// @param latencyNanos the minimum delay of a message
/// @param jitterNanos the mean of the additional delay, which is exponentially distributed
/// @param loss the fraction of messages that are lost
/// @param repeat the fraction of consensus messages that arrive a second time, up to seconds later
/// @param reorder the fraction of consensus messages that may overtake earlier ones
/// @param reset the probability that the connection breaks when a message is sent
public record LinkConditions(
        long latencyNanos, long jitterNanos, double loss, double repeat, double reorder, double reset) {
    public static final LinkConditions GOOD = new LinkConditions(100_000, 100_000, 0, 0, 0, 0);
}
