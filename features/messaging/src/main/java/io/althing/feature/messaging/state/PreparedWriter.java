package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.MessagingResponse.Reason;
import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.MessagingKeys;
import io.althing.feature.messaging.state.entry.PreparedEntry;
import io.althing.feature.messaging.state.entry.PreparedEntry.State;
import io.althing.feature.messaging.state.entry.RecordCodec;
import io.althing.feature.messaging.state.entry.RecordCodec.Scheduled;
import io.althing.store.data.Bytes;
import io.althing.store.module.Workspace;
import org.jspecify.annotations.Nullable;

/// Keeps messages until their senders have decided.
final class PreparedWriter {
    /// Between two questions to a sender.
    private static final long CHECK_MILLIS = 30_000;

    /// After so many questions without an answer a message is rolled back.
    private static final int CHECKS_MAX = 15;

    /// How long an outcome is known, and a message waits whose sender cannot be asked.
    private static final long KEPT_MILLIS = 86_400_000;

    private final Workspace keys;
    private final long nowMillis;
    private final MessagingReader reader;

    PreparedWriter(Workspace keys, long nowMillis) {
        this.keys = keys;
        this.nowMillis = nowMillis;
        this.reader = new MessagingReader(keys);
    }

    void prepare(MessagingOperation.Prepare prepare) throws RefusalException {
        var existing = reader.prepared().entry(prepare.id());
        if (existing != null) {
            // A client that repeats a request gives its message another time, and may have decided meanwhile.
            boolean isSameSender =
                    !prepare.sender().isEmpty() && prepare.sender().equals(existing.sender());
            if (prepare.topic().equals(existing.topic())
                    && (isSameSender || prepare.message().equals(existing.message()))) {
                return;
            }
            throw new RefusalException(Reason.EXISTS, prepare.id());
        }
        long checkMillis = Delays.end(nowMillis, prepare.checkAfterMillis(), Delays.ANSWER_MAX);
        var entry = new PreparedEntry(
                State.OPEN,
                prepare.topic(),
                prepare.message(),
                0,
                prepare.checkAfterMillis(),
                checkMillis,
                prepare.sender());
        save(prepare.id(), entry);
        var forget = new DueTask(DueTask.Kind.FORGET_PREPARED, prepare.id(), "", 0);
        keys.put(MessagingKeys.timer(nowMillis + KEPT_MILLIS, forget), Bytes.EMPTY);
    }

    private void save(String id, PreparedEntry entry) {
        if (entry.checkMillis() != 0) {
            keys.put(MessagingKeys.check(entry.checkMillis(), id), Bytes.EMPTY);
        }
        keys.put(MessagingKeys.named(MessagingKeys.PREPARED, id), RecordCodec.encode(entry));
    }

    /// @return what has to be delivered now; null for nothing
    @Nullable
    Scheduled end(String id, boolean isCommit) throws RefusalException {
        var entry = reader.prepared().entry(id);
        if (entry == null) {
            throw new RefusalException(Reason.NO_SUCH_TRANSACTION, id);
        }
        var message = entry.message();
        if (message != null) {
            if (isCommit && reader.topic(entry.topic(), reader.prepared().revision(id)) == null) {
                throw new RefusalException(Reason.NO_SUCH_TOPIC, entry.topic());
            }
            keys.delete(MessagingKeys.check(entry.checkMillis(), id));
            save(id, entry.decided(isCommit));
            return isCommit ? new Scheduled(entry.topic(), message) : null;
        }
        if (isCommit != (entry.state() == State.COMMITTED)) {
            throw new RefusalException(Reason.DECIDED, id);
        }
        return null;
    }

    /// Lets one member ask a sender. After too many questions without answer the message is rolled back.
    void takeCheck(String id, int checks) throws RefusalException {
        var entry = reader.prepared().entry(id);
        if (entry == null || entry.message() == null || entry.checks() != checks) {
            throw new RefusalException(Reason.DECIDED, id);
        }
        keys.delete(MessagingKeys.check(entry.checkMillis(), id));
        save(
                id,
                checks >= CHECKS_MAX
                        ? entry.decided(false)
                        : new PreparedEntry(
                                State.OPEN,
                                entry.topic(),
                                entry.message(),
                                checks + 1,
                                entry.checkAfterMillis(),
                                nowMillis + CHECK_MILLIS,
                                entry.sender()));
    }

    /// Deletes a message whose sender did not decide for a day, or the outcome of one.
    void forget(String id) {
        var entry = reader.prepared().entry(id);
        if (entry != null) {
            keys.delete(MessagingKeys.check(entry.checkMillis(), id));
            keys.delete(MessagingKeys.named(MessagingKeys.PREPARED, id));
        }
    }
}
