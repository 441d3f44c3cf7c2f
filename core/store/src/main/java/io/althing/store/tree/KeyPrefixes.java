package io.althing.store.tree;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Speeds up the search within one tree node. For each key of the node, it stores the eight bytes
/// that follow the prefix which all these keys share. A search compares these numbers, which are
/// adjacent in memory, and usually reads only one full key. Full keys are scattered over the heap,
/// so reading one takes longer than the rest of the search.
///
/// Immutable, so that versions of a node with the same keys can share an instance.
final class KeyPrefixes {
    private static final KeyPrefixes NONE = new KeyPrefixes(0, new long[0]);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    /// The length of the common prefix of all keys.
    private final int shared;

    /// The eight bytes of each key, in ascending order. The top bit is inverted, so that a signed
    /// comparison gives the unsigned order.
    private final long[] heads;

    private KeyPrefixes(int shared, long[] heads) {
        this.shared = shared;
        this.heads = heads;
    }

    static KeyPrefixes of(TreeNode treeNode) {
        int count = treeNode.keyCount();
        if (count == 0) {
            return NONE;
        }
        int shared = shared(treeNode.key(0), treeNode.key(count - 1));
        long[] heads = new long[count];
        for (int i = 0; i < heads.length; i++) {
            heads[i] = head(treeNode.key(i), shared);
        }
        return new KeyPrefixes(shared, heads);
    }

    /// Returns the prefixes for the node after a key was inserted at this position.
    KeyPrefixes inserted(TreeNode treeNode, int position) {
        byte[] key = treeNode.key(position);
        if (heads.length == 0 || shared(key, treeNode.key(position == 0 ? 1 : 0)) < shared) {
            return of(treeNode);
        }
        long[] more = new long[heads.length + 1];
        System.arraycopy(heads, 0, more, 0, position);
        more[position] = head(key, shared);
        System.arraycopy(heads, position, more, position + 1, heads.length - position);
        return new KeyPrefixes(shared, more);
    }

    /// Returns the position of the key in the node or, if it is missing, `-(insertion point) - 1`.
    int search(TreeNode treeNode, byte[] key) {
        if (heads.length == 0) {
            return -1;
        }
        long head = head(key, shared);
        int low = firstNotBelow(head);
        // The common case: the first candidate is the key, and one full comparison confirms it.
        if (low < heads.length && heads[low] == head && Arrays.equals(treeNode.key(low), key)) {
            return low;
        }
        byte[] any = treeNode.key(0);
        int alike = shared(any, key);
        if (alike < shared) {
            boolean isAbove = alike < key.length && (key[alike] & 0xff) > (any[alike] & 0xff);
            return isAbove ? -heads.length - 1 : -1;
        }
        return searchAlike(treeNode, key, head, low);
    }

    /// Searches among keys with the same eight bytes.
    private int searchAlike(TreeNode treeNode, byte[] key, long head, int from) {
        int low = from;
        int high = head == Long.MAX_VALUE ? heads.length - 1 : firstNotBelow(head + 1) - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = Arrays.compareUnsigned(treeNode.key(middle), key);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    private int firstNotBelow(long head) {
        int low = 0;
        for (int count = heads.length; count > 0; ) {
            int half = count >>> 1;
            if (heads[low + half] < head) {
                low += half + 1;
                count -= half + 1;
            } else {
                count = half;
            }
        }
        return low;
    }

    private static int shared(byte[] one, byte[] other) {
        int difference = Arrays.mismatch(one, other);
        return difference < 0 ? one.length : difference;
    }

    /// Returns the eight bytes of the key at `from` as a sortable number. A key that ends earlier
    /// is padded with zeros.
    private static long head(byte[] key, int from) {
        if (from + Long.BYTES <= key.length) {
            return (long) LONG.get(key, from) ^ Long.MIN_VALUE;
        }
        long head = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            head = head << Byte.SIZE | (from + i < key.length ? key[from + i] & 0xff : 0);
        }
        return head ^ Long.MIN_VALUE;
    }
}
