package io.althing.node.healing;

import io.althing.journal.JournalIdentity;
import io.althing.journal.disk.Disk;
import io.althing.node.BootstrapInfo;
import io.althing.node.MemberIds;
import io.althing.node.MemberOptions;
import io.althing.node.recovery.DataDirectory;
import io.althing.node.transport.ClusterInfo;
import io.althing.node.transport.ClusterInfo.ListedMember;
import io.althing.raft.membership.MemberId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A process that waits to become a member, because its data directory is empty or belongs to a
/// removed member.
///
/// An applicant chooses a random member id, and never accepts another one. So it cannot vote in the
/// name of a member whose log is lost. It creates a cluster only on request, because a first start
/// looks the same as the loss of all disks.
///
/// One thread calls [#advance]. The other methods are thread-safe.
public final class Applicant {
    private static final System.Logger LOG = System.getLogger(Applicant.class.getName());

    private final Disk disk;
    private final Path directory;
    private final List<String> urls;
    private final @Nullable JournalIdentity former;
    private final RandomGenerator random;
    private volatile MemberId id;
    private volatile boolean isCreationRequested;
    private String lastObstacle = "";

    /// The identity with which an applicant starts as a member.
    public record Admission(long clusterId, MemberId self, BootstrapInfo bootstrap) {}

    /// Creates an applicant.
    ///
    /// @param urls its own peer URLs
    /// @param former the removed member whose data is in the directory; null if there is no data
    public Applicant(
            Disk disk, Path directory, List<String> urls, @Nullable JournalIdentity former, RandomGenerator random)
            throws IOException {
        this.disk = disk;
        this.directory = directory;
        this.urls = urls;
        this.former = former;
        this.random = random;
        MemberId reserved = former == null ? DataDirectory.reservedId(disk, directory) : null;
        this.id = reserved == null ? newId() : reserved;
    }

    /// Returns whether a member of the same cluster reports that the given member was removed.
    public static boolean isRemoved(JournalIdentity member, Map<String, ClusterInfo> responses) {
        return responses.values().stream().anyMatch(each -> each.hasRemoved(member.clusterId(), member.memberId()));
    }

    private MemberId newId() throws IOException {
        var fresh = new MemberId(random.nextLong(1, Long.MAX_VALUE));
        if (former == null) {
            // A new cluster would never get a majority if its initial members forgot their ids in a restart.
            DataDirectory.reserveId(disk, directory, fresh);
        }
        return fresh;
    }

    /// Returns the response to the queries of other processes.
    public ClusterInfo describe() {
        return ClusterInfo.ofApplicant(id, urls);
    }

    /// Allows this process to create a cluster, as soon as all listed members are applicants.
    public void requestCreation() {
        isCreationRequested = true;
    }

    /// Evaluates the responses of the listed members.
    ///
    /// @return null if the applicant must keep waiting
    public @Nullable Admission advance(List<String> listed, Map<String, ClusterInfo> responses) throws IOException {
        List<ClusterInfo> clusters =
                responses.values().stream().filter(each -> !each.isApplicant()).toList();
        for (ClusterInfo cluster : clusters) {
            isCreationRequested = false;
            Optional<ListedMember> self = cluster.member(id);
            if (cluster.removed().contains(id)
                    || self.filter(ListedMember::hasStarted).isPresent()) {
                id = newId();
            } else if (self.isPresent()) {
                return former == null || former.clusterId() == cluster.clusterId()
                        ? admission(cluster.clusterId(), self.get().id(), cluster.members())
                        : waitBecause("the data in " + directory + " is of another cluster; move it away to join");
            }
        }
        if (Collections.disjoint(listed, urls)) {
            return waitBecause("--members-file does not list " + urls + "; add this member, or stop it");
        }
        if (!clusters.isEmpty() || former != null) {
            return waitBecause("the leader must admit this member, which needs a majority of the old members."
                    + " If their disks are lost, see 'Recover from a lost majority' in docs/operate/members.md");
        }
        List<ListedMember> founders = new ArrayList<>();
        for (String url : listed) {
            ClusterInfo response = urls.contains(url) ? describe() : responses.get(url);
            ListedMember founder = response == null ? null : response.responderAt(url);
            if (founder == null) {
                return waitBecause(url + " does not respond, and may have the cluster's data; start that member");
            }
            founders.add(founder);
        }
        return isCreationRequested
                ? admission(clusterIdOf(founders), id, founders)
                : waitBecause("no member has data. Restore a backup or, for a new cluster, run `althing serve` once"
                        + " with this member's flags and --create-cluster");
    }

    /// An applicant is an initial member if the cluster still has the members from which its id was
    /// computed. Otherwise the applicant cannot build the first state, and needs a snapshot.
    private static Admission admission(long clusterId, MemberId self, List<ListedMember> members) {
        List<MemberOptions.InitialMember> peers = members.stream()
                .map(each -> new MemberOptions.InitialMember(each.id(), each.peerUrls()))
                .toList();
        return new Admission(clusterId, self, new BootstrapInfo(clusterId == clusterIdOf(members), peers, null));
    }

    private static long clusterIdOf(List<ListedMember> founders) {
        return MemberIds.cluster(founders.stream()
                .map(each -> MemberIds.initialMember(each.peerUrls(), each.id().toString()))
                .toList());
    }

    private @Nullable Admission waitBecause(String obstacle) {
        if (!obstacle.equals(lastObstacle)) {
            lastObstacle = obstacle;
            LOG.log(System.Logger.Level.WARNING, "event=waiting_to_join id={0} reason=\"{1}\"", id, obstacle);
        }
        return null;
    }
}
