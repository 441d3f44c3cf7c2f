package io.althing.client.admin;

import java.util.List;

/// The status of one member, as it reports it.
///
/// @param id of the member that responded
/// @param leader id of the leader, or 0 if the member knows of none
/// @param quotaBytes largest allowed size of the database; 0 if not reported
/// @param raftIndex commit index of its log
/// @param errors such as active alarms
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
