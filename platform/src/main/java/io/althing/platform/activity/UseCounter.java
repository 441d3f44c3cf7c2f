package io.althing.platform.activity;

import io.althing.store.data.Bytes;
import org.jspecify.annotations.Nullable;

/// Counts the uses of one name by one client, or all requests of a client. The lock of its
/// [ClientRecord] guards it.
final class UseCounter {
    final Bytes name;
    long requests;
    long firstMillis;
    long lastMillis;

    /// The number of open watches, subscriptions or holds.
    int open;

    /// Whether the last use was a long poll, which its client is expected to repeat.
    boolean isPolled;

    /// The summary that has taken over this counter, or null.
    @Nullable
    UseCounter summary;

    private int minute;
    private int inMinute;
    private int inMinuteBefore;

    UseCounter(Bytes name, long nowMillis) {
        this.name = name;
        this.firstMillis = nowMillis;
    }

    /// @param nowMinute see [ActivityRecord#minuteAt]
    void count(int nowMinute) {
        advance(nowMinute);
        requests++;
        inMinute++;
    }

    /// Returns the requests of the current minute and of the minute before.
    long recent(int nowMinute) {
        advance(nowMinute);
        return (long) inMinute + inMinuteBefore;
    }

    private void advance(int nowMinute) {
        if (nowMinute > minute) {
            inMinuteBefore = nowMinute == minute + 1 ? inMinute : 0;
            inMinute = 0;
            minute = nowMinute;
        }
    }

    /// Takes over all that another counter has counted.
    void absorb(UseCounter other) {
        advance(other.minute);
        other.advance(minute);
        requests += other.requests;
        inMinute += other.inMinute;
        inMinuteBefore += other.inMinuteBefore;
        open += other.open;
        isPolled = other.lastMillis >= lastMillis ? other.isPolled : isPolled;
        firstMillis = Math.min(firstMillis, other.firstMillis);
        lastMillis = Math.max(lastMillis, other.lastMillis);
        other.summary = this;
    }
}
