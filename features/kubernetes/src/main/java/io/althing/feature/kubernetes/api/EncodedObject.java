package io.althing.feature.kubernetes.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/// A Kubernetes object in two forms, JSON bytes and a parsed tree. Each form is created when it is
/// first needed. Watchers share instances, so callers must not modify either form. Thread-safe.
public final class EncodedObject {
    private volatile byte @Nullable [] json;
    private final @Nullable ObjectNode given;

    /// The cached tree. The reference is weak, because a slow client can hold this object for long,
    /// and a tree is many times larger than its JSON.
    private volatile @Nullable WeakReference<ObjectNode> parsed;

    public EncodedObject(byte[] json) {
        this.json = json;
        this.given = null;
    }

    public EncodedObject(ObjectNode tree) {
        this.given = tree;
    }

    /// Returns the object as JSON without line breaks.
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
