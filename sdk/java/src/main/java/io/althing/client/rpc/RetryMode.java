package io.althing.client.rpc;

import java.util.regex.Pattern;

/// Says whether a request may be retried after an attempt that may have taken effect.
public enum RetryMode {
    /// The request changes nothing, so it can be retried at another member.
    READ,
    /// The request must not be applied twice, so it is retried only if it certainly had no effect.
    WRITE,
    /// The request is safe to retry, because the cluster recognises its request id or because it is
    /// idempotent.
    DEDUPLICATED;

    /// Recognises the methods of the native API that change nothing, by the verbs in their names. A
    /// test compares this with the permission that each method declares.
    private static final Pattern NATIVE_READ = Pattern.compile("althing\\.v1\\.\\w+/(Await|Changes|Check|Compare|Count"
            + "|Describe|Fetch|Find|Get|History|Kinds|List|Load|Look|Map|Read|Readiness|Rollout|Search|Space|Status"
            + "|Trace|Use|Versions|View)([A-Z]\\w*)?");

    /// Returns the mode for a method of which only the full name is known.
    static RetryMode of(String method) {
        return NATIVE_READ.matcher(method).matches() ? READ : WRITE;
    }
}
