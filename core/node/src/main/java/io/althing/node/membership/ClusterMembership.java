package io.althing.node.membership;

import io.althing.node.BootstrapInfo;
import io.althing.node.LeaderInfo;
import io.althing.node.Member.MemberView;
import io.althing.node.MemberOptions;
import io.althing.node.environment.HandshakeRefusal;
import io.althing.node.environment.KnownPeers;
import io.althing.node.environment.MemberNames;
import io.althing.node.environment.PeerNetwork;
import io.althing.raft.RaftRole;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import io.althing.store.Store;
import io.althing.store.cluster.AuditRecord;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.MemberRecord;
import io.althing.store.cluster.MembershipState;
import io.althing.store.command.MembershipChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// This member's view of the cluster: the members with their names, addresses and data directories.
/// It combines the Raft configuration with the records that members have published in the store,
/// and tells the network which peers to connect to. Thread-safe.
///
/// This member stays connected to every member with a known address until that member's removal is
/// certain. The Raft configuration in this member's log cannot prove a removal, for two reasons.
/// That configuration may never be committed. It may also be so old that it lacks the current
/// leader, and without a connection to the leader this member would never catch up.
public final class ClusterMembership {
    private static final System.Logger LOG = System.getLogger(ClusterMembership.class.getName());

    /// The maximum number of remembered peers that this member's log does not know yet. It is far
    /// more than are normally added while one member is down.
    private static final int UNKNOWN_PEERS_MAX = 16;

    private final MemberOptions options;
    private final BootstrapInfo bootstrapInfo;
    private final MembershipChange.Publish self;
    private final PeerNetwork peerNetwork;
    private final Consumer<String> unsupportedLevelHandler;
    /// For each connected peer, the monotonic time at which the connection was established.
    private final Map<MemberId, Long> connectedSince = new ConcurrentHashMap<>();
    private final SortedMap<MemberId, List<String>> unknownPeers = new TreeMap<>();
    /// For each voter, the id of the data directory with which it has connected since this member
    /// started.
    private final SortedMap<MemberId, UUID> connectedDirectories = new TreeMap<>();
    /// The peers whose latest response was that they were restored to another state.
    private final Set<MemberId> otherRestores = ConcurrentHashMap.newKeySet();

    private boolean hasElection;
    private MembershipState membershipState = MembershipState.NONE;
    private Configuration configuration;
    private Configuration applied;
    private volatile boolean isMarkedRemoved;
    private volatile MemberNames names = MemberNames.NONE;

    /// Creates the view from the bootstrap information.
    ///
    /// @param unsupportedLevelHandler called with a message if the cluster uses a feature level
    ///     that this member does not support
    public ClusterMembership(
            MemberOptions options,
            BootstrapInfo bootstrapInfo,
            UUID directory,
            PeerNetwork peerNetwork,
            Consumer<String> unsupportedLevelHandler) {
        this.unsupportedLevelHandler = unsupportedLevelHandler;
        this.options = options;
        this.bootstrapInfo = bootstrapInfo;
        this.peerNetwork = peerNetwork;
        this.self = new MembershipChange.Publish(
                options.self().value(),
                options.name(),
                bootstrapInfo.peerUrls(options.self()),
                options.clientUrls(),
                directory.toString(),
                options.featureLevelMax());
        this.configuration = bootstrapInfo.configuration();
        this.applied = configuration;
    }

    /// Restores the state from before the restart.
    public synchronized void restore(Configuration inForce, Store store) {
        configuration = inForce;
        byte[] known = store.applied().configuration();
        if (known.length > 0) {
            applied = Configuration.decode(known);
        }
        membership(store::membership);
    }

    /// Returns the command that publishes this member's name, client URLs and other details.
    /// Returns null if the store already has these values, or if this member was removed.
    ///
    /// @param modules the sorted numbers of this member's state machine modules
    public synchronized MembershipChange.@Nullable Publish pendingPublication(List<Integer> modules) {
        MemberRecord known = membershipState.members().get(self.id());
        long auditMillis = membershipState.featureLevel() < FeatureLevel.SECOND
                ? AuditRecord.RETENTION_MILLIS_DEFAULT
                : options.storage().quota().auditRetentionMillis();
        boolean isKnown = known != null
                && known.auditRetentionMillis() == auditMillis
                && known.modules().equals(modules)
                && known.name().equals(self.name())
                && known.clientUrls().equals(self.clientUrls())
                && known.directory().equals(self.directory())
                && known.featureLevel() == self.featureLevel();
        if (isKnown || membershipState.removed().contains(self.id())) {
            return null;
        }
        return self.with(modules, auditMillis);
    }

    /// Sets the latest Raft configuration in the log, whether or not it is committed.
    public synchronized void configuration(Configuration inForce) {
        configuration = inForce;
        updateNetwork();
    }

