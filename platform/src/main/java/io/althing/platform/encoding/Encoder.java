package io.althing.platform.encoding;

import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.ByteWriter;

/// The state of one encoding: its bytes, and the feature level that a reader of them needs.
final class Encoder {
    final ByteWriter bytes = new ByteWriter(96);
    final boolean isValidating;
    int level = FeatureLevel.FIRST;

    Encoder(boolean isValidating) {
        this.isValidating = isValidating;
    }

    void uses(int since) {
        level = Math.max(level, since);
    }
}
