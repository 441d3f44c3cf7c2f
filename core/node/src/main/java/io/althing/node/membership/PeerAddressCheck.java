package io.althing.node.membership;

import io.althing.node.environment.PeerNetwork;
import io.althing.store.cluster.MembershipState;
import io.althing.store.command.MembershipChange;
import java.util.List;
import java.util.function.Supplier;

/// Logs a warning if a running member already answers at the address of a member that is being
/// added. This usually means a mistyped port, and the cluster would try forever to connect to the
/// wrong process. Normally nothing answers, because a new member is started only after it was
/// added. Thread-safe.
public final class PeerAddressCheck {
    private static final System.Logger LOG = System.getLogger(PeerAddressCheck.class.getName());

    private final long clusterId;
    private final PeerNetwork peerNetwork;
    private final Supplier<MembershipState> membership;

    public PeerAddressCheck(long clusterId, PeerNetwork peerNetwork, Supplier<MembershipState> membership) {
        this.clusterId = clusterId;
        this.peerNetwork = peerNetwork;
        this.membership = membership;
    }

    void check(MembershipChange command) {
        switch (command) {
            case MembershipChange.Add add -> check(add.peerUrls(), false);
            case MembershipChange.Replace replace -> check(replace.peerUrls(), false);
            // For an update, an answer from this cluster is no mistake: the member may already listen at its new
            // address.
            case MembershipChange.Update update -> check(update.peerUrls(), true);
            case MembershipChange.Publish _,
                    MembershipChange.Remove _,
                    MembershipChange.Promote _,
                    MembershipChange.CancelPromotion _ -> {}
        }
    }

    private void check(List<String> urls, boolean mayBeThisCluster) {
        // Skip addresses that are already in the member list. The command itself checks those, and a replacement
        // may reuse the address of the old member.
        List<String> unknown = urls.stream()
                .filter(url -> membership.get().members().values().stream()
                        .noneMatch(member -> member.peerUrls().contains(url)))
                .toList();
        if (!unknown.isEmpty()) {
            peerNetwork.findClusters(
                    unknown,
                    found -> found.forEach((url, cluster) -> {
                        if (!mayBeThisCluster || cluster != clusterId) {
                            warn(url, cluster);
                        }
                    }));
        }
    }

    private static void warn(String url, long cluster) {
        LOG.log(
                System.Logger.Level.WARNING,
                "event=address_taken url={0} cluster={1} note=\"another member runs at this address; if it was"
                        + " mistyped, correct it with member update\"",
                url,
                Long.toHexString(cluster));
    }
}
