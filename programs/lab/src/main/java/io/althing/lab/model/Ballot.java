package io.althing.lab.model;

/// The number of a proposal in Paxos. The node's id makes it unique.
record Ballot(int round, int node) implements Comparable<Ballot> {
    static final Ballot NONE = new Ballot(0, 0);

    /// Returns a higher ballot than this one, for the node `proposer`.
    Ballot next(int proposer) {
        return new Ballot(round + 1, proposer);
    }

    boolean isBelow(Ballot other) {
        return compareTo(other) < 0;
    }

    Ballot max(Ballot other) {
        return isBelow(other) ? other : this;
    }

    @Override
    public int compareTo(Ballot other) {
        return round != other.round ? Integer.compare(round, other.round) : Integer.compare(node, other.node);
    }

    @Override
    public String toString() {
        return round + "." + node;
    }
}
