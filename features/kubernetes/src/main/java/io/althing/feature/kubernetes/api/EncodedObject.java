package io.althing.feature.kubernetes.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/// An object as JSON and as a tree, each made when it is first needed. Watchers share it, so neither may be
/// changed. Any thread.
public final class EncodedObject {
    private volatile byte @Nullable [] json;
    private final @Nullable ObjectNode given;

    /// Weak, because a client that does not read keeps this object, and a tree is many times larger than its JSON.
    private volatile @Nullable WeakReference<ObjectNode> parsed;

    public EncodedObject(byte[] json) {
        this.json = json;
        this.given = null;
    }

    public EncodedObject(ObjectNode tree) {
        this.given = tree;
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
        WeakReference<ObjectNode> earlier = parsed;
        ObjectNode known = earlier == null ? given : earlier.get();
        if (known == null) {
            known = ObjectJson.parseObject(json());
            parsed = new WeakReference<>(known);
        }
        return known;
    }
}
