package io.althing.feature.transactions.state.model;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Limit;

/// The definition of a call that the coordinator makes to a participant. A call can arrive several
/// times or late, so participants need a barrier that detects this.
///
/// @param target the participant, at most 1,024 characters: an `http://` or `https://` URL,
///     `grpc://host:port`, `worker:NAME` for a program that is connected with the SDK, `topic:NAME`
///     to send the input as a message, or `seata:RESOURCE`
/// @param action the action for the participant to perform, such as `reserve`; at most 128
///     characters, or empty if the target implies it
/// @param timeoutMillis the time after which the call counts as failed; 1 to 600,000
/// @param orderKey the order key of the message if the target is a topic, at most 128 characters;
///     otherwise empty
public record BranchCall(String target, String action, int timeoutMillis, String orderKey) implements Validated {
    @Limit(of = "timeout of a call to a participant", per = Limit.Per.REQUEST, unit = Limit.Unit.MILLISECONDS)
    public static final int TIMEOUT_MILLIS_MAX = 600_000;

    @Limit(of = "address of a participant", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    public static final int TARGET_LENGTH_MAX = 1_024;

    /// The prefix of a target that names a worker, which is a program connected with the SDK.
    public static final String WORKER = "worker:";

    /// The prefix of a target that names a topic of this cluster.
    public static final String TOPIC = "topic:";

    private static final String SCHEME_END = "://";

    @Override
    public void validate() {
        if (target.isEmpty()
                || target.length() > TARGET_LENGTH_MAX
                || target.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("the target of a call must have 1 to " + TARGET_LENGTH_MAX
                    + " characters, without control characters, not \"" + target + "\"");
        }
        if (!action.isEmpty()) {
            Names.check("action", action);
        }
        if (!orderKey.isEmpty()) {
            Names.check("order key", orderKey);
            if (!target.startsWith(TOPIC)) {
                throw new IllegalArgumentException("an order key needs a topic as the target, and \"" + target
                        + "\" is not a topic: send the message to a topic, or through an outbox");
            }
        }
        if (timeoutMillis < 1 || timeoutMillis > TIMEOUT_MILLIS_MAX) {
            throw new IllegalArgumentException(
                    "the time-out of a call must be 1 to " + TIMEOUT_MILLIS_MAX + " ms, not " + timeoutMillis);
        }
    }

    /// Creates a call without an order key.
    public BranchCall(String target, String action, int timeoutMillis) {
        this(target, action, timeoutMillis, "");
    }

    /// Returns the participant that is called: the target without the path of its URL. The
    /// coordinator limits concurrent calls for each such participant.
    public String participant() {
        int scheme = target.indexOf(SCHEME_END);
        int path = scheme < 0 ? -1 : target.indexOf('/', scheme + SCHEME_END.length());
        return path < 0 ? target : target.substring(0, path);
    }

    /// Returns the name of the queue in which this call waits. Each team has its own queue for each
    /// participant, so that its waiting calls cannot hold back those of another team.
    ///
    /// @param team empty for a transaction of no team
    public String queue(String team) {
        return team.isEmpty() ? participant() : participant() + '\n' + team;
    }

    /// Returns the team of a [#queue], or an empty string if it has none.
    public static String teamOf(String queue) {
        int separator = queue.lastIndexOf('\n');
        return separator < 0 ? "" : queue.substring(separator + 1);
    }
}
