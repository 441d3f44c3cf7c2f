package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.BY_KEY;
import static io.althing.feature.messaging.state.entry.MessagingTables.ID_HASHES;

import io.althing.feature.messaging.state.entry.DelayedMessageReader;
import io.althing.feature.messaging.state.entry.QueueEnd;
import io.althing.feature.messaging.state.model.MessageQuery;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.platform.state.Page;
import io.althing.store.data.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Reads one page of the messages that match a query. Messages with a key come newest first, and
/// messages with an id in the order of their queues and offsets. See [MessageIndex].
public final class MessageSearch {
    /// The number of index rows after which a page ends. A row of ids covers at least 64 messages.
    private static final int ROWS_MAX = 20_000;

    private static final int LOADED_BYTES_MAX = 16 << 20;
    private static final int FOUND_BYTES_MAX = 1 << 20;

    /// One page of results. It can be empty although more results follow.
    ///
    /// @param token the token of the next page; empty after the last page
    public record Found(List<StoredMessage> messages, String token) {}

    private final MessagingReader reader;
    private final MessageQuery query;
    private final int limit;
    private final List<StoredMessage> found = new ArrayList<>();
    private int rows;
    private long loadedBytes;
    private long foundBytes;

    private MessageSearch(MessagingReader reader, MessageQuery query, int limit) {
        this.reader = reader;
        this.query = query;
        this.limit = limit;
    }

    /// Returns a page of results, and refuses the request if the topic does not exist.
    ///
    /// @param token the token of the previous page; empty for the first page
    /// @param limit the maximum number of messages; at least 1
    public static Found find(MessagingReader reader, MessageQuery query, String token, int limit) {
        Topic topic = reader.requireTopic(query.topic());
        if (query.text().isEmpty() || query.fromMillis() < 0 || query.toMillis() < query.fromMillis()) {
            throw new IllegalArgumentException(
                    "a search needs an id or a key, and a period that does not end before it begins");
        }
        var search = new MessageSearch(reader, query, limit);
        String next = query.isById() ? search.byId(topic, token) : search.byKey(token);
        return new Found(List.copyOf(search.found), next);
    }

    private String byKey(String token) {
        long hash = MessageIndex.hash(query.text());
        var entries = BY_KEY.where(query.topic(), hash)
                .from(query.topic(), hash, Long.MAX_VALUE - query.toMillis())
                .through(query.topic(), hash, Long.MAX_VALUE - query.fromMillis())
                .afterToken(reader.keys, token)
                .scan(reader.keys)
                .iterator();
        while (entries.hasNext()) {
            var entry = entries.next();
            examine(new Position(entry.key().queue(), entry.key().offset()));
            if (isFull() && entries.hasNext()) {
                return Page.tokenAfter(entry);
            }
        }
        return "";
    }

    private String byId(Topic topic, String token) {
        if (!token.matches("|\\d{1,2}-\\d{1,18}")) {
            throw new IllegalArgumentException(
                    "the page token is not from this list: send the one of the last page, or none");
        }
        String[] start = (token.isEmpty() ? "0-0" : token).split("-");
        long from = Long.parseLong(start[1]);
        for (int queue = Integer.parseInt(start[0]); queue < topic.queues(); queue++) {
            long next = byIdInQueue(queue, from);
            if (next >= 0) {
                return queue + "-" + next;
            }
            from = 0;
        }
        return "";
    }

    /// Returns the offset at which the next page continues, or -1 if the queue was searched to its
    /// end.
    private long byIdInQueue(int queue, long from) {
        var blocks = ID_HASHES
                .where(query.topic(), queue)
                .from(query.topic(), queue, from)
                .scan(reader.keys)
                .iterator();
        while (blocks.hasNext()) {
            var block = blocks.next();
            long next =
                    inBlock(queue, from, block.key().offset() + 1, block.value().hashes());
            if (next >= 0) {
                return next;
            }
        }
        QueueEnd end = reader.end(query.topic(), queue);
        return inBlock(queue, from, end.nextOffset(), end.idHashes());
    }

    /// Examines the messages of a block that have the hash of the id. Returns the offset at which
    /// the next page continues, or -1 if this page is not full.
    ///
    /// @param end the offset after the block's last message
    private long inBlock(int queue, long from, long end, Bytes block) {
        int wanted = MessageIndex.hashOfId(query.text());
        var hashes = ByteBuffer.wrap(block.array());
        for (long offset = end - block.length() / Integer.BYTES; offset < end; offset++) {
            if (hashes.getInt() == wanted && offset >= from) {
                examine(new Position(queue, offset));
                if (isFull()) {
                    return offset + 1;
                }
            }
        }
        rows++;
        return isFull() ? end : -1;
    }

    /// Adds a message if it matches. The index has only hashes, and can briefly outlive a message.
    private void examine(Position position) {
        rows++;
        var batch = reader.batch(query.topic(), "", position);
        var stored = reader.message(query.topic(), "", position);
        if (batch != null && stored != null) {
            loadedBytes += batch.key().sizeBytes();
            if (query.matches(stored)) {
                found.add(stored);
                foundBytes += stored.message().sizeBytes();
            }
        }
    }

    private boolean isFull() {
        return found.size() >= limit
                || rows >= ROWS_MAX
                || loadedBytes >= LOADED_BYTES_MAX
                || foundBytes >= FOUND_BYTES_MAX;
    }

    /// Returns the delayed messages of a topic, and refuses the request if the topic does not exist.
    public static DelayedMessageReader delayed(MessagingReader reader, String topic) {
        return new DelayedMessageReader(reader.keys, reader.requireTopic(topic).name(), reader.createRevision(topic));
    }
}
