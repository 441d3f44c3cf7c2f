package io.althing.client.rpc;

/// Whether a request may be repeated after it may have taken effect.
public enum RetryMode {
    /// It changes nothing: repeat it at another member.
    READ,
    /// Applying it twice would make a difference: never repeat it.
    WRITE,
    /// It is safe to repeat: the cluster recognises its request id, or the effect is the same each
    /// time.
    DEDUPLICATED
}
