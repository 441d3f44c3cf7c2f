package io.althing.client.rpc;

/// Says whether a request may be retried after an attempt that may have taken effect.
public enum RetryMode {
    /// The request changes nothing, so it can be retried at another member.
    READ,
    /// The request must not be applied twice, so it is retried only if it certainly had no effect.
    WRITE,
    /// The request is safe to retry, because the cluster recognises its request id or because it is
    /// idempotent.
    DEDUPLICATED
}
