package io.althing.compatibility.differential;

import java.util.ArrayList;
import java.util.List;

/// What a client sees of one operation, as text without times and session ids.
///
/// @param zxids those that belong to the text, in its order
record Observation(String text, List<Long> zxids) {
    boolean equals(Observation other, ZxidOrder order) {
        boolean isSame = text.equals(other.text) && zxids.size() == other.zxids.size();
        for (int i = 0; isSame && i < zxids.size(); i++) {
            isSame = order.agrees(zxids.get(i), other.zxids.get(i));
        }
        return isSame;
    }

    @Override
    public String toString() {
        return text + " zxids=" + zxids;
    }

    /// Collects an observation.
    static final class Builder {
        private final StringBuilder text = new StringBuilder();
        private final List<Long> zxids = new ArrayList<>();

        Builder add(Object part) {
            text.append(text.isEmpty() ? "" : " ").append(part);
            return this;
        }

        Builder zxid(long zxid) {
            zxids.add(zxid);
            return this;
        }

        Observation build() {
            return new Observation(text.toString(), List.copyOf(zxids));
        }
    }
}
