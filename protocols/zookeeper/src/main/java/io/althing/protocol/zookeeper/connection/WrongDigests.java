package io.althing.protocol.zookeeper.connection;

import java.util.LinkedHashSet;
import java.util.SequencedSet;

/// Remembers recent digests that turned out not to be the password of the user they name. A client
/// that uses such a digest as an ACL identity sends it on every connection, and that must not count
/// as a new password guess. Use it only on the event loop.
final class WrongDigests {
    private static final int KNOWN_MAX = 4_096;

    /// One digest that a client has sent.
    ///
    /// @param address the client's address, which is part of the key so that other clients cannot
    ///     find out what it has sent
    /// @param passwordHash the hash of the user's current password, so that the digest is checked
    ///     again after a password change
    record Attempt(String address, String digest, String passwordHash) {}

    private final SequencedSet<Attempt> known = new LinkedHashSet<>();

    boolean contains(Attempt attempt) {
        return known.contains(attempt);
    }

    void add(Attempt attempt) {
        known.addLast(attempt);
        if (known.size() > KNOWN_MAX) {
            known.removeFirst();
        }
    }
}
