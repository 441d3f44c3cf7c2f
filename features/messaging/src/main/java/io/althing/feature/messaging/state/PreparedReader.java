package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.entry.MessagingKeys;
import io.althing.feature.messaging.state.entry.PreparedEntry;
import io.althing.feature.messaging.state.entry.RecordCodec;
import io.althing.feature.messaging.state.model.DueChecks;
import io.althing.feature.messaging.state.model.PreparedMessage;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads the prepared messages of one state: those that wait for the decision of their sender.
public final class PreparedReader {
    private static final int CHECKS_SCANNED_MAX = 1_000;

    private final KeyspaceView keys;

    PreparedReader(KeyspaceView keys) {
        this.keys = keys;
    }

    @Nullable
    PreparedEntry entry(String id) {
        var pair = keys.get(MessagingKeys.named(MessagingKeys.PREPARED, id));
        return pair == null ? null : RecordCodec.prepared(pair);
    }

    /// When a message was prepared; 0 if there is none.
    long revision(String id) {
        var pair = keys.get(MessagingKeys.named(MessagingKeys.PREPARED, id));
        return pair == null ? 0 : pair.createRevision();
    }

    /// Returns the topic of a prepared message, decided or not; null if there is none.
    public @Nullable String topic(String id) {
        var entry = entry(id);
        return entry == null ? null : entry.topic();
    }

    /// Returns prepared messages whose senders have to be asked by now, the first ones first. It looks at a
    /// limited number of them.
    ///
    /// @param canAsk whether a producer can be asked now. Other messages stay due, so continue behind them
    /// @param from [DueChecks#next] of the last call; empty for the beginning
    public DueChecks dueChecks(long nowMillis, Predicate<PreparedMessage> canAsk, Bytes from, int limit) {
        var all = MessagingKeys.until(MessagingKeys.CHECK, nowMillis);
        var rest = all.contains(from) ? new KeyRange(from, all.to()) : all;
        var due = new ArrayList<PreparedMessage>();
        int scanned = 0;
        for (KeyValue pair : keys.rangeWithoutValues(rest, CHECKS_SCANNED_MAX + 1)) {
            if (due.size() == limit || scanned++ == CHECKS_SCANNED_MAX) {
                return new DueChecks(due, pair.key());
            }
            String id = MessagingKeys.idOfCheck(pair.key());
            var entry = entry(id);
            var message = entry == null ? null : entry.message();
            if (entry != null && message != null) {
                var prepared = new PreparedMessage(
                        id, entry.topic(), message, entry.checks(), entry.checkMillis(), entry.sender());
                if (canAsk.test(prepared)) {
                    due.add(prepared);
                }
            }
        }
        return new DueChecks(due, Bytes.EMPTY);
    }

    /// The same for all topics, from the beginning.
    public List<PreparedMessage> dueChecks(long nowMillis, int limit) {
        return dueChecks(nowMillis, _ -> true, Bytes.EMPTY, limit).messages();
    }

    /// When the next sender has to be asked; [Long#MAX_VALUE] if never.
    public long nextCheckMillis() {
        return MessagingReader.firstMillis(keys, MessagingKeys.CHECK);
    }
}
