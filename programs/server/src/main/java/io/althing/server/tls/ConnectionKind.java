package io.althing.server.tls;

/// The kind of the other side of a connection.
enum ConnectionKind {
    CLIENT("client"),
    PEER("peer");

    /// The name in the log.
    final String label;

    ConnectionKind(String label) {
        this.label = label;
    }
}
