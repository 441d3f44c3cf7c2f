package io.althing.gossip.packet;

import java.util.Arrays;

/// Remembers the numbers of one sender's latest packets, so that no packet is accepted twice.
/// Packets may arrive out of order, but a packet that is older than all remembered ones is refused.
final class ReplayWindow {
    private static final int SIZE = 32;

    private final long[] newest = new long[SIZE];

    /// Returns whether the number is new, and remembers it.
    boolean accept(long number) {
        int at = Arrays.binarySearch(newest, number);
        if (at >= 0 || number < newest[0]) {
            return false;
        }
        int last = -at - 2;
        System.arraycopy(newest, 1, newest, 0, last);
        newest[last] = number;
        return true;
    }

    long last() {
        return newest[SIZE - 1];
    }
}
