package io.althing.client.admin;

import java.util.List;

/// A member, as the cluster lists it.
///
/// @param name empty until the member has started for the first time
/// @param peerUrls its addresses for other members
/// @param clientUrls its advertised addresses for clients; empty until it has started
public record ClusterMember(long id, String name, List<String> peerUrls, List<String> clientUrls, boolean isLearner) {
    public ClusterMember {
        peerUrls = List.copyOf(peerUrls);
        clientUrls = List.copyOf(clientUrls);
    }

    static ClusterMember of(io.etcd.jetcd.api.Member wire) {
        return new ClusterMember(
                wire.getID(), wire.getName(), wire.getPeerURLsList(), wire.getClientURLsList(), wire.getIsLearner());
    }
}
