package io.althing.store.tree;

/// Marks the nodes that an editor has created since it last published the tree. Only these nodes
/// may be changed in place, because no reader can see them. Tokens are compared by identity.
final class EditToken {
    /// A token that no editor has, so nodes with it are never changed in place.
    static final EditToken FROZEN = new EditToken();
}
