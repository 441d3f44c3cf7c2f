package io.althing.feature.config.state.model;

/// What became of a release at a client.
public enum ReportStatus {
    /// It was sent to the client, whose protocol cannot confirm more.
    SENT,
    APPLIED,
    /// The client keeps the release that it had.
    REFUSED,
    /// The client applied it, and has a problem since then.
    UNHEALTHY;

    public boolean isFailure() {
        return this == REFUSED || this == UNHEALTHY;
    }
}
