package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.PRODUCERS;
import static io.althing.feature.messaging.state.entry.MessagingTables.SCHEDULED_BY;

import io.althing.feature.messaging.state.MessagingResponse.Published;
import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.MessagingTables.RequestKey;
import io.althing.feature.messaging.state.entry.ProducerWindow;
import io.althing.platform.state.Refusal;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Recognises repeated messages at feature level 1, where a member must compute the same state as
/// version 1.0. From level 2 on, [NumberedRequests] replaces it, and its rows expire.
record ProducerWindows(Workspace keys) {
    private static final long PRODUCER_MILLIS = 3_600_000;

    /// Returns what is known of a request that was already applied, or null for a new request.
    /// Refuses a request that is so old that it is not known whether it was applied.
    @Nullable
    Published firstResponse(String producer, long sequence) {
        return firstResponse(PRODUCERS.get(keys, producer), producer, sequence);
    }

    private @Nullable Published firstResponse(@Nullable ProducerWindow window, String producer, long sequence) {
        if (window == null || !window.contains(sequence)) {
            return null;
        }
        if (window.isTooOld(sequence)) {
            throw Refusal.Kind.OUT_OF_RANGE.because("request " + sequence + " of this producer is more than "
                    + ProducerWindow.SIZE_MAX + " behind its newest request, so nothing was stored now;"
                    + " an earlier attempt may or may not have been stored: send the messages with a new"
                    + " sequence number if a duplicate is acceptable");
        }
        long scheduled = Objects.requireNonNullElse(SCHEDULED_BY.get(keys, new RequestKey(producer, sequence)), 0L);
        return new Published(List.of(), scheduled, 0, true);
    }

    /// Does the same as [#firstResponse(String, long)], and records a new request.
    @Nullable
    Published record(String producer, long sequence) {
        var known = PRODUCERS.get(keys, producer);
        if (firstResponse(known, producer, sequence) instanceof Published first) {
            return first;
        }
        if (known == null) {
            new DueTask.ForgetProducer(producer).runAt(keys.timeAfter(PRODUCER_MILLIS), keys);
        }
        var window = known == null ? ProducerWindow.NEW : known;
        PRODUCERS.put(keys, producer, window.with(sequence, keys.time().startMillis()));
        return null;
    }

    /// Records the number of a request's first delayed message, so that a repeated request returns
    /// the same number.
    void rememberScheduled(String producer, long sequence, long number) {
        SCHEDULED_BY.put(keys, new RequestKey(producer, sequence), number);
        // Each request adds one row and deletes at most one, so a producer never has more rows than its window.
        var all = SCHEDULED_BY.where(producer);
        if (all.count(keys) > ProducerWindow.SIZE_MAX) {
            all.delete(keys, 1);
        }
    }

    /// Forgets a producer that has not been seen for an hour, or sets the timer again if it has
    /// been seen.
    ///
    /// @return the number of rows examined
    int forgetProducer(String producer) {
        var window = PRODUCERS.get(keys, producer);
        if (window != null && window.seenMillis() + PRODUCER_MILLIS > keys.timeMillis()) {
            new DueTask.ForgetProducer(producer).runAt(window.seenMillis() + PRODUCER_MILLIS, keys);
            return 1;
        }
        PRODUCERS.delete(keys, producer);
        return 1 + SCHEDULED_BY.where(producer).delete(keys, Integer.MAX_VALUE);
    }
}
