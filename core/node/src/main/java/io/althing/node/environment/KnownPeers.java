package io.althing.node.environment;

import io.althing.raft.membership.MemberId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/// What the network layer must know about the cluster's members, including this member. Immutable.
///
/// @param urls the peer URLs of each member. This member connects to all of these members, and
///     accepts their connections
/// @param directories the id of each member's data directory, as published in the log. A member
///     that connects with another directory is refused
/// @param unpublished the ids of the data directories with which members have connected, but which
///     the log does not have yet. They are enforced in the same way
/// @param removed the removed members, whose connections are refused with that reason
/// @param names the names of the members, for log lines
/// @param restoredState this member's [io.althing.node.BootstrapInfo#restoredState]
public record KnownPeers(
        SortedMap<MemberId, List<String>> urls,
        SortedMap<MemberId, UUID> directories,
        SortedMap<MemberId, UUID> unpublished,
        SortedSet<MemberId> removed,
        MemberNames names,
        long restoredState) {
    public static final KnownPeers EMPTY =
            new KnownPeers(new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), new TreeSet<>());

    public KnownPeers {
        urls = Collections.unmodifiableSortedMap(new TreeMap<>(urls));
        directories = Collections.unmodifiableSortedMap(new TreeMap<>(directories));
        unpublished = Collections.unmodifiableSortedMap(new TreeMap<>(unpublished));
        removed = Collections.unmodifiableSortedSet(new TreeSet<>(removed));
    }

    /// Creates an instance that knows no names.
    public KnownPeers(
            SortedMap<MemberId, List<String>> urls,
            SortedMap<MemberId, UUID> directories,
            SortedMap<MemberId, UUID> unpublished,
            SortedSet<MemberId> removed) {
        this(urls, directories, unpublished, removed, MemberNames.NONE, 0);
    }

    public boolean knows(MemberId id) {
        return urls.containsKey(id);
    }

    /// Whether the member has started before, with a known data directory.
    public boolean hasStarted(MemberId id) {
        return directories.containsKey(id) || unpublished.containsKey(id);
    }

    /// Returns whether the member is known to have a different data directory than this one. Its
    /// connection is then refused.
    public boolean hasOtherDirectory(MemberId id, UUID directory) {
        return !directory.equals(directories.getOrDefault(id, unpublished.getOrDefault(id, directory)));
    }

    /// Returns whether both this member and a peer were restored, but to different states. Raft
    /// would replace one state with the other without a word. A member that was not restored
    /// receives its state from the leader, and so fits any restore.
    public boolean isOtherRestore(long restoredStateOfPeer) {
        return restoredState != 0 && restoredStateOfPeer != 0 && restoredState != restoredStateOfPeer;
    }

    /// All other members with a known address.
    public List<Peer> others(MemberId self) {
        List<Peer> others = new ArrayList<>();
        urls.forEach((id, where) -> {
            if (!id.equals(self) && !where.isEmpty()) {
                others.add(Peer.at(id, where));
            }
        });
        return others;
    }
}
