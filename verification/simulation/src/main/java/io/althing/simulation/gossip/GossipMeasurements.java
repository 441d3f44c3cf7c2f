package io.althing.simulation.gossip;

import io.althing.gossip.AgentTable;
import io.althing.gossip.message.Agent;
import io.althing.gossip.message.AgentStatus;
import io.althing.gossip.message.GossipCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Counts the traffic of simulated agents, and records when they noticed joins and failures.
public final class GossipMeasurements {
    private long packets;
    private long packetBytes;
    private long exchangeBytes;
    private long firstSuspectedNanos = -1;
    private final List<Long> failedNanos = new ArrayList<>();
    private final List<Long> joinedNanos = new ArrayList<>();
    private final List<Long> recordedNanos = new ArrayList<>();
    private final SortedSet<String> falselyFailed = new TreeSet<>();
    private long falseRecords;

    void sent(int bytes) {
        packets++;
        packetBytes += bytes;
    }

    void exchanged(AgentTable one, AgentTable other) {
        // Estimate the size from one record, because all records have nearly the same length.
        exchangeBytes += (long) (one.size() + other.size())
                * GossipCodec.sizeBytes(one.iterator().next());
    }

    /// Records that some agent has noticed a new status of `agent`.
    ///
    /// @param isSlow whether `agent` is one of the slow agents; declaring a slow agent failed does
    ///     not count as a false positive
    void changed(long nowNanos, Agent agent, boolean isStopped, boolean isSlow) {
        if (agent.status() == AgentStatus.ALIVE) {
            joinedNanos.add(nowNanos);
        } else if (agent.status() == AgentStatus.FAILED && isStopped) {
            failedNanos.add(nowNanos);
        } else if (agent.status() == AgentStatus.FAILED && !isSlow) {
            falselyFailed.add(agent.name() + "/" + agent.incarnation());
        } else if (agent.status() == AgentStatus.SUSPECT && isStopped && firstSuspectedNanos < 0) {
            firstSuspectedNanos = nowNanos;
        }
    }

    void recorded(long nowNanos, Agent failed) {
        recordedNanos.add(nowNanos);
        falseRecords += falselyFailed.contains(failed.name() + "/" + failed.incarnation()) ? 1 : 0;
    }

    public long packets() {
        return packets;
    }

    public long packetBytes() {
        return packetBytes;
    }

    public long exchangeBytes() {
        return exchangeBytes;
    }

    /// Returns the time at which a stopped agent was first suspected, or -1 if none was.
    public long firstSuspectedNanos() {
        return firstSuspectedNanos;
    }

    /// Returns the times at which agents learned that a stopped agent has failed.
    public List<Long> failedNanos() {
        return failedNanos;
    }

    /// Returns the times at which agents learned that an agent has joined or is alive again.
    public List<Long> joinedNanos() {
        return joinedNanos;
    }

    /// Returns the times at which an agent asked the registry to record a failure.
    public List<Long> recordedNanos() {
        return recordedNanos;
    }

    /// Returns how often a healthy agent was wrongly declared failed.
    public int falselyFailed() {
        return falselyFailed.size();
    }

    /// Returns how many wrong failures of healthy agents were reported to the registry.
    public long falseRecords() {
        return falseRecords;
    }
}
