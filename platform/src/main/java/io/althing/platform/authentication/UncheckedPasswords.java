package io.althing.platform.authentication;

import java.util.concurrent.atomic.AtomicBoolean;

/// Warns once for each member that clients send passwords although authentication is off. Their
/// operator may believe that these passwords protect the cluster. Thread-safe.
public final class UncheckedPasswords {
    private static final System.Logger LOG = System.getLogger(UncheckedPasswords.class.getName());

    private final AtomicBoolean hasWarned = new AtomicBoolean();

    void report(String protocol) {
        if (!hasWarned.get() && hasWarned.compareAndSet(false, true)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "a client of the protocol {0} has sent a password or a signature, but authentication is off: this"
                            + " member checks no passwords, and every client has all permissions. To require a login,"
                            + " add users and run `ctl auth enable`",
                    protocol);
        }
    }
}
