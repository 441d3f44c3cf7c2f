package io.althing.feature.messaging.state.entry;

import io.althing.feature.messaging.state.model.Position;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/// The keys of the module. Each begins with its kind. Names end with a zero byte, numbers are
/// big-endian, so that they sort.
public final class MessagingKeys {
    /// `TOPIC`
    public static final char TOPIC = 't';

    /// `GROUP`
    public static final char GROUP = 'g';

    /// `GROUP TOPIC`: the group has read the topic.
    public static final char TOPIC_OF_GROUP = 'e';

    /// `TOPIC`, number of the queue: its end and size.
    public static final char QUEUE = 'q';

    /// `TOPIC`, queue, last offset, time, size: messages that came with one request. So retention reads
    /// no values.
    public static final char MESSAGES = 'm';

    /// `TOPIC GROUP`: how far the group has read.
    public static final char SUBSCRIPTION = 's';

    /// `TOPIC GENERATION`, time, queue, offset: to be delivered again.
    public static final char RETRY = 'r';

    /// `TOPIC GROUP`, id: delivered and not acknowledged.
    public static final char DELIVERY = 'd';

    /// `TOPIC GROUP`, id: a consumer waits.
    public static final char WAITER = 'w';

    /// `TOPIC GENERATION`, order key: one of its messages is not acknowledged.
    public static final char ORDER = 'k';

    /// `TOPIC GENERATION`, order key, queue, offset: comes after that one.
    public static final char BLOCKED = 'b';

    /// Time, then the kind of the task and what it is for.
    public static final char TIMER = 'x';

    /// Time, id: a message for later.
    public static final char SCHEDULED = 'y';

    /// `ID`: a message whose sender has not committed yet, or the outcome.
    public static final char PREPARED = 'h';

    /// Time, `ID`: a sender has to be asked.
    public static final char CHECK = 'c';

    /// `PRODUCER`: which of its requests were applied.
    public static final char PRODUCER = 'u';

    /// `PRODUCER`, sequence: the number of the first message for later of that request.
    public static final char SCHEDULED_BY = 'v';

    private MessagingKeys() {}

    private static ByteWriter begin(char kind) {
        return new ByteWriter(64).writeByte(kind);
    }

    private static ByteWriter name(ByteWriter out, String name) {
        return out.writeRaw(name.getBytes(StandardCharsets.UTF_8)).writeByte(0);
    }

    private static ByteWriter queue(ByteWriter out, int queue) {
        return out.writeByte(queue >> Byte.SIZE).writeByte(queue);
    }

    private static Bytes key(ByteWriter out) {
        return Bytes.wrap(out.toByteArray());
    }

    public static KeyRange all(char kind) {
        return KeyRange.prefix(key(begin(kind)));
    }

    /// A key that consists of one name.
    public static Bytes named(char kind, String name) {
        return key(name(begin(kind), name));
    }

    /// All keys that begin with this name.
    public static KeyRange allOf(char kind, String name) {
        return KeyRange.prefix(named(kind, name));
    }

    /// A key that consists of two names.
    public static Bytes named(char kind, String name, String second) {
        return key(name(name(begin(kind), name), second));
    }

    public static KeyRange allOf(char kind, String topic, String group) {
        return KeyRange.prefix(named(kind, topic, group));
    }

    /// The part of a range that is after another one.
    public static KeyRange after(KeyRange part, KeyRange all) {
        return new KeyRange(Objects.requireNonNull(part.to()), all.to());
    }

    public static Bytes queue(String topic, int queue) {
        return key(queue(name(begin(QUEUE), topic), queue));
    }

    public static Bytes messages(String topic, int queue, long lastOffset, long millis, int sizeBytes) {
        return key(queue(name(begin(MESSAGES), topic), queue)
                .writeLong(lastOffset)
                .writeLong(millis)
                .writeLong(sizeBytes));
    }

    /// The messages of a queue from this offset on. The first key can have earlier ones, too.
    public static KeyRange messagesFrom(String topic, int queue, long offset) {
        var queueKey = key(queue(name(begin(MESSAGES), topic), queue));
        return new KeyRange(
                key(queue(name(begin(MESSAGES), topic), queue).writeLong(offset)),
                KeyRange.prefix(queueKey).to());
    }

    /// Reads the numbers at the end of a key of [#MESSAGES].
    public static MessagesKey messages(Bytes key) {
        var in = new ByteReader(key.array(), key.length() - 3 * Long.BYTES, key.length());
        return new MessagesKey(in.readLong(), in.readLong(), (int) in.readLong());
    }

