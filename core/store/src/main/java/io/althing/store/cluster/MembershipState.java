package io.althing.store.cluster;

import io.althing.store.cluster.MemberRecord.VotingStatus;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The members that the cluster is meant to have, at one position of the log. Immutable.
///
/// The leader changes the Raft configuration step by step until it matches this state. As in etcd,
/// the id of a removed member is never used again, because the old member may have voted under that
/// id.
public final class MembershipState {
    public static final MembershipState NONE =
            new MembershipState(new TreeMap<>(), new TreeSet<>(), FeatureLevel.FIRST);

    private final SortedMap<Long, MemberRecord> members;
    private final SortedSet<Long> removed;
    private final int featureLevel;

    public MembershipState(SortedMap<Long, MemberRecord> members, SortedSet<Long> removed, int featureLevel) {
        this.members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
        this.removed = Collections.unmodifiableSortedSet(new TreeSet<>(removed));
        this.featureLevel = featureLevel;
    }

    public static MembershipState of(Collection<MemberRecord> founders) {
        TreeMap<Long, MemberRecord> members = new TreeMap<>();
        founders.forEach(founder -> members.put(founder.id(), founder));
        return new MembershipState(members, new TreeSet<>(), FeatureLevel.FIRST);
    }

    /// Returns all members by id. This includes removed members that are still in the Raft
    /// configuration.
    public SortedMap<Long, MemberRecord> members() {
        return members;
    }

    /// Ids of removed members, which are never used again.
    public SortedSet<Long> removed() {
        return removed;
    }

    /// The feature level of the cluster; see [FeatureLevel].
    public int featureLevel() {
        return featureLevel;
    }

    /// Returns the highest feature level that all members support. A member that has not started
    /// yet may run an older program, so it is assumed to support only the cluster's current level.
    public int commonFeatureLevel() {
        return members.values().stream()
                .filter(member -> !removed.contains(member.id()))
                .mapToInt(member -> member.hasStarted() ? member.featureLevel() : featureLevel)
                .min()
                .orElse(featureLevel);
    }

    /// Returns the longest time for which a member wants to keep audit records, or 0 without members.
    public long auditRetentionMillis() {
        return members.values().stream()
                .mapToLong(MemberRecord::auditRetentionMillis)
                .max()
                .orElse(0);
    }

    public MembershipState raisedTo(int level) {
        return new MembershipState(members, removed, Math.max(featureLevel, level));
    }

    /// Returns a member that does not have the given state machine module, or null if all have it.
    /// Members that have not started yet are ignored, because they will refuse to start without the
    /// module.
    public @Nullable MemberRecord memberWithoutModule(int module) {
        // A loop instead of a stream, because every request calls this method.
        for (MemberRecord member : members.values()) {
            if (!removed.contains(member.id())
                    && member.hasStarted()
                    && !member.modules().contains(module)) {
                return member;
            }
        }
        return null;
    }

    public @Nullable MemberRecord member(long id) {
        return removed.contains(id) ? null : members.get(id);
    }

    /// Returns the member that is going to replace the member with this id, or null if there is
    /// none.
    public @Nullable MemberRecord replacementOf(long id) {
        return members.values().stream()
                .filter(member -> member.replaces() == id && !removed.contains(member.id()))
                .findFirst()
                .orElse(null);
    }

    public boolean isPeerUrlInUse(List<String> peerUrls, long exceptId) {
        Set<String> wanted = new TreeSet<>(peerUrls);
        return members.values().stream()
                .filter(member -> member.id() != exceptId && !removed.contains(member.id()))
                .anyMatch(member -> member.peerUrls().stream().anyMatch(wanted::contains));
    }

    /// Returns the client URLs of all members that have not been removed.
    public List<String> clientUrls() {
        return members.values().stream()
                .filter(member -> !removed.contains(member.id()))
                .flatMap(member -> member.clientUrls().stream())
                .sorted()
                .toList();
    }

    public long learners() {
        return members.values().stream()
                .filter(member -> member.votingStatus() == VotingStatus.LEARNER && !removed.contains(member.id()))
                .count();
    }

    public MembershipState with(MemberRecord member) {
        TreeMap<Long, MemberRecord> next = new TreeMap<>(members);
        next.put(member.id(), member);
        return new MembershipState(next, removed, featureLevel);
    }

    public MembershipState withPeerUrls(MemberRecord member, List<String> peerUrls) {
        return with(member.with(peerUrls, member.votingStatus(), member.replaces()));
    }

    public MembershipState withVotingStatus(MemberRecord member, VotingStatus votingStatus) {
        return with(member.with(member.peerUrls(), votingStatus, member.replaces()));
    }

    /// Returns the state with a member marked as removed. The member's record stays until it has
    /// left the Raft configuration.
    public MembershipState without(long id) {
        TreeSet<Long> next = new TreeSet<>(removed);
        next.add(id);
        return new MembershipState(members, next, featureLevel);
    }

    /// Returns the state without the records of removed or replaced members that have left the Raft
    /// configuration.
    ///
    /// @param takingPart the ids of all members of the new configuration
    public MembershipState afterConfigurationChange(Set<Long> takingPart) {
        TreeMap<Long, MemberRecord> next = new TreeMap<>(members);
        TreeSet<Long> gone = new TreeSet<>(removed);
        for (MemberRecord member : members.values()) {
            boolean isInPlace = takingPart.contains(member.id()) && !takingPart.contains(member.replaces());
            if (member.replaces() != 0 && isInPlace && !removed.contains(member.id())) {
                gone.add(member.replaces());
                next.put(member.id(), member.with(member.peerUrls(), member.votingStatus(), 0));
            }
        }
        next.keySet().removeIf(id -> gone.contains(id) && !takingPart.contains(id));
        return next.equals(members) ? this : new MembershipState(next, gone, featureLevel);
    }

    public boolean hasMemberNamed(String name) {
        return members().values().stream().anyMatch(member -> member.name().equalsIgnoreCase(name));
    }
}
