package io.althing.server.tls;

/// Says who is on the other side of a connection: a client or another member.
enum ConnectionKind {
    CLIENT("client"),
    PEER("peer");

    /// The name of this kind in log lines.
    final String label;

    ConnectionKind(String label) {
        this.label = label;
    }
}
