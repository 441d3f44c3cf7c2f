package io.althing.cli.diagnostics;

import io.althing.cli.diagnostics.address.AddressProbe;
import io.althing.client.admin.MemberStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The checks of `doctor` for a member's view of its peers: whether it is connected to them, and
/// how far they lag behind. Also checks whether the members have a leader and a majority, and
/// whether their advertised addresses work.
record PeerCheck(List<MemberReport> members) {
    private static final long BEHIND_WARNING_ENTRIES = 5_000;
    private static final String ABSTAINING = "althing_raft_abstaining";
    private static final String LAST_TERM = "althing_raft_last_term";
    private static final String LAST_INDEX = "althing_raft_last_index";

    private static final Finding.Topic LEADER = Finding.about("leader", "cluster");
    private static final Finding.Topic MEMBERS = Finding.about("members", "cluster");

    Finding links(MemberReport memberReport) {
        var topic = Finding.about("peers", memberReport.name());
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
        if (all.isEmpty() && broken.isEmpty() && members.size() > 1) {
            return topic.unknown(
                    "no other member responds, so there is no connection to check", "start the other members");
        }
        return broken.isEmpty()
                ? topic.ok(
                        all.isEmpty()
                                ? "it is the only member"
                                : "it reaches all " + all.size() + " other members that respond")
                : topic.failed(
                        "it cannot connect to " + String.join(", ", broken),
                        "check the host names, firewalls and certificates between these members; their"
                                + " logs show why a connection was refused");
    }

    /// Returns a finding for each member's advertised addresses. A failure is only a warning,
    /// because the address may work from where the clients are.
    static List<Finding> addresses(List<AddressProbe.Result> results) {
        var byMember = results.stream()
                .collect(Collectors.groupingBy(each -> each.probe().member(), TreeMap::new, Collectors.toList()));
        List<Finding> all = new ArrayList<>();
        byMember.forEach((member, own) -> {
            var topic = Finding.about("addresses", member);
            String failed = own.stream()
                    .filter(each -> !each.failure().isEmpty())
                    .map(each -> each.probe().description() + " (" + each.failure() + ")")
                    .collect(Collectors.joining(", "));
            all.add(
                    failed.isEmpty()
                            ? topic.ok("all " + own.size() + " advertised addresses accept connections")
                            : topic.warning(
                                    "this machine cannot connect to these advertised addresses: " + failed,
                                    "run `ctl doctor` where the clients are; if it fails there too, open or publish"
                                            + " these ports, or correct --advertise: see docs/operate/addresses.md"));
        });
        return all;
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
                all.add(Finding.about("behind", to)
                        .warning(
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

    Finding leader(int voters) {
        List<Long> leaders = members.stream()
                .flatMap(each -> each.status().stream())
                .map(MemberStatus::leader)
                .distinct()
                .toList();
        List<String> abstaining = abstainingVoters();
        if (!abstaining.isEmpty() && respondingVoters() - abstaining.size() <= voters / 2) {
            return withoutMajority(abstaining, voters);
        }
        if (leaders.contains(0L) || leaders.isEmpty()) {
            boolean isLost =
                    respondingVoters() <= voters / 2 && members.stream().noneMatch(MemberReport::knowsLeader);
            return LEADER.failed(
                    "not all members know a leader; a member without a leader cannot serve writes"
                            + (isLost ? newestLog() : ""),
                    "make sure that at least " + (voters / 2 + 1) + " of the " + voters
                            + " voters are running and can reach each other"
                            + (isLost ? "; if they are lost for good, see docs/operate/members.md" : ""));
        }
        String again = "an election may be in progress; run `ctl doctor` again in a few seconds";
        if (leaders.size() > 1) {
            return LEADER.warning("members report different leaders", again);
        }
        String name = name(Long.toHexString(leaders.getFirst()));
        return responds(name)
                ? LEADER.ok(name + " is the leader")
                : LEADER.unknown("the members follow " + name + ", which does not respond", again);
    }

    /// Explains that too few voters are left beside those that run on old copies of their data.
    private Finding withoutMajority(List<String> abstaining, int voters) {
        return LEADER.failed(
                "there is no majority, because these members run on old copies of their data and do not vote: "
                        + String.join(", ", abstaining) + newestLog(),
                voters - abstaining.size() > voters / 2
                        ? "start the voters that do not respond; if they are lost for good, see docs/operate/members.md"
                        : "too few voters have their latest data; start any that are down, run `ctl doctor` again, and"
                                + " recover from a lost majority with the newest log, as"
                                + " docs/operate/members.md shows");
    }

    /// Returns the clause that names the best member for `--force-new-cluster`, by Raft's rule for
    /// elections. The commit index would mislead, because a member forgets it when it restarts.
    private String newestLog() {
        return members.stream()
                .filter(each -> each.metrics().has(LAST_INDEX))
                .max(Comparator.comparingDouble(
                                (MemberReport each) -> each.metrics().sum(LAST_TERM))
                        .thenComparingDouble(each -> each.metrics().sum(LAST_INDEX)))
                .map(each -> "; among the members that respond, the newest log is that of " + each.name()
                        + ", with term " + (long) each.metrics().sum(LAST_TERM) + " and index "
                        + (long) each.metrics().sum(LAST_INDEX))
                .orElse("");
    }

    private long respondingVoters() {
        return members.stream()
                .flatMap(each -> each.status().stream())
                .filter(status -> !status.isLearner())
                .count();
    }

    /// Returns the names of the responding voters that run on old copies of their data, and so do not vote.
    private List<String> abstainingVoters() {
        return members.stream()
                .filter(each ->
                        each.status().filter(status -> !status.isLearner()).isPresent())
                .filter(each -> each.metrics().has(ABSTAINING) && each.metrics().sum(ABSTAINING) > 0)
                .map(MemberReport::name)
                .toList();
    }

    /// Reports how many more voters may fail.
    Finding tolerance(int voters) {
        List<String> abstaining = abstainingVoters();
        long voting = respondingVoters() - abstaining.size();
        if (voting < voters) {
            long spare = voting - (voters / 2 + 1);
            String effect = spare < 0
                    ? "that is no majority"
                    : spare == 0
                            ? "the cluster tolerates no further failure"
                            : "the cluster tolerates the failure of only " + spare + " more";
            return abstaining.isEmpty()
                    ? MEMBERS.warning(
                            "only " + voting + " of " + voters + " voters respond: " + effect,
                            "bring the other voters back before you stop another member")
                    : MEMBERS.warning(
                            "only " + voting + " of " + voters + " voters can vote, because these run on old copies of"
                                    + " their data: " + String.join(", ", abstaining) + "; " + effect,
                            "stop no other member until they have rejoined; see docs/operate/members.md");
        }
        if (voters % 2 == 0) {
            return MEMBERS.warning(
                    voters + " voters tolerate no more failures than " + (voters - 1) + " would",
                    "add or remove a member, so that the number of voters is odd");
        }
        return voters == 1
                ? MEMBERS.warning(
                        "1 voter: the cluster tolerates no failure",
                        "for production, run three members, so that the cluster survives the failure of one")
                : MEMBERS.ok(voters + " voters: the cluster tolerates the failure of " + (voters - 1) / 2);
    }
}
