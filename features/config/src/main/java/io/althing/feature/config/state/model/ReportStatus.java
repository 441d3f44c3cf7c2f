package io.althing.feature.config.state.model;

/// The outcome of a release at one client.
public enum ReportStatus {
    /// The release was sent to the client. The client's protocol has no way to confirm that it was
    /// applied.
    SENT,
    APPLIED,
    /// The client rejected the release, and keeps its previous one.
    REFUSED,
    /// The client applied the release, and has had a problem since then.
    UNHEALTHY;

    public boolean isFailure() {
        return this == REFUSED || this == UNHEALTHY;
    }
}
