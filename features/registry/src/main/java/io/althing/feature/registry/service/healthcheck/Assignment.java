package io.althing.feature.registry.service.healthcheck;

import io.althing.feature.registry.service.healthcheck.probe.CheckRunner;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Loopback;
import io.althing.node.Member.MemberView;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The health checks that one member is responsible for. A check whose target is a loopback address
/// is meaningful on only one machine. If it is registered on a member's node, that member runs it.
/// All other checks are divided among the members by [Distribution].
///
/// @param toRun the checks that this member runs
/// @param stranded the checks that no member can run, and that this member has yet to report
record Assignment(List<Check> toRun, List<Stranded> stranded) {
    static final Assignment NONE = new Assignment(List.of(), List.of());

    /// The prefix of the output of a check that no member can run.
    static final String NOT_RUN = "The check is not run: ";

    /// A check of a loopback address that no member can run.
    ///
    /// @param owner the member that would have to run it; null if the check's node is not that of a
    ///     member
    record Stranded(CheckId id, @Nullable MemberView owner) {
        String output() {
            return NOT_RUN
                    + (owner == null
                            ? "its target is loopback, and the members run on several machines. Give it the address"
                                    + " of the service's machine, or register it at an agent on that machine"
                            : "its target is loopback on the machine of the member " + owner.name()
                                    + ", which is down");
        }
    }

    /// Computes the assignment of the member `self`.
    ///
    /// @param runners the ids of the members that currently run checks
    static Assignment of(long self, List<Check> checks, List<Long> runners, List<MemberView> members) {
        if (!runners.contains(self)) {
            return NONE;
        }
        boolean isOneMachine = isOneMachine(members);
        List<Check> toRun = new ArrayList<>();
        List<Stranded> stranded = new ArrayList<>();
        for (Check check : checks) {
            boolean isOfLoopback = CheckRunner.isOfLoopback(check.definition());
            MemberView owner = isOfLoopback ? named(check.id().node(), members) : null;
            if (owner != null && runners.contains(owner.id())) {
                if (owner.id() == self) {
                    toRun.add(check);
                }
            } else if (Distribution.memberFor(check.id(), runners) == self) {
                if (owner != null || isOfLoopback && !isOneMachine) {
                    var found = new Stranded(check.id(), owner);
                    if (check.health() != Health.CRITICAL || !check.output().equals(found.output())) {
                        stranded.add(found);
                    }
                } else {
                    toRun.add(check);
                }
            }
        }
        return new Assignment(toRun, stranded);
    }

    private static @Nullable MemberView named(String name, List<MemberView> members) {
        return members.stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    private static boolean isOneMachine(List<MemberView> members) {
        return members.stream()
                        .flatMap(member -> member.peerUrls().stream().limit(1))
                        .map(url -> Objects.requireNonNullElse(URI.create(url).getHost(), url))
                        .map(host -> Loopback.is(host) ? "localhost" : host.toLowerCase(Locale.ROOT))
                        .distinct()
                        .count()
                <= 1;
    }
}
