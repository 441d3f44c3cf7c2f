package io.althing.simulation.cluster;

import io.althing.raft.membership.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Injects network partitions. Each method cuts links in addition to those that are already cut,
/// and returns whether it cut any.
public record NetworkPartitions(SimCluster cluster, Consumer<String> news) {

    boolean halves(long bits, boolean isBothWays) {
        List<MemberId> ones = new ArrayList<>();
        List<MemberId> others = new ArrayList<>();
        for (int i = 0; i < cluster.members().size(); i++) {
            (((bits >> i) & 1) == 1 ? ones : others).add(cluster.members().get(i).id);
        }
        cut(ones, others, isBothWays);
        news.accept("cuts " + ones + (isBothWays ? " off from " : " from sending to ") + others);
        return !ones.isEmpty() && !others.isEmpty();
    }

    private void cut(List<MemberId> ones, List<MemberId> others, boolean isBothWays) {
        for (MemberId one : ones) {
            for (MemberId other : others) {
                cluster.network.faults.cut(one, other);
                if (isBothWays) {
                    cluster.network.faults.cut(other, one);
                }
            }
        }
    }

    boolean bridge(SimMember middle, long bits) {
        List<MemberId> ones = new ArrayList<>();
        List<MemberId> others = new ArrayList<>();
        for (SimMember member : cluster.members()) {
            if (!member.equals(middle)) {
                (((bits >> member.id.value()) & 1) == 1 ? ones : others).add(member.id);
            }
        }
        cut(ones, others, true);
        news.accept("leaves m" + middle.id.value() + " as the only bridge between " + ones + " and " + others);
        return !ones.isEmpty() && !others.isEmpty();
    }

    boolean ring() {
        int size = cluster.members().size();
        for (int i = 0; i < size; i++) {
            for (int j = 0; j < size; j++) {
                int distance = Math.floorMod(i - j, size);
                if (distance > 1 && distance < size - 1) {
                    cluster.network.faults.cut(
                            cluster.members().get(i).id, cluster.members().get(j).id);
                }
            }
        }
        news.accept("leaves each member links to two others");
        return size > 3;
    }

    public boolean isolate(SimMember member) {
        cut(List.of(member.id), cluster.members().stream().map(each -> each.id).toList(), true);
        news.accept("cuts m" + member.id.value() + " off from all");
        return true;
    }
}
