package io.althing.feature.transactions.state.model;

import io.althing.platform.encoding.Validated;
import io.althing.store.data.Limit;

/// A call that the coordinator makes. It can arrive several times, so participants need a barrier.
///
/// @param target the participant, at most 1,024 characters: `http://` or `https://` and a URL,
///     `grpc://host:port`, `worker:NAME` for a program that is connected with the SDK, `topic:NAME` to
///     send the input as a message, or `seata:RESOURCE`
/// @param action what to do there, such as `reserve`, at most 128 characters; empty if the target
///     says it
/// @param timeoutMillis after which the call counts as failed, 1 to 600,000
/// @param orderKey of the message that a topic gets, at most 128 characters; empty for none, and for
///     other targets
public record BranchCall(String target, String action, int timeoutMillis, String orderKey) implements Validated {
    @Limit(of = "timeout of a call to a participant", unit = Limit.Unit.MILLISECONDS)
    public static final int TIMEOUT_MILLIS_MAX = 600_000;

    @Limit(of = "address of a participant", unit = Limit.Unit.CHARACTERS)
    public static final int TARGET_LENGTH_MAX = 1_024;

    /// The beginning of targets that are programs which are connected with the SDK.
    public static final String WORKER = "worker:";

    /// The beginning of targets that are topics of this cluster.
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
                throw new IllegalArgumentException("only a topic keeps the order of a key, and \"" + target
                        + "\" is none: send the message to a topic, or through an outbox");
            }
        }
        if (timeoutMillis < 1 || timeoutMillis > TIMEOUT_MILLIS_MAX) {
            throw new IllegalArgumentException(
                    "the time-out of a call must be 1 to " + TIMEOUT_MILLIS_MAX + " ms, not " + timeoutMillis);
        }
    }

    /// Without an order key.
    public BranchCall(String target, String action, int timeoutMillis) {
        this(target, action, timeoutMillis, "");
    }

    /// Returns who is called, without what to do there: the target up to the path of its URL. A bounded
    /// number of calls to it are under way at the same time.
    public String participant() {
        int scheme = target.indexOf(SCHEME_END);
        int path = scheme < 0 ? -1 : target.indexOf('/', scheme + SCHEME_END.length());
        return path < 0 ? target : target.substring(0, path);
    }
}
