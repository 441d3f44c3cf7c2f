package io.althing.feature.messaging.state.entry;

import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.Flags;
import io.althing.store.data.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/// Records as bytes, in values of the keyspace and in requests. Each value begins with the number
/// of its format: changed fields get a new number, and the old one stays readable.
public final class RecordCodec {
    private static final int FORMAT = 1;

    private static final TopicType[] TYPES = TopicType.values();

    /// Beside the type of a topic.
    private static final int HAS_QUOTA = 0x40;
    private static final PreparedEntry.State[] STATES = PreparedEntry.State.values();

    private RecordCodec() {}

    private static ByteWriter begin(int expectedBytes) {
        return new ByteWriter(expectedBytes).writeByte(FORMAT);
    }

    private static Bytes end(ByteWriter out) {
        return Bytes.wrap(out.toByteArray());
    }

    private static ByteReader open(KeyValue pair) {
        var in = new ByteReader(pair.value().array());
        int format = in.readByte();
        if (format != FORMAT) {
            throw new IllegalArgumentException("unknown format of a record of messaging: " + format);
        }
        return in;
    }

    /// @param isDeleted whether its messages still have to be deleted
    public record TopicEntry(Topic topic, boolean isDeleted) {}

    public static Bytes encode(TopicEntry entry) {
        return end(write(begin(64), entry.topic()).writeByte(Flags.of(entry.isDeleted())));
    }

    public static TopicEntry topic(KeyValue pair) {
        var in = open(pair);
        return new TopicEntry(readTopic(in), readFlag(in));
    }

    public static ByteWriter write(ByteWriter out, Topic topic) {
        out.writeText(topic.name())
                .writeByte(topic.type().ordinal() | (topic.hasQuota() ? HAS_QUOTA : 0))
                .writeVarint(topic.queues())
                .writeVarint(topic.retentionMillis())
                .writeVarint(topic.retentionBytes());
        return topic.hasQuota() ? out.writeVarint(topic.quotaMessages()).writeVarint(topic.quotaBytes()) : out;
    }

    public static Topic readTopic(ByteReader in) {
        String name = in.readText();
        int type = in.readByte();
        boolean hasQuota = (type & HAS_QUOTA) != 0;
        if ((type & ~HAS_QUOTA) >= TYPES.length) {
            throw new IllegalArgumentException("unknown type of a topic: " + type);
        }
        return new Topic(
                name,
                TYPES[type & ~HAS_QUOTA],
                (int) in.readVarint(),
                in.readVarint(),
                in.readVarint(),
                hasQuota ? in.readVarint() : 0,
                hasQuota ? in.readVarint() : 0);
    }

    public static Bytes encode(ConsumerGroup group) {
        return end(write(begin(64), group));
    }

    public static ConsumerGroup group(KeyValue pair) {
        return readGroup(open(pair));
    }

    public static ByteWriter write(ByteWriter out, ConsumerGroup group) {
        return out.writeText(group.name())
                .writeByte(Flags.of(group.isOrdered()))
                .writeVarint(group.maxAttempts())
                .writeVarint(group.firstDelayMillis())
                .writeVarint(group.maxDelayMillis());
    }

    public static ConsumerGroup readGroup(ByteReader in) {
        return new ConsumerGroup(in.readText(), readFlag(in), (int) in.readVarint(), in.readVarint(), in.readVarint());
    }

    public static Bytes encode(QueueEnd end) {
        return end(begin(32)
                .writeVarint(end.nextOffset())
                .writeVarint(end.sizeBytes())
                .writeVarint(end.lastMillis())
                .writeVarint(end.timerMillis())
                .writeVarint(end.firstOffset()));
    }

    public static QueueEnd queueEnd(KeyValue pair) {
        var in = open(pair);
        return new QueueEnd(
                in.readVarint(),
                in.readVarint(),
                in.readVarint(),
                in.readVarint(),
                in.remaining() == 0 ? 0 : in.readVarint());
    }

    public static Bytes encode(Subscription subscription) {
        var out = begin(64)
                .writeText(subscription.filter)
                .writeVarint(subscription.generation)
                .writeVarint(subscription.next.length);
        for (long each : subscription.next) {
            out.writeVarint(each);
        }
        return end(out.writeVarint(subscription.usedMillis));
    }

    public static Subscription subscription(KeyValue pair) {
        var in = open(pair);
        String filter = in.readText();
        long generation = in.readVarint();
        long[] next = new long[in.readCount()];
        for (int i = 0; i < next.length; i++) {
            next[i] = in.readVarint();
        }
        return new Subscription(filter, generation, next, in.remaining() == 0 ? 0 : in.readVarint());
    }

    public static Bytes encode(Waiter waiter) {
        return end(begin(32)
                .writeVarint(waiter.messagesMax())
                .writeVarint(waiter.bytesMax())
                .writeVarint(waiter.expiresAfterMillis())
                .writeByte(Flags.of(waiter.endsWithLease())));
    }

    public static Waiter waiter(KeyValue pair) {
        var in = open(pair);
        return new Waiter(
                MessagingKeys.number(pair.key()),
                (int) in.readVarint(),
                (int) in.readVarint(),
                in.readVarint(),
                pair.lease(),
                readFlag(in));
    }

    public static Bytes encode(StoredDelivery delivery) {
        var out = begin(32 + 16 * delivery.entries().size()).writeVarint(delivery.expiresMillis());
        writeAll(
                out,
                delivery.entries(),
                entry -> writePosition(out, entry.position())
                        .writeVarint(entry.attempt())
                        .writeText(entry.orderKey()));
        return end(out);
    }

