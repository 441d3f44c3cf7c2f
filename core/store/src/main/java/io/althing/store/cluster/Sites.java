package io.althing.store.cluster;

import java.util.List;

/// Combines the [SiteState], which every cluster has, with the progress of a standby. Its methods
/// answer questions that need both, such as where the primary is.
///
/// @param standby [StandbyState#NONE] unless the cluster is a standby
public record Sites(SiteState own, StandbyState standby) {

    public boolean isPrimary() {
        return own.role() == SiteRole.PRIMARY;
    }

    public boolean isStandby() {
        return own.role() == SiteRole.STANDBY;
    }

    public boolean isRetired() {
        return own.role() == SiteRole.RETIRED;
    }

    /// Returns the last promotion with loss in the history of the data that this cluster holds.
    public LostWrites lostWrites() {
        return (standby.primary() instanceof LogState primary ? primary.site() : own).lostWrites();
    }

    /// Returns the client URLs of the cluster that accepts writes in place of this cluster; empty
    /// if they are not known, or if this cluster is the primary.
    public List<String> primaryUrls() {
        LogState primary = standby.primary();
        Successor successor = primary == null ? own.successor() : primary.site().successor();
        if (successor != null
                && (primary == null || successor.isPromoted() || standby.need() == StandbyState.Need.ANY_COPY)) {
            return successor.clientUrls();
        }
        return primary == null ? List.of() : primary.membership().clientUrls();
    }

    /// Explains to a client why this cluster refuses its request, and where to send it.
    public String refusal() {
        String role = own.role() == SiteRole.RETIRED ? "is no longer the primary" : "is a standby";
        List<String> urls = primaryUrls();
        return "this cluster " + role + ", and serves only stale reads: send the request to the primary"
                + (urls.isEmpty() ? "" : " at " + String.join(",", urls));
    }
}
