package io.althing.node.condition;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Holds the warm-up states of this member and its peers. They decide which members should get the
/// leadership and new clients. A JVM that has just started is slow until it has compiled the code
/// that runs most often. A member compiles much of that code while it replicates the log as a
/// follower. [io.althing.node.maintenance.WarmUpMonitor] sets the states. Thread-safe.
public final class Warmth {
    /// How many clients are remembered as sent away. Further clients are served at once.
    private static final int SENT_AWAY_MAX = 10_000;

    public enum State {
        /// The member has just started, and leaves the leadership and new clients to a warm member.
        WARMING_UP,

        /// The member has just started, but works like any other: the cluster is idle, or no warm
        /// member can take its place.
        COLD,

        /// The member has followed the log for the time of `--warm-up`.
        WARM,

        /// The member has begun to stop, and leaves the leadership and new clients to the others.
        STOPPING;

        /// Returns the name of this state in the log and in the metrics.
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /// Returns whether clients should use another member if they can.
        public boolean isAvoided() {
            return this == WARMING_UP || this == STOPPING;
        }
    }

    private final Set<String> sentAway = ConcurrentHashMap.newKeySet();
    private volatile State state = State.WARM;
    private volatile boolean isStopping;
    private volatile Map<Long, State> peers = Map.of();

    public State state() {
        return isStopping ? State.STOPPING : state;
    }

    public void set(State next) {
        state = next;
        if (next == State.WARM) {
            sentAway.clear();
        }
    }

    /// Enters [State#STOPPING], which never ends.
    public void stop() {
        isStopping = true;
    }

    /// Sets the states that the other members have reported recently, by member id.
    public void setPeers(Map<Long, State> states) {
        peers = Map.copyOf(states);
    }

    public boolean isPeerWarm(long memberId) {
        return peers.get(memberId) == State.WARM;
    }

    /// Returns whether a list of servers that is sent to clients should leave this peer out.
    public boolean isPeerAvoided(long memberId) {
        return peers.getOrDefault(memberId, State.WARM).isAvoided();
    }

    /// Returns why a load balancer should send no clients here, or an empty string.
    public String whyAvoided() {
        return switch (state()) {
            case WARMING_UP -> "this member has just started, and warms up while the other members serve";
            case STOPPING -> "this member is stopping";
            case COLD, WARM -> "";
        };
    }

    /// Returns whether to refuse a new client whose library then tries its next server. This is
    /// true only while the member warms up, and only once for each address. So a client that knows
    /// no other member is served when it tries again.
    ///
    /// @param host the client's IP address
    public boolean sendsAway(String protocol, String host) {
        return state == State.WARMING_UP && sentAway.size() < SENT_AWAY_MAX && sentAway.add(protocol + " " + host);
    }
}
