package io.althing.node;

import io.althing.raft.log.LogPosition;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import io.althing.store.Store;
import io.althing.store.cluster.MemberRecord;
import io.althing.store.cluster.MemberRecord.VotingStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Records how a member joined its cluster: as one of the initial members, or by being added to a
/// running cluster. It is stored at the first start, and later starts use it instead of the flags.
///
/// @param initialMembers for a new cluster, its initial members. For a joining member, the members
///     that it was started with, including itself
/// @param replacedMember the member that this one replaces, if it was started with that member's
///     flags; otherwise null
/// @param restoredState the hash of the state to which a restore has set this member; 0 if no
///     restore has created the member. Members with different hashes refuse each other
public record BootstrapInfo(
        boolean isInitialMember,
        List<MemberOptions.InitialMember> initialMembers,
        @Nullable ReplacedMember replacedMember,
        long restoredState) {
    /// Identifies the member that this member replaces.
    public record ReplacedMember(long clusterId, MemberId member) {}

    /// The log position at which every initial member starts. Each of them builds the same store
    /// independently, as if the first log entry had added all initial members. A joining member
    /// receives a snapshot instead.
    private static final LogPosition INITIAL_POSITION = new LogPosition(1, 1);

    public BootstrapInfo {
        initialMembers = List.copyOf(initialMembers);
    }

    /// Describes a member that no restore has created.
    public BootstrapInfo(
            boolean isInitialMember,
            List<MemberOptions.InitialMember> initialMembers,
            @Nullable ReplacedMember replacedMember) {
        this(isInitialMember, initialMembers, replacedMember, 0);
    }

    public BootstrapInfo restoredTo(long stateHash) {
        return new BootstrapInfo(isInitialMember, initialMembers, replacedMember, stateHash);
    }

    public static BootstrapInfo forNewCluster(List<MemberOptions.InitialMember> founders) {
        return new BootstrapInfo(true, founders, null);
    }

    public static BootstrapInfo forExistingCluster(List<MemberOptions.InitialMember> members) {
        return new BootstrapInfo(false, members, null);
    }

    public SortedSet<MemberId> members() {
        TreeSet<MemberId> ids = new TreeSet<>();
        initialMembers.forEach(initialMember -> ids.add(initialMember.id()));
        return ids;
    }

    public List<String> peerUrls(MemberId id) {
        return initialMembers.stream()
                .filter(initialMember -> initialMember.id().equals(id))
                .findFirst()
                .map(MemberOptions.InitialMember::peerUrls)
                .orElse(List.of());
    }

    /// Returns the Raft configuration that this member starts with. For a joining member it is
    /// empty, until the member receives one from the leader.
    public Configuration configuration() {
        return Configuration.of(isInitialMember ? members() : Set.of());
    }

    /// Where this member's log starts.
    public SnapshotMetadata start() {
        return new SnapshotMetadata(isInitialMember ? INITIAL_POSITION : LogPosition.ZERO, configuration());
    }

    /// Returns whether a store with this applied index is still empty or only bootstrapped, and so
    /// has applied no real log entry.
    public static boolean isInitialIndex(long appliedIndex) {
        return appliedIndex <= INITIAL_POSITION.index();
    }

    /// Returns the records of the initial members as they are before any of them has started.
    public List<MemberRecord> initialMemberRecords() {
        return initialMembers.stream()
                .map(initialMember -> MemberRecord.notStarted(
                        initialMember.id().value(), initialMember.peerUrls(), VotingStatus.VOTER))
                .toList();
    }

    /// Returns the applied index that an empty store has after [#initializeStore].
    public long initializedIndex() {
        return isInitialMember && restoredState == 0 ? INITIAL_POSITION.index() : 0;
    }

    /// Initializes the store of an initial member, if it is empty. The store of a restored member
    /// begins with the restored data instead.
    public void initializeStore(Store store) {
        if (store.applied().index() > 0 || initializedIndex() == 0) {
            return;
        }
        store.bootstrap(INITIAL_POSITION.term(), INITIAL_POSITION.index(), initialMemberRecords());
        store.configuration(configuration().encode(), ids(configuration()));
        store.publish();
    }

    /// The ids of all members, as the store represents them.
    public static Set<Long> ids(Configuration configuration) {
        Set<Long> ids = new HashSet<>();
        configuration.members().forEach(id -> ids.add(id.value()));
        return ids;
    }
}
