package io.althing.feature.redis.state.data;

import io.althing.store.data.Bytes;
import java.util.function.LongConsumer;

/// Matches names with the patterns of `KEYS`, `SCAN` and `PSUBSCRIBE`: `*`, `?`, `[a-z]`, `[^a]`
/// and `\`.
public final class RedisGlob {
    private static final int COMPARISONS_PER_STEP = 32;

    private RedisGlob() {}

    /// Returns whether a name matches a pattern.
    ///
    /// @param steps receives the amount of work done, which is at most proportional to the product
    ///     of both lengths
    public static boolean matches(Bytes pattern, Bytes name, LongConsumer steps) {
        byte[] glob = pattern.array();
        byte[] text = name.array();
        int at = 0;
        int afterStar = -1;
        int textAtStar = 0;
        int work = 0;
        for (int i = 0; i < text.length; ) {
            int next = at;
            if (at < glob.length && glob[at] == '*') {
                afterStar = ++next;
                textAtStar = i;
            } else if (at < glob.length && (next = afterElement(glob, at, text[i])) > 0) {
                i++;
            } else if (afterStar < 0) {
                steps.accept(1 + (work + Math.abs(next) - at) / COMPARISONS_PER_STEP);
                return false;
            } else {
                work += Math.abs(next) - at;
                next = afterStar;
                i = ++textAtStar;
            }
            work += 1 + Math.max(0, next - at);
            at = next;
            if (work >= COMPARISONS_PER_STEP) {
                steps.accept(work / COMPARISONS_PER_STEP);
                work = 0;
            }
        }
        while (at < glob.length && glob[at] == '*') {
            at++;
        }
        steps.accept(1 + glob.length / COMPARISONS_PER_STEP);
        return at == glob.length;
    }

    /// Matches one byte against the pattern element at `start`. Returns the position after that
    /// element, negated if the byte does not match.
    private static int afterElement(byte[] glob, int start, byte actual) {
        if (glob[start] != '[') {
            int at = glob[start] == '\\' && start + 1 < glob.length ? start + 1 : start;
            return glob[start] == '?' || glob[at] == actual ? at + 1 : -(at + 1);
        }
        boolean isNegated = start + 1 < glob.length && glob[start + 1] == '^';
        boolean isListed = false;
        int at = start + (isNegated ? 2 : 1);
        for (; at < glob.length && glob[at] != ']'; at++) {
            if (glob[at] == '\\' && at + 1 < glob.length) {
                isListed |= glob[++at] == actual;
            } else if (at + 2 < glob.length && glob[at + 1] == '-') {
                isListed |= actual >= Math.min(glob[at], glob[at + 2]) && actual <= Math.max(glob[at], glob[at + 2]);
                at += 2;
            } else {
                isListed |= glob[at] == actual;
            }
        }
        int end = Math.min(at + 1, glob.length);
        return isListed == isNegated ? -end : end;
    }
}
