package io.althing.store.cluster;

import java.util.List;
import java.util.SortedSet;

/// Decides, from the members' alarms, whether the cluster accepts new data while disks are nearly
/// full. It does as long as a majority of the voters has space. The members without space then
/// leave the leadership and their clients to the others.
public record FullDisks(SortedSet<MemberAlarm> alarms, MembershipState membership) {
    public boolean isFull(long memberId) {
        return alarms.contains(new MemberAlarm(memberId, MemberAlarm.Kind.DISK_FULL));
    }

    /// Returns whether so many disks are nearly full that the other voters are no majority.
    public boolean refusesNewData() {
        if (alarms.stream().noneMatch(alarm -> alarm.kind() == MemberAlarm.Kind.DISK_FULL)) {
            return false;
        }
        List<MemberRecord> voters = membership.members().values().stream()
                .filter(member -> member.votingStatus() == MemberRecord.VotingStatus.VOTER)
                .toList();
        return voters.stream().filter(voter -> !isFull(voter.id())).count() <= voters.size() / 2;
    }

    /// Returns whether a member should leave leadership and clients to the others. If the cluster
    /// refuses new data, no member does, because clients must still be able to delete data.
    public boolean mustStepAside(long memberId) {
        return isFull(memberId) && !refusesNewData();
    }
}
