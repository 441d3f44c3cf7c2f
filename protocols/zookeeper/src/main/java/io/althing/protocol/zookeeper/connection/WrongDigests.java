package io.althing.protocol.zookeeper.connection;

import java.util.LinkedHashSet;
import java.util.SequencedSet;

/// Digests that are known not to be the password of the user whom they name. Clients that use one as an
/// identity for ACLs send it with each connection, which is no new guess. Belongs to the event loop.
final class WrongDigests {
    private static final int KNOWN_MAX = 4_096;

    /// @param address of the client, so that others cannot find out what it has sent
    /// @param passwordHash of the user, so that a new password is compared again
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
