package io.althing.client.rpc;

/// Receives measurements of requests and messages, on network threads: it must neither block nor throw.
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

    /// A request has ended.
    ///
    /// @param method gRPC's name, such as `etcdserverpb.KV/Range`
    /// @param nanos duration, all attempts included
    void ended(String method, Result result, long nanos);

    /// A request is repeated, at the same or another member.
    void retried(String method);

    /// Messages were sent to a topic.
    default void sent(String topic, int count) {}

    /// A consumer has received a message.
    ///
    /// @param attempt how often it was delivered to the group, from 1
    /// @param lagMillis since it was stored, by the clock of the cluster
    default void received(String topic, String group, int attempt, long lagMillis) {}

    /// A consumer has processed a message.
    ///
    /// @param result failed if it is delivered again
    default void processed(String topic, String group, Result result, long nanos) {}

    /// The cluster may send more to a consumer, or less.
    default void creditChanged(String topic, String group, long messages, long bytes) {}
}
