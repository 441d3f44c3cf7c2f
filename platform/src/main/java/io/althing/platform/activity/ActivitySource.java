package io.althing.platform.activity;

/// A protocol that reports the recent activity of the member: the web console shows it.
public interface ActivitySource {
    /// Recent activity in JSON. The caller checks permissions. Any thread; does not block.
    String activityJson();
}
