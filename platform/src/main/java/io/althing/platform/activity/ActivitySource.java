package io.althing.platform.activity;

/// Implemented by a protocol that reports the member's recent activity for the web console.
public interface ActivitySource {
    /// Returns the recent activity as JSON. This method checks no permissions, so the caller must.
    /// It is thread-safe and does not block.
    String activityJson();
}
