package io.althing.client.rpc;

/// Receives measurements of requests and messages, on network threads: it must not block. If it
/// throws, the failure is logged.
public interface CallMeter {
    CallMeter NONE = new CallMeter() {
        @Override
        public void ended(String method, Result result, long nanos) {}

        @Override
        public void retried(String method) {}
    };

    /// The outcome of a request.
    enum Result {
        OK,
        /// It was refused, or no member could be reached.
        FAILED,
        /// A write that may or may not have taken effect.
        UNKNOWN
    }

    /// Called when a request has ended.
    ///
    /// @param method the gRPC method, such as `etcdserverpb.KV/Range`
    /// @param nanos the duration, including all attempts
    void ended(String method, Result result, long nanos);

    /// Called when a request is retried, at the same or another member.
    void retried(String method);

    /// Called when the cluster has stored `count` messages that this client published.
    default void sent(String topic, int count) {}

    /// Called when a consumer has received a message.
    ///
    /// @param attempt the number of this delivery to the group, starting at 1
    /// @param lagMillis the time since the message was stored, by the cluster's clock
    default void received(String topic, String group, int attempt, long lagMillis) {}

    /// Called when a consumer has processed a message.
    ///
    /// @param result `FAILED` if the message was not acknowledged
    default void processed(String topic, String group, Result result, long nanos) {}

    /// Called when a consumer's credit changes. The credit is how many messages and bytes the
    /// cluster may still send it. The arguments are differences and can be negative.
    default void creditChanged(String topic, String group, long messages, long bytes) {}
}
