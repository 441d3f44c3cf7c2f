package io.althing.cli.migrate.rocketmq;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.cli.migrate.rocketmq.SourceBroker.Settings;
import io.althing.format.json.JsonTrees;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Reads the `store` folder of a stopped RocketMQ broker. It indexes the commit log, which contains
/// all messages, and does not use the broker's own queue index files.
final class BrokerFiles implements SourceBroker {
    private static final int END_OF_FILE = 0xCBD43194;
    private static final int MESSAGE_BYTES_MAX = 64 << 20;
    private static final int HEAD_BYTES = 2 * Integer.BYTES;

    private record QueueName(String topic, int queue) {}

    /// Where the messages of a queue are in the commit log.
    private static final class QueueIndex {
        final long first;
        long[] positions = new long[1];
        int count;

        QueueIndex(long first) {
            this.first = first;
        }

        void add(long position) {
            positions = count < positions.length ? positions : Arrays.copyOf(positions, 2 * count);
            positions[count++] = position;
        }
    }

    private final Path store;

    /// The files of the commit log, by the position at which each begins.
    private final TreeMap<Long, FileChannel> files = new TreeMap<>();

    private final Map<QueueName, QueueIndex> queues = new HashMap<>();

    private BrokerFiles(Path store) {
        this.store = store;
    }

    /// Opens and validates the store in a folder, or the stores in its direct subfolders, and
    /// passes each to the consumer.
    static void openAll(Path folder, Consumer<SourceBroker> each) throws IOException {
        List<Path> stores = List.of();
        if (Files.isDirectory(folder)) {
            try (Stream<Path> found = Files.walk(folder, 1)) {
                stores = found.filter(path -> Files.isDirectory(path.resolve("commitlog")))
                        .sorted()
                        .toList();
            }
        }
        if (stores.isEmpty()) {
            throw new IOException(folder + " is no store of a RocketMQ broker: it has no folder commitlog."
                    + " Read a broker with DLedger while it runs, with --from");
        }
        for (Path store : stores) {
            var broker = new BrokerFiles(store);
            each.accept(broker);
            broker.open();
        }
    }

    private void open() throws IOException {
        try (var paths = Files.newDirectoryStream(store.resolve("commitlog"))) {
            for (Path path : paths) {
                if (!path.getFileName().toString().matches("00\\d{18}")) {
                    throw new IOException(path + " is no file of RocketMQ's commit log");
                }
                files.put(Long.parseLong(path.getFileName().toString()), FileChannel.open(path));
            }
        }
        long position = files.isEmpty() ? 0 : files.firstKey();
        for (var file : files.entrySet()) {
            try {
                // A file that is still empty is not a gap, because the broker creates the next file in advance.
                if (position != file.getKey() && read(file.getKey(), HEAD_BYTES).getLong() != 0) {
                    throw new IOException("the messages before this file are missing");
                }
                position = index(file.getKey(), file.getKey() + file.getValue().size());
            } catch (IOException e) {
                throw new IOException(
                        store.resolve("commitlog/%020d".formatted(file.getKey())) + " is damaged: " + e.getMessage()
                                + ". After a crash, start and stop the broker once",
                        e);
            }
        }
    }

    /// Indexes the messages of one file, and returns the position at which the next message is
    /// expected.
    private long index(long start, long end) throws IOException {
        long position = start;
        while (true) {
            ByteBuffer head = read(position, HEAD_BYTES);
            if (head.getLong(0) == 0 || head.getInt(Integer.BYTES) == END_OF_FILE) {
                return head.getLong(0) == 0 ? position : end;
            }
            BrokerMessage message = BrokerMessage.read(read(position, head.getInt(0)));
            var name = new QueueName(message.topic(), message.queue());
            QueueIndex queue = queues.get(name);
            // The offsets start at 0 again if a topic was deleted and created again.
            if (queue == null || message.offset() == 0) {
                queue = new QueueIndex(message.offset());
                queues.put(name, queue);
            }
            if (message.offset() != queue.first + queue.count) {
                throw new IOException("the offsets of " + message.topic() + " have a gap at " + message.offset());
            }
            queue.add(position);
            position += head.getInt(0);
        }
    }

    private ByteBuffer read(long position, int bytes) throws IOException {
        if (bytes < HEAD_BYTES || bytes > MESSAGE_BYTES_MAX) {
            throw new IOException("a message has the size " + bytes);
        }
        var file = Objects.requireNonNull(files.floorEntry(position));
        ByteBuffer buffer = ByteBuffer.allocate(bytes);
        while (buffer.hasRemaining()) {
            if (file.getValue().read(buffer, position - file.getKey() + buffer.position()) < 0) {
                throw new IOException("it is cut off");
            }
        }
        return buffer.flip();
    }

    @Override
    public String name() {
        return String.valueOf(store.toAbsolutePath().normalize().getFileName());
    }

    /// Reads a table of settings from its file. A missing file counts as an empty table, except for
    /// topics, because a broker creates a file only when it has something to write.
    @Override
    public ObjectNode settings(Settings kind) throws IOException {
        Path file = store.resolve("config").resolve(kind.file);
        if (Files.exists(file)) {
            return SourceBroker.table(
                    SourceBroker.parse(Files.readAllBytes(file), file.toString()), kind.table, file.toString());
        }
        if (kind == Settings.TOPICS) {
            throw new IOException(
                    "there is no " + file + ": read a broker that keeps its settings in RocksDB with --from");
        }
        return JsonTrees.object();
    }

    @Override
    public Ends ends(String topic, int queue) {
        QueueIndex index = queues.get(new QueueName(topic, queue));
        return index == null ? new Ends(0, 0) : new Ends(index.first, index.first + index.count);
    }

    @Override
    public List<BrokerMessage> messages(String topic, int queue, long offset) throws IOException {
        QueueIndex index = Objects.requireNonNull(queues.get(new QueueName(topic, queue)));
        long position = index.positions[(int) (offset - index.first)];
        return List.of(
                BrokerMessage.read(read(position, read(position, HEAD_BYTES).getInt())));
    }

    @Override
    public long timersDoneMillis() throws IOException {
        Path checkpoint = store.resolve("config/timercheck");
        if (!Files.exists(checkpoint)) {
            return 0;
        }
        try (var in = new DataInputStream(Files.newInputStream(checkpoint))) {
            return in.readLong();
        }
    }

    @Override
    public void close() throws IOException {
        for (FileChannel file : files.values()) {
            file.close();
        }
    }
}
