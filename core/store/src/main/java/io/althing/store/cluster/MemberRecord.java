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
public record MemberRecord(
        long id,
        String name,
        List<String> peerUrls,
        List<String> clientUrls,
        String directory,
        VotingStatus votingStatus,
        long replaces,
        int featureLevel,
        List<Integer> modules) {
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
        return new MemberRecord(id, "", peerUrls, List.of(), "", votingStatus, 0, FeatureLevel.FIRST, List.of());
    }

    /// Creates the record of a new member that will replace this member in the same role, and has
    /// not started yet.
    public MemberRecord replacement(long itsId, List<String> itsPeerUrls) {
        return new MemberRecord(itsId, "", itsPeerUrls, List.of(), "", votingStatus, id, FeatureLevel.FIRST, List.of());
    }

    public boolean hasStarted() {
        return !directory.isEmpty();
    }

    MemberRecord withPeerUrls(List<String> otherPeerUrls) {
        return new MemberRecord(
                id, name, otherPeerUrls, clientUrls, directory, votingStatus, replaces, featureLevel, modules);
    }

    MemberRecord withVotingStatus(VotingStatus other) {
        return new MemberRecord(id, name, peerUrls, clientUrls, directory, other, replaces, featureLevel, modules);
    }

    MemberRecord withPublished(
            String itsName, List<String> itsClientUrls, String itsDirectory, int level, List<Integer> itsModules) {
        return new MemberRecord(
                id, itsName, peerUrls, itsClientUrls, itsDirectory, votingStatus, replaces, level, itsModules);
    }

    MemberRecord withoutReplaced() {
        return new MemberRecord(id, name, peerUrls, clientUrls, directory, votingStatus, 0, featureLevel, modules);
    }
}
