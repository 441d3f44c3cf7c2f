package io.althing.gossip;

/// Estimates how well this agent itself is working, from the results of its probes (Lifeguard,
/// section IV-A). An agent that is short of CPU or has network trouble would wrongly suspect
/// healthy agents. With a bad score it therefore waits longer for answers.
final class LocalHealth {
    private final int max;
    private int score;

    LocalHealth(int max) {
        this.max = max;
    }

    void probeAnswered() {
        change(-1);
    }

    /// Worsens the score after a failed probe.
    ///
    /// @param missing how many expected messages did not arrive
    void messagesMissed(int missing) {
        change(missing);
    }

    /// Worsens the score because other agents have suspected this one.
    void suspected() {
        change(1);
    }

    private void change(int difference) {
        score = Math.clamp(score + difference, 0, max - 1);
    }

    /// Returns the score: 0 means healthy, and higher is worse.
    int score() {
        return score;
    }

    long scaled(long nanos) {
        return nanos * (score + 1);
    }
}