    public static StoredDelivery delivery(KeyValue pair) {
        var in = open(pair);
        return new StoredDelivery(
                MessagingKeys.number(pair.key()),
                in.readVarint(),
                pair.lease(),
                readAll(
                        in,
                        each -> new StoredDelivery.Entry(
                                readPosition(each), (int) each.readVarint(), each.readText())));
    }

    public static ByteWriter writePosition(ByteWriter out, Position position) {
        return out.writeVarint(position.queue()).writeVarint(position.offset());
    }

    public static Position readPosition(ByteReader in) {
        return new Position((int) in.readVarint(), in.readVarint());
    }

    /// The value of a key of [MessagingKeys#RETRY].
    public static Bytes encode(int attempts, String orderKey) {
        return end(begin(16).writeVarint(attempts).writeText(orderKey));
    }

    /// Returns the entry of the next attempt.
    public static StoredDelivery.Entry retry(KeyValue pair) {
        var in = open(pair);
        return new StoredDelivery.Entry(MessagingKeys.position(pair.key()), (int) in.readVarint() + 1, in.readText());
    }

    /// The value of a key of [MessagingKeys#SCHEDULED].
    public static Bytes encode(String topic, Message message) {
        return end(write(begin(message.sizeBytes() + 256).writeText(topic), message));
    }

    public record Scheduled(String topic, Message message) {}

    public static Scheduled scheduled(KeyValue pair) {
        var in = open(pair);
        return new Scheduled(in.readText(), readMessage(in));
    }

    public static Bytes encode(PreparedEntry entry) {
        var message = entry.message();
        var out = begin(message == null ? 32 : message.sizeBytes() + 256)
                .writeByte(entry.state().ordinal())
                .writeText(entry.topic())
                .writeVarint(entry.checks())
                .writeVarint(entry.checkAfterMillis())
                .writeVarint(entry.checkMillis());
        return end((message == null ? out : write(out, message)).writeText(entry.sender()));
    }

    public static PreparedEntry prepared(KeyValue pair) {
        var in = open(pair);
        var state = Flags.readEnum(STATES, in);
        String topic = in.readText();
        int checks = (int) in.readVarint();
        long checkAfterMillis = in.readVarint();
        long checkMillis = in.readVarint();
        var message = state == PreparedEntry.State.OPEN ? readMessage(in) : null;
        String sender = in.remaining() == 0 ? "" : in.readText();
        return new PreparedEntry(state, topic, message, checks, checkAfterMillis, checkMillis, sender);
    }

    public static Bytes encode(ProducerWindow window) {
        var out = begin(32).writeVarint(window.seenMillis()).writeVarint(window.floor() + 1);
        writeAll(out, List.copyOf(window.above()), each -> out.writeVarint(each - window.floor()));
        return end(out);
    }

    public static ProducerWindow producer(KeyValue pair) {
        var in = open(pair);
        long seenMillis = in.readVarint();
        long floor = in.readVarint() - 1;
        return new ProducerWindow(seenMillis, floor, new TreeSet<>(readAll(in, each -> each.readVarint() + floor)));
    }

    /// The value of a key of [MessagingKeys#MESSAGES]: each message after its size.
    public static Bytes encode(List<Message> messages) {
        var out = begin(messages.stream().mapToInt(Message::sizeBytes).sum() + 64 * messages.size());
        var one = new ByteWriter(256);
        writeAll(out, messages, each -> {
            write(one.clear(), each);
            out.writeBytes(Bytes.wrap(one.toByteArray()));
        });
        return end(out);
    }

    /// Reads messages one by one from this offset on, without those before.
    ///
    /// @param each returns whether to continue
    /// @return whether it wanted all of them
    public static boolean messages(int queue, KeyValue pair, long from, Predicate<StoredMessage> each) {
        var in = open(pair);
        int count = in.readCount();
        var key = MessagingKeys.messages(pair.key());
        long offset = key.lastOffset() - count + 1;
        for (int i = 0; i < count; i++, offset++) {
            int length = in.readCount();
            if (offset < from) {
                in.skip(length);
            } else if (!each.test(new StoredMessage(new Position(queue, offset), key.millis(), readMessage(in)))) {
                return false;
            }
        }
        return true;
    }

    public static ByteWriter write(ByteWriter out, Message message) {
        out.writeText(message.id()).writeText(message.orderKey()).writeText(message.tag());
        writeAll(out, message.keys(), out::writeText);
        writeAll(
                out,
                List.copyOf(message.properties().entrySet()),
                each -> out.writeText(each.getKey()).writeText(each.getValue()));
        return out.writeBytes(message.body()).writeVarint(message.bornMillis());
    }

    public static Message readMessage(ByteReader in) {
        String id = in.readText();
        String orderKey = in.readText();
        String tag = in.readText();
        var keys = readAll(in, ByteReader::readText);
        var properties = new TreeMap<String, String>();
        int count = in.readCount();
        for (int i = 0; i < count; i++) {
            properties.put(in.readText(), in.readText());
        }
        return new Message(id, orderKey, tag, keys, properties, in.readBytes(), in.readVarint());
    }

    public static <T> void writeAll(ByteWriter out, List<T> all, Consumer<T> write) {
        out.writeVarint(all.size());
        all.forEach(write);
    }

    public static <T> List<T> readAll(ByteReader in, Function<ByteReader, T> read) {
        int count = in.readCount();
        var all = new ArrayList<T>(count);
        for (int i = 0; i < count; i++) {
            all.add(read.apply(in));
        }
        return all;
    }

    public static boolean readFlag(ByteReader in) {
        return Flags.has(Flags.read(in, 1), 0);
    }
}
