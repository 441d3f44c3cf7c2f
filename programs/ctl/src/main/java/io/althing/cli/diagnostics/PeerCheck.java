package io.althing.cli.diagnostics;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The checks of `doctor` for a member's view of its peers: whether it is connected to them, and
/// how far they lag behind.
record PeerCheck(List<MemberReport> members) {
    private static final long BEHIND_WARNING_ENTRIES = 5_000;

    Finding links(MemberReport memberReport) {
        Set<String> all = new TreeSet<>();
        Set<String> broken = new TreeSet<>();
        // A member has several connections to each peer, so the metric has several samples for one peer.
        memberReport.metrics().with("althing_peer_connected", "").forEach((labels, isUp) -> {
            String to = name(labels.replaceFirst(".*To=\"([^\"]+)\".*", "$1"));
            if (isUp != 0) {
                all.add(to);
            } else if (responds(to)) {
                broken.add(to);
            }
        });
        return broken.isEmpty()
                ? Finding.ok(
                        "peers",
                        memberReport.name(),
                        all.isEmpty()
                                ? "no other member responds, so there is no connection to check"
                                : "it reaches all " + all.size() + " other members that respond")
                : Finding.failed(
                        "peers",
                        memberReport.name(),
                        "it cannot connect to " + String.join(", ", broken),
                        "check the host names, firewalls and certificates between these members; their"
                                + " logs show why a connection was refused");
    }

    /// Returns the name of the member with this hexadecimal id, or the id itself if that member did
    /// not respond.
    private String name(String id) {
        return members.stream()
                .filter(memberReport -> memberReport
                        .status()
                        .filter(each -> Long.toHexString(each.id()).equals(id))
                        .isPresent())
                .map(MemberReport::name)
                .findFirst()
                .orElse(id);
    }

    /// Returns a warning for each member that lags far behind the leader's log. Only the leader's
    /// report contains this information.
    List<Finding> behind(MemberReport leader) {
        List<Finding> all = new ArrayList<>();
        leader.metrics().with("althing_peer_lag_entries", "").forEach((labels, lag) -> {
            String to = name(MetricsSample.valueOf(labels, "To"));
            if (lag > BEHIND_WARNING_ENTRIES && responds(to)) {
                all.add(Finding.warning(
                        "behind",
                        to,
                        "it is far behind: it lacks " + lag.longValue() + " entries of the leader's log",
                        "if the member has just restarted, wait until it has caught up; otherwise"
                                + " check its disk and its network"));
            }
        });
        return all;
    }

    /// Returns whether the member has responded. A member that has not is skipped here, because the
    /// check `answers` already reports it.
    private boolean responds(String name) {
        return members.stream()
                .anyMatch(each -> each.name().equals(name) && each.status().isPresent());
    }
}
