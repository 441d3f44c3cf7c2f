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
        // There are several connections to each member.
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
                                ? "it has no peers that respond"
                                : "it reaches all " + all.size() + " that respond")
                : Finding.failed(
                        "peers",
                        memberReport.name(),
                        "it does not reach " + String.join(", ", broken),
                        "check that they run, then host names, firewalls and certificates between the two: both logs"
                                + " show what"
                                + " was refused");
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
                        "it lacks " + lag.longValue() + " entries of the leader's log",
                        "after a restart it catches up by itself; otherwise check its disk and its network"));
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
