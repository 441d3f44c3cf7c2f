package io.althing.tasks.node;

import static java.util.Objects.requireNonNull;

import io.althing.tasks.wire.Endpoint;
import io.althing.tasks.wire.Threads;
import io.althing.tasks.wire.WireMessage;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;

/// Stores the large objects of a node, each in its own file. A file is in shared memory if there is
/// space, and otherwise on disk. Processes of this node open the files directly, and other
/// processes transfer them in chunks.
///
/// A file exists until its owner deletes it or dies. The lock of the node's endpoint guards the
/// list of files.
public final class ObjectFiles {
    /// The maximum number of bytes of an object in one message.
    public static final int CHUNK_BYTES = 1 << 20;

    private static final long COLLECT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Stored(String owner, long sizeBytes, boolean spilled) {}

    final Path memory;
    final Path disk;
    private final Endpoint endpoint;
    private final ExecutorService io = Threads.pool("files", 2);
    private final long capacityBytes;
    private final Map<String, Stored> files = new HashMap<>();
    private long usedBytes;
    private long uncollectedBytes;
    private long lastFile;
    private long collectedNanos = System.nanoTime() - COLLECT_NANOS;

    /// Creates the directories for the objects. A `capacityBytes` of 0 means 30% of the free shared
    /// memory.
    ObjectFiles(Endpoint endpoint, long capacityBytes, Path spillDirectory) throws IOException {
        this.endpoint = endpoint;
        Path shared = Path.of("/dev/shm");
        disk = Files.createTempDirectory(Files.createDirectories(spillDirectory), "althing-spill-")
                .toAbsolutePath();
        memory = Files.createTempDirectory(Files.isWritable(shared) ? shared : spillDirectory, "althing-objects-")
                .toAbsolutePath();
        this.capacityBytes = capacityBytes > 0 ? capacityBytes : memory.toFile().getUsableSpace() / 10 * 3;
        endpoint.on(WireMessage.Reserve.class, (from, request) -> from.reply().accept(reserve(request)));
        endpoint.on(WireMessage.Delete.class, (from, request) -> delete(request.file()));
        endpoint.on(
                WireMessage.Write.class,
                (from, write) -> transfer(from, write.file(), path -> {
                    write(path, write.offset(), write.bytes());
                    return new WireMessage.Done();
                }));
        endpoint.on(
                WireMessage.Read.class,
                (from, read) -> transfer(
                        from,
                        read.file(),
                        path -> new WireMessage.Chunk(
                                read(path, read.offset(), Math.min(read.length(), CHUNK_BYTES)))));
        endpoint.onLoss((peer, loss) -> List.copyOf(files.keySet()).forEach(file -> {
            if (requireNonNull(files.get(file)).owner().equals(peer)) {
                delete(file);
            }
        }));
    }

    /// Writes a part of a file.
    public static void write(Path file, long offset, byte[] bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            for (int done = 0; done < bytes.length; ) {
                done += channel.write(
                        ByteBuffer.wrap(bytes, done, Math.min(CHUNK_BYTES, bytes.length - done)), offset + done);
            }
        }
    }

    /// Reads a part of a file.
    public static byte[] read(Path file, long offset, int length) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            byte[] bytes = new byte[length];
            for (int done = 0; done < length; ) {
                int count =
                        channel.read(ByteBuffer.wrap(bytes, done, Math.min(CHUNK_BYTES, length - done)), offset + done);
                if (count < 0) {
                    throw new IOException(file + " is too short");
                }
                done += count;
            }
            return bytes;
        }
    }

    /// Deletes a directory of objects. Several processes may do so at once.
    public static void deleteDirectory(String directory) {
        File[] files = new File(directory).listFiles();
        for (File file : files == null ? new File[0] : files) {
            file.delete();
        }
        new File(directory).delete();
    }

    void close() {
        io.shutdownNow();
        deleteDirectory(memory.toString());
        deleteDirectory(disk.toString());
    }

    private WireMessage reserve(WireMessage.Reserve request) {
        long size = request.sizeBytes();
        boolean spilled = usedBytes + size > capacityBytes;
        collect(size);
        if (spilled && size > disk.toFile().getUsableSpace()) {
            return new WireMessage.Refused(
                    "its " + size + " bytes fit neither into the node's shared memory nor into " + disk, false);
        }
        Path file = (spilled ? disk : memory).resolve(Long.toString(++lastFile));
        try {
            Files.createFile(file);
        } catch (IOException e) {
            return new WireMessage.Refused(e.toString(), false);
        }
        usedBytes += spilled ? 0 : size;
        files.put(file.toString(), new Stored(request.owner(), size, spilled));
        endpoint.watch(request.owner());
        return new WireMessage.Reserved(file.toString());
    }

    /// Asks all owners to run their garbage collector after a quarter of the capacity was
    /// allocated, at most once a second. A reference takes little heap, so an owner might otherwise
    /// never collect it and free the large object.
    private void collect(long addedBytes) {
        uncollectedBytes += addedBytes;
        if (uncollectedBytes > capacityBytes / 4 && System.nanoTime() - collectedNanos > COLLECT_NANOS) {
            uncollectedBytes = 0;
            collectedNanos = System.nanoTime();
            files.values().stream()
                    .map(Stored::owner)
                    .distinct()
                    .forEach(owner -> endpoint.send(owner, new WireMessage.Collect()));
        }
    }

    private void delete(String file) {
        Stored stored = files.remove(file);
        if (stored != null) {
            usedBytes -= stored.spilled() ? 0 : stored.sizeBytes();
            io.execute(() -> new File(file).delete());
        }
    }

    private interface Transfer {
        WireMessage run(Path file) throws IOException;
    }

    private void transfer(Endpoint.Sender from, String file, Transfer transfer) {
        if (!files.containsKey(file)) {
            from.reply().accept(new WireMessage.Refused("the node does not have the object", false));
            return;
        }
        io.execute(() -> {
            try {
                from.reply().accept(transfer.run(Path.of(file)));
            } catch (IOException | RuntimeException e) {
                from.reply().accept(new WireMessage.Refused(e.toString(), false));
            }
        });
    }
}
