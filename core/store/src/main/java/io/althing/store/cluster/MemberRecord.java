package io.althing.store.cluster;

import java.util.List;

/// The replicated record of one member: its addresses, its intended role, and the data that it
/// publishes about itself after it has started.
///
/// @param name empty until the member has published its data
/// @param clientUrls empty until the member has published its data
/// @param directory the id of the member's data directory; empty until the member has published its
///     data
/// @param replaces the id of the member that this one is going to replace; 0 if none
/// @param featureLevel the highest [FeatureLevel] that the member's program supports
/// @param modules the sorted numbers of the member's state machine modules; empty until the member
///     has published them
/// @param auditRetentionMillis the member's `--audit-retention`; the default until it is published
public record MemberRecord(
        long id,
        String name,
        List<String> peerUrls,
        List<String> clientUrls,
        String directory,
        VotingStatus votingStatus,
        long replaces,
        int featureLevel,
        List<Integer> modules,
        long auditRetentionMillis) {
    /// The intended role of a member. A future voter is a learner first; the leader promotes it
    /// once it has caught up.
    public enum VotingStatus {
        VOTER,
        LEARNER
    }

    public MemberRecord {
        peerUrls = peerUrls.stream().sorted().toList();
        clientUrls = List.copyOf(clientUrls);
        modules = List.copyOf(modules);
    }

    /// Creates the record of a member that has not started yet.
    public static MemberRecord notStarted(long id, List<String> peerUrls, VotingStatus votingStatus) {
        return new MemberRecord(
                id,
                "",
                peerUrls,
                List.of(),
                "",
                votingStatus,
                0,
                FeatureLevel.FIRST,
                List.of(),
                AuditRecord.RETENTION_MILLIS_DEFAULT);
    }

    /// Creates the record of a new member that will replace this member in the same role, and has
    /// not started yet.
    public MemberRecord replacement(long itsId, List<String> itsPeerUrls) {
        return notStarted(itsId, itsPeerUrls, votingStatus).with(itsPeerUrls, votingStatus, id);
    }

    public boolean hasStarted() {
        return !directory.isEmpty();
    }

    /// Returns the record with other values for the parts that operators change.
    MemberRecord with(List<String> urls, VotingStatus status, long replaced) {
        return new MemberRecord(
                id, name, urls, clientUrls, directory, status, replaced, featureLevel, modules, auditRetentionMillis);
    }
}