    /// @param lastOffset of the messages under this key
    public record MessagesKey(long lastOffset, long millis, int sizeBytes) {}

    /// The second name of keys that a group leaves behind when it forgets what it has; see
    /// [Subscription#generation]. No group has such a name.
    public static String generation(String group, long generation) {
        return group + "~" + Long.toString(generation, 36);
    }

    public static Bytes retry(String topic, String generation, long dueMillis, Position position) {
        return key(position(name(name(begin(RETRY), topic), generation).writeLong(dueMillis), position));
    }

    /// Reads the time of a key of [#RETRY].
    public static long retryMillis(Bytes key) {
        int from = key.length() - 2 * Long.BYTES - 2;
        return new ByteReader(key.array(), from, key.length()).readLong();
    }

    private static ByteWriter position(ByteWriter out, Position position) {
        return queue(out, position.queue()).writeLong(position.offset());
    }

    public static KeyRange retriesUntil(String topic, String generation, long millis) {
        return new KeyRange(
                named(RETRY, topic, generation),
                key(name(name(begin(RETRY), topic), generation).writeLong(millis + 1)));
    }

    /// Reads the position that a key of [#RETRY] or [#BLOCKED] ends with.
    public static Position position(Bytes key) {
        int from = key.length() - Long.BYTES - 2;
        var in = new ByteReader(key.array(), from, key.length());
        int queue = in.readByte() << Byte.SIZE | in.readByte();
        return new Position(queue, in.readLong());
    }

    /// @param kind [#DELIVERY] or [#WAITER]
    public static Bytes numbered(char kind, String topic, String group, long id) {
        return key(name(name(begin(kind), topic), group).writeLong(id));
    }

    /// Reads the number that a key ends with.
    public static long number(Bytes key) {
        return new ByteReader(key.array(), key.length() - Long.BYTES, key.length()).readLong();
    }

    public static Bytes order(String topic, String generation, String orderKey) {
        return key(name(name(name(begin(ORDER), topic), generation), orderKey));
    }

    public static Bytes blocked(String topic, String generation, String orderKey, Position position) {
        return key(position(name(name(name(begin(BLOCKED), topic), generation), orderKey), position));
    }

    public static KeyRange blocked(String topic, String generation, String orderKey) {
        return KeyRange.prefix(key(name(name(name(begin(BLOCKED), topic), generation), orderKey)));
    }

    public static Bytes scheduled(long dueMillis, long id) {
        return key(begin(SCHEDULED).writeLong(dueMillis).writeLong(id));
    }

    public static Bytes scheduledBy(String producer, long sequence) {
        return key(name(begin(SCHEDULED_BY), producer).writeLong(sequence));
    }

    public static Bytes check(long dueMillis, String id) {
        return key(name(begin(CHECK).writeLong(dueMillis), id));
    }

    public static Bytes timer(long dueMillis, DueTask task) {
        var out = begin(TIMER).writeLong(dueMillis).writeByte(task.kind().ordinal());
        return key(name(name(out, task.name()), task.second()).writeLong(task.number()));
    }

    public static DueTask task(Bytes timer) {
        var in = new ByteReader(timer.array());
        in.skip(1 + Long.BYTES);
        var kind = DueTask.Kind.values()[in.readByte()];
        int from = in.position();
        String name = text(timer, from);
        int second = end(timer, from) + 1;
        return new DueTask(kind, name, text(timer, second), number(timer));
    }

    /// The keys of a kind that begins with a time, up to this one.
    public static KeyRange until(char kind, long millis) {
        return new KeyRange(key(begin(kind)), key(begin(kind).writeLong(Math.max(0, millis) + 1)));
    }

    public static long millis(Bytes key) {
        return new ByteReader(key.array(), 1, 1 + Long.BYTES).readLong();
    }

    public static char kind(Bytes key) {
        return (char) key.array()[0];
    }

    /// The first name of a key that begins with one.
    public static String first(Bytes key) {
        return text(key, 1);
    }

    public static String second(Bytes key) {
        return text(key, end(key, 1) + 1);
    }

    /// The name of a key of [#CHECK].
    public static String idOfCheck(Bytes key) {
        return text(key, 1 + Long.BYTES);
    }

    private static String text(Bytes key, int from) {
        return new String(key.array(), from, end(key, from) - from, StandardCharsets.UTF_8);
    }

    private static int end(Bytes key, int from) {
        int end = from;
        while (end < key.length() && key.array()[end] != 0) {
            end++;
        }
        return end;
    }
}
