package io.althing.feature.zookeeper.state;

/// A change of a node that watches can be told about. The changed list of children of its parent is
/// implied by a creation and by a deletion.
public record TreeEvent(Type type, String path) {
    public enum Type {
        CREATED,
        DELETED,
        DATA_CHANGED
    }
}