    /// Sets the latest Raft configuration that has been applied.
    public synchronized void applied(Configuration committed) {
        applied = committed;
        updateNetwork();
    }

    synchronized Configuration applied() {
        return applied;
    }

    /// Updates the members' records from the store.
    ///
    /// @param newest returns the current records. It is called under this object's lock, so that a
    ///     slower thread cannot overwrite newer records with older ones
    public synchronized void membership(Supplier<MembershipState> newest) {
        MembershipState before = membershipState;
        membershipState = newest.get();
        names = MemberNames.of(membershipState, options.self(), options.name());
        if (!before.members().isEmpty() && membershipState.featureLevel() > before.featureLevel()) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "event=feature_level_raised from=" + before.featureLevel() + " to="
                            + membershipState.featureLevel());
        }
        String refusal = FeatureGate.refusal(membershipState.featureLevel(), options);
        if (refusal != null) {
            unsupportedLevelHandler.accept(refusal);
        }
        updateNetwork();
    }

    /// Remembers a member of this cluster that has connected, but that this member's log does not
    /// contain yet. If it is the leader, this member must connect back to it in order to catch up.
    public synchronized void addUnknownPeer(MemberId id, List<String> urls) {
        if (unknownPeers.size() < UNKNOWN_PEERS_MAX
                && !membershipState.removed().contains(id.value())) {
            unknownPeers.put(id, urls);
            updateNetwork();
        }
    }

    /// Records the data directory with which a peer has connected.
    ///
    /// An initial member votes and acknowledges entries before its directory is published in the
    /// log. If it lost its disk in that period and voted again, two leaders could be elected in one
    /// term, and acknowledged writes could be lost. So from the first election on, a peer must keep
    /// the directory with which it has connected. Before the first election it has not voted, and
    /// may restart with an empty directory.
    public synchronized void accepted(MemberId peer, UUID directory) {
        if (configuration.isVoter(peer)
                && !directory.equals(connectedDirectories.put(peer, directory))
                && hasElection) {
            updateNetwork();
        }
    }

    /// Notes that an election has begun or that a leader is known. From then on, peers must keep
    /// their data directories. This is called before this member requests votes.
    public synchronized void roleChanged(LeaderInfo leaderInfo) {
        boolean isElection = leaderInfo.leader() != null || leaderInfo.role() == RaftRole.CANDIDATE;
        if (isElection && !hasElection) {
            hasElection = true;
            updateNetwork();
        }
    }

    public void connected(MemberId peer, long nowNanos) {
        connectedSince.putIfAbsent(peer, nowNanos);
        otherRestores.remove(peer);
    }

    /// Records that a peer was restored to another state than this member.
    ///
    /// @return whether this member's state can no longer get a majority. Only then may the member
    ///     stop, because one wrongly restored member must not stop the others
    public synchronized boolean isOutvotedAfterRefusalBy(MemberId peer) {
        otherRestores.add(peer);
        Set<MemberId> voters = configuration.voters();
        return 2 * voters.stream().filter(id -> !otherRestores.contains(id)).count() <= voters.size();
    }

    /// Returns the member's name for log lines and messages, or its id if the name is not known;
    /// see [MemberNames]. Never blocks.
    public String nameOf(MemberId id) {
        return names.nameOf(id);
    }

    public boolean isSelf(long id) {
        return id == self.id();
    }

    boolean isConnected(MemberId peer) {
        return connectedSince.containsKey(peer);
    }

    public void disconnected(MemberId peer) {
        connectedSince.remove(peer);
    }

    /// Records that another member has reported this member as removed. This member's own log may
    /// never get the entry of its removal, because the leader sends it nothing more.
    public void markRemoved() {
        isMarkedRemoved = true;
    }

    /// Whether this member has certainly been removed from the cluster.
    public synchronized boolean isRemoved() {
        return isMarkedRemoved || isRemoved(options.self());
    }

    synchronized boolean isRemoved(MemberId id) {
        return membershipState.removed().contains(id.value())
                && !applied.members().contains(id)
                && !configuration.members().contains(id);
    }

    /// Returns the safety rules for membership changes, based on what this member knows now.
    synchronized MembershipRules rules(long nowNanos) {
        return new MembershipRules(
                membershipState, configuration, options.consensus().connectedMin(), id -> connectedNanos(id, nowNanos));
    }

    private long connectedNanos(MemberId id, long nowNanos) {
        if (id.equals(options.self())) {
            return Long.MAX_VALUE;
        }
        Long sinceNanos = connectedSince.get(id);
        return sinceNanos == null ? -1 : Math.max(0, nowNanos - sinceNanos);
    }

    private void updateNetwork() {
        unknownPeers
                .keySet()
                .removeIf(id -> membershipState.members().containsKey(id.value())
                        || membershipState.removed().contains(id.value()));
        SortedMap<MemberId, List<String>> urls = new TreeMap<>();
        SortedMap<MemberId, UUID> directories = new TreeMap<>();
        TreeSet<MemberId> known = new TreeSet<>();
        membershipState.members().keySet().forEach(id -> known.add(new MemberId(id)));
        if (known.isEmpty()) {
            known.addAll(bootstrapInfo.members());
        }
        known.addAll(unknownPeers.keySet());
        for (MemberId id : known) {
            if (!isRemoved(id) && !isReplaced(id)) {
                urls.put(id, peerUrls(id));
            }
            MemberRecord member = membershipState.members().get(id.value());
            if (member != null && member.hasStarted()) {
                directories.put(id, UUID.fromString(member.directory()));
            }
        }
        TreeSet<MemberId> removed = new TreeSet<>();
        membershipState.removed().forEach(id -> removed.add(new MemberId(id)));
        removed.removeIf(id -> !isRemoved(id));
        connectedDirectories.keySet().removeAll(removed);
        SortedMap<MemberId, UUID> unpublished = hasElection ? connectedDirectories : new TreeMap<>();
        peerNetwork.knownPeers(
                new KnownPeers(urls, directories, unpublished, removed, names, bootstrapInfo.restoredState()));
    }

    /// Returns whether the replacement of the given member has taken over that member's address.
    private boolean isReplaced(MemberId id) {
        MemberRecord successor = membershipState.replacementOf(id.value());
        return successor != null
                && successor.peerUrls().equals(peerUrls(id))
                && (successor.hasStarted() || successor.id() == self.id());
    }

    private List<String> peerUrls(MemberId id) {
        MemberRecord member = membershipState.members().get(id.value());
        return member == null ? unknownPeers.getOrDefault(id, bootstrapInfo.peerUrls(id)) : member.peerUrls();
    }

    synchronized boolean hasLeft(MemberId id) {
        return id.equals(options.self()) && isMarkedRemoved
                || !applied.members().contains(id);
    }

    synchronized boolean hasPeerUrls(MemberId id, List<String> peerUrls) {
        return peerUrls(id).equals(peerUrls.stream().sorted().toList());
    }

    public synchronized List<MemberView> members() {
        List<MemberView> views = new ArrayList<>();
        for (MemberId id : configuration.members()) {
            MemberRecord member = membershipState.members().get(id.value());
            views.add(new MemberView(
                    id.value(),
                    member == null ? "" : member.name(),
                    peerUrls(id),
                    member == null ? List.of() : member.clientUrls(),
                    configuration.learners().contains(id)));
        }
        return views;
    }

    /// The message with which a removed member stops.
    public String removalMessage() {
        return "member " + options.self() + " (" + options.name() + ") was removed from the cluster and stops; to bring"
                + " this machine back, add a new member and start it with an empty --data-dir and"
                + " --initial-cluster-state existing";
    }

    /// Returns whether another member has the same address as this one. That is the case while a
    /// member is replaced on its own machine, and only one of the two can listen there.
    public synchronized boolean sharesAddress(MemberId id) {
        TreeSet<MemberId> others = new TreeSet<>(bootstrapInfo.members());
        membershipState.members().keySet().forEach(each -> others.add(new MemberId(each)));
        others.remove(id);
        return !peerUrls(id).isEmpty() && others.stream().map(this::peerUrls).anyMatch(peerUrls(id)::equals);
    }

    /// Explains a peer's refusal, and what to do about it.
    public String refusalMessage(MemberId by, HandshakeRefusal reason) {
        String what = "member " + nameOf(by) + " refuses this member " + options.name() + ": ";
        return what
                + switch (reason) {
                    case WRONG_CLUSTER ->
                        "it belongs to another cluster; check --initial-cluster and --initial-cluster-token";
                    case WRONG_MEMBER ->
                        sharesAddress(by)
                                ? "a member is being replaced at that address; this ends by itself"
                                : "another member listens at its address; unless it was just replaced,"
                                        + " check --initial-cluster";
                    case WRONG_DIRECTORY ->
                        "it knows this member with another data directory; an empty directory or that of another"
                                + " member must not"
                                + " vote under an old identity: restore the old directory, or let a new member take"
                                + " its place: althing ctl member replace " + options.name();
                    case OTHER_RESTORE ->
                        "it was restored from another snapshot or to another moment. This member was restored to"
                                + " state " + Long.toHexString(bootstrapInfo.restoredState())
                                + "; the line restored= in the file identity of each data directory has that"
                                + " member's state. Move the data directory of the member that differs away, and"
                                + " restore it again from the same file, or with the same --index, as the others";
                    case UNKNOWN_MEMBER -> "it does not know this member yet";
                    case REMOVED -> removalMessage();
                    case VERSION -> "it speaks another version of the peer protocol; upgrade one of the two";
                };
    }
}
