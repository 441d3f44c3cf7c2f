package io.althing.client.admin;

import java.util.List;

/// The status that one member reports about itself.
///
/// @param id the id of the member that responded
/// @param leader the id of the leader, or 0 if the member knows no leader
/// @param dbBytesInUse the size of etcd's keys with their old versions, without other features
/// @param quotaBytes the limit for `dbBytesInUse`; 0 if not reported
/// @param raftIndex the commit index of the member's Raft log
/// @param errors descriptions of current problems, such as active alarms
public record MemberStatus(
        long clusterId,
        long id,
        String version,
        boolean isLearner,
        long leader,
        long revision,
        long raftTerm,
        long raftIndex,
        long raftAppliedIndex,
        long dbBytes,
        long dbBytesInUse,
        long quotaBytes,
        List<String> errors) {
    public MemberStatus {
        errors = List.copyOf(errors);
    }

    public boolean isLeader() {
        return leader == id;
    }
}
