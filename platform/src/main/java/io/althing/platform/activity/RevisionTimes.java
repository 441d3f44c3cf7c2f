package io.althing.platform.activity;

import java.util.Arrays;

/// Estimates when each revision was created. The log does not contain these times, so this member
/// samples the current revision once a second. Thread-safe.
///
/// When [#SAMPLES] samples are stored, every second one is dropped and the sampling interval
/// doubles. So times are exact to a second in the first hour, and become less exact the longer the
/// member runs.
public final class RevisionTimes {
    private static final int SAMPLES = 4096;

    private final long[] revisions = new long[SAMPLES];
    private final long[] millis = new long[SAMPLES];
    private int size;

    /// The sampling interval: only one in this many calls of [#record] is stored.
    private int every = 1;

    private int calls;

    /// Records the current revision. Called once a second.
    public synchronized void record(long revision, long nowMillis) {
        if (++calls < every) {
            return;
        }
        calls = 0;
        if (size > 0 && revisions[size - 1] >= revision) {
            return;
        }
        if (size == SAMPLES) {
            halve();
        }
        revisions[size] = revision;
        millis[size] = nowMillis;
        size++;
    }

    private void halve() {
        for (int i = 1; i < SAMPLES / 2; i++) {
            revisions[i] = revisions[2 * i];
            millis[i] = millis[2 * i];
        }
        size = SAMPLES / 2;
        every *= 2;
    }

    /// Returns approximately when this member first saw a revision, in milliseconds since 1970.
    /// Returns 0 if the revision already existed at the first sample.
    public synchronized long firstSeenMillis(long revision, long nowMillis) {
        if (size == 0 || revision <= revisions[0]) {
            return 0;
        }
        int found = Arrays.binarySearch(revisions, 0, size, revision);
        int at = found >= 0 ? found : -found - 1;
        return at < size ? millis[at] : nowMillis;
    }
}
