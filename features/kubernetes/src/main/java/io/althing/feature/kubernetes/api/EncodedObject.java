package io.althing.feature.kubernetes.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import org.jspecify.annotations.Nullable;

/// An object as JSON and as a tree, each made when it is first needed. Watchers share it, so neither may be
/// changed. Any thread.
public final class EncodedObject {
    private volatile byte @Nullable [] json;
    private volatile @Nullable ObjectNode tree;

    public EncodedObject(byte[] json) {
        this.json = json;
    }

    public EncodedObject(ObjectNode tree) {
        this.tree = tree;
    }

    /// Returns the JSON in one line.
    public byte[] json() {
        byte[] known = json;
        if (known == null) {
            known = ObjectJson.bytes(tree());
            json = known;
        }
        return known;
    }

    public ObjectNode tree() {
        ObjectNode known = tree;
        if (known == null) {
            known = ObjectJson.parseObject(json());
            tree = known;
        }
        return known;
    }
}
