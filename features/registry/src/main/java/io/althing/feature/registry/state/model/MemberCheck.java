package io.althing.feature.registry.state.model;

import java.time.Duration;
import java.util.Collections;

/// The check of a member's node that says whether the member runs. The member registers it, and
/// the leader reports its health.
///
/// Unlike other checks of a node, it does not count for all instances on the node: those that run on
/// other machines outlive the member.
public final class MemberCheck {
    /// Consul's clients know this name, and link their sessions to it by default.
    public static final String NAME = "serfHealth";

    /// The name of the member's own instance, and of its service.
    public static final String INSTANCE = "consul";

    /// The output while the member runs, as in Consul.
    public static final String ALIVE = "Agent alive and reachable";

    /// The output after the member has failed, as in Consul.
    public static final String FAILED = "Agent not live or unreachable";

    /// The target tells it from the check of an agent.
    private static final CheckDefinition DEFINITION = new CheckDefinition(
            CheckKind.REPORTED,
            "member",
            Collections.emptySortedMap(),
            Duration.ZERO,
            Duration.ZERO,
            1,
            1,
            1,
            Duration.ZERO,
            "");

    private MemberCheck() {}

    /// Returns the check of a member that runs.
    public static Check passing(String node) {
        return new Check(new CheckId(node, NAME), "Serf Health Status", "", Health.PASSING, ALIVE, "", DEFINITION);
    }

    /// Agents have a check of the same name, which other agents report, and which counts for all
    /// instances of its node.
    public static boolean is(Check check) {
        return check.id().name().equals(NAME)
                && check.instance().isEmpty()
                && check.definition().equals(DEFINITION);
    }

    /// Returns whether a check of a node is the failure of a member that does not count for this
    /// instance on the node. It counts for the member's own instance, and for those on its machine. A
    /// member at a loopback address shares its machine with the others, so that machine still runs.
    public static boolean isIgnoredBy(Instance instance, Node node, Check check) {
        if (!is(check)
                || check.health() == Health.PASSING
                || instance.id().name().equals(INSTANCE)) {
            return false;
        }
        String address = instance.address();
        boolean isOnMachine = address.isEmpty() || address.equalsIgnoreCase(node.address()) || Loopback.is(address);
        return !isOnMachine || Loopback.is(node.address());
    }
}
