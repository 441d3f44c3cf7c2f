package io.althing.feature.zookeeper.state;

/// A change of one node, used to notify watches. There is no separate event for a changed list of
/// children: a creation or deletion implies it for the parent.
public record TreeEvent(Type type, String path) {
    public enum Type {
        CREATED,
        DELETED,
        DATA_CHANGED
    }
}
