package io.althing.client.transaction;

import io.althing.api.v1.BranchCall;
import java.time.Duration;
import java.util.regex.Pattern;

/// The destination of a call from the cluster: a participant's address and an action at that
/// participant.
///
/// @param address `http://…`, `https://…`, `grpc://host:port`, `worker:NAME` or `topic:NAME`
/// @param action the name of the action; empty if the address alone identifies it
/// @param timeout the time after which a call counts as failed and is retried; 1 ms to 10 minutes
public record Target(String address, String action, Duration timeout) {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration TIMEOUT_MAX = Duration.ofMinutes(10);
    private static final Pattern URL = Pattern.compile("https?://[^/]+.*");

    public Target {
        if (timeout.toMillis() < 1 || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException("the timeout of a call must be 1 ms to 10 minutes, not " + timeout);
        }
    }

    /// Returns a target that receives calls as POST requests to this URL. docs/use/transactions.md
    /// describes the headers and responses.
    public static Target url(String url) {
        if (!URL.matcher(url).matches()) {
            throw new IllegalArgumentException("not a URL that the cluster can call: '" + url
                    + "'; write http://host:port/path or https://host/path");
        }
        return new Target(url, "", TIMEOUT);
    }

    /// Returns a target that is served by the applications which have called
    /// [Transactions#participate] with this name.
    public static Target worker(String participant, String action) {
        return new Target("worker:" + participant, action, TIMEOUT);
    }

    /// Returns a target that publishes the call's input to a topic, exactly once. With an outbox or
    /// [Transactions#prepare], the topic receives the message if and only if the sender has
    /// committed. [Message#key] or [Branch#orderKey] sets its order key. A topic cannot be the
    /// target of a compensation or a check.
    public static Target topic(String name) {
        return new Target("topic:" + name, "", TIMEOUT);
    }

    /// Returns a target for a gRPC server that implements `althing.v1.Participant`.
    ///
    /// @param endpoint the server's `host:port`
    public static Target grpc(String endpoint, String action) {
        return new Target("grpc://" + endpoint, action, TIMEOUT);
    }

    /// Returns whether this is a topic of the cluster.
    public boolean isTopic() {
        return address.startsWith("topic:");
    }

    public Target timeout(Duration other) {
        return new Target(address, action, other);
    }

    static Target of(BranchCall wire) {
        long millis = wire.getTimeoutMillis() == 0 ? TIMEOUT.toMillis() : wire.getTimeoutMillis();
        return new Target(wire.getTarget(), wire.getAction(), Duration.ofMillis(millis));
    }

    BranchCall toWire() {
        return BranchCall.newBuilder()
                .setTarget(address)
                .setAction(action)
                .setTimeoutMillis((int) timeout.toMillis())
                .build();
    }
}
