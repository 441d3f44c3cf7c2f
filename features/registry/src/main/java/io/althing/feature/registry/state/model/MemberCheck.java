package io.althing.feature.registry.state.model;

import java.time.Duration;
import java.util.Collections;

/// The health check on a member's node that shows whether the member is running. The member
/// registers the check, and the leader reports its health.
///
/// Unlike other checks of a node, it does not apply to all instances on the node. Instances that
/// run on other machines stay healthy when the member fails.
public final class MemberCheck {
    /// The name of the check. Consul's clients know this name, and link their sessions to it by
    /// default.
    public static final String NAME = "serfHealth";

    /// The name of the member's own instance, and of its service.
    public static final String INSTANCE = "consul";

    /// The output while the member runs, as in Consul.
    public static final String ALIVE = "Agent alive and reachable";

    /// The output after the member has failed, as in Consul.
    public static final String FAILED = "Agent not live or unreachable";

    /// How long the node of a failed agent stays in the registry. Consul waits just as long.
    public static final Duration FAILED_AGENT_KEPT = Duration.ofDays(3);

    /// The definition of the check. Its target distinguishes it from an agent's check with the same
    /// name.
    private static final CheckDefinition DEFINITION =
            CheckDefinition.REPORTED.with("member", Collections.emptySortedMap());

    private MemberCheck() {}

    /// Returns the check for a member that is running.
    public static Check passing(String node) {
        return new Check(new CheckId(node, NAME), "Serf Health Status", "", Health.PASSING, ALIVE, "", DEFINITION);
    }

    /// Returns whether a check is the check of a member. An agent's node has a check with the same
    /// name, but other agents report that check, and it applies to all instances on the node.
    public static boolean is(Check check) {
        return check.id().name().equals(NAME)
                && check.instance().isEmpty()
                && check.definition().equals(DEFINITION);
    }

    /// Returns whether a check shows whether the agent of its node is alive.
    public static boolean isOfAgent(Check check) {
        return check.id().name().equals(NAME) && check.instance().isEmpty() && !is(check);
    }

    /// Returns whether `check` is a failed member check that does not apply to this instance on the
    /// member's node.
    ///
    /// The failure applies to the member's own instance, and to instances on the member's machine.
    /// The exception is a member with a loopback address: it shares its machine with the other
    /// members, so that machine is still running.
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
