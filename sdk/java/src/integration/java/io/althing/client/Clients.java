package io.althing.client;

/// Helpers for tests of clients.
final class Clients {
    private Clients() {}

    /// Returns the index of the member that the client prefers.
    static int preferred(Althing althing) {
        for (int i = 0; i < althing.members().size(); i++) {
            if (althing.members().get(i).isPreferred()) {
                return i;
            }
        }
        throw new AssertionError("a client prefers a member");
    }
}
