package io.althing.gossip.message;

import java.nio.charset.StandardCharsets;

/// What one agent knows about an agent.
///
/// @param name the agent's unique name, which is the name of its node in the registry
/// @param address the `host:port` at which the agent receives gossip
/// @param incarnation a counter that only the agent itself raises, to refute a claim that it has
///     failed (SWIM §4.2)
public record Agent(String name, String address, long incarnation, AgentStatus status) {
    private static final int TEXT_BYTES_MAX = 255;

    public Agent {
        if (name.isEmpty() || isTooLong(name) || isTooLong(address)) {
            throw new IllegalArgumentException("agent \"" + name + "\" at \"" + address
                    + "\": the name must not be empty, and neither be longer than " + TEXT_BYTES_MAX + " bytes");
        }
    }

    private static boolean isTooLong(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length > TEXT_BYTES_MAX;
    }

    public Agent with(AgentStatus changed) {
        return new Agent(name, address, incarnation, changed);
    }

    /// Returns whether this information about an agent is newer than `known`. Every agent keeps the
    /// newest information, so all agents eventually agree, in whatever order the updates arrive.
    public boolean supersedes(Agent known) {
        return incarnation > known.incarnation
                || (incarnation == known.incarnation && status.compareTo(known.status) > 0);
    }
}
