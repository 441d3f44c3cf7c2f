package io.althing.store.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A directory that holds one RocksDB engine and, temporarily, a received copy that will replace
/// it. It has these subdirectories:
///
/// - `engine`: the current engine.
/// - `staging`: a copy that is being received.
/// - `aside`: a copy of a primary's store that a standby is extracting.
/// - `ready`: a complete copy that will replace the engine.
/// - `retired`: the old engine, until it is deleted.
/// - `replaced-MILLIS/engine`: an old engine that is kept, because it may hold the only copy of data.
/// - `checkpoint-N`: copies that are being sent.
///
/// The replacement takes effect when `staging` is renamed to `ready`. Then `engine` is renamed to
/// `retired`, `ready` is renamed to `engine`, and `retired` is deleted. If a crash interrupts these
/// steps, the next open completes them.
public final class RocksDbDirectory implements EngineDirectory {
    private static final Pattern FILE_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,127}");

    private static final String REPLACED = "replaced-";

    private final Path directory;
    private final Path engine;
    private final Path staging;
    private final Path ready;
    private final Path retired;
    private final EngineSpace space;

    // What was opened last, for [#abandon]. The previous engine or copy was closed before that.
    private volatile @Nullable RocksDbEngine lastEngine;
    private volatile @Nullable DirectoryStaging lastStaging;

    /// Creates a directory whose engine may use all of the disk.
    public RocksDbDirectory(Path directory) {
        this(directory, EngineSpace.UNLIMITED);
    }

    public RocksDbDirectory(Path directory, EngineSpace space) {
        this.space = space;
        this.directory = directory;
        this.engine = directory.resolve("engine");
        this.staging = directory.resolve("staging");
        this.ready = directory.resolve("ready");
        this.retired = directory.resolve("retired");
    }

    @Override
    public Engine open() {
        return openEngine();
    }

    RocksDbEngine openEngine() {
        try {
            if (!Files.exists(directory)) {
                Files.createDirectories(directory);
                DurableFiles.sync(directory.resolve(".."));
            }
            finishPromotion();
            DurableFiles.delete(staging);
            DurableFiles.delete(directory.resolve("aside"));
            DurableFiles.deleteMatching(directory, "checkpoint-*");
            Files.createDirectories(engine);
            DurableFiles.sync(directory);
            RocksDbEngine opened = RocksDbEngine.open(engine, directory, space);
            lastEngine = opened;
            return opened;
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot prepare " + directory + " for the store: " + FileErrors.explain(e), e);
        }
    }

    @Override
    public Engine inspect() {
        return RocksDbEngine.inspect(current());
    }

    @Override
    public boolean isEmpty() {
        return !RocksDbFiles.hasTables(current());
    }

    /// Copies the engine into an empty directory, mostly as hard links, so that a recovery can
    /// work on the copy. The engine must be closed, and may be damaged.
    public void copyTo(RocksDbDirectory target) throws IOException {
        RocksDbFiles.copy(current(), target.engine);
    }

    private Path current() {
        return Files.exists(ready) ? ready : engine;
    }

    @Override
    public Engine reopen() {
        RocksDbEngine opened = RocksDbEngine.open(engine, directory, space);
        lastEngine = opened;
        return opened;
    }

    @Override
    public Staging stage() {
        DirectoryStaging created = stageIn(staging);
        lastStaging = created;
        return created;
    }

    @Override
    public Staging stageAside() {
        return stageIn(directory.resolve("aside"));
    }

    private DirectoryStaging stageIn(Path place) {
        try {
            DurableFiles.delete(place);
            Files.createDirectories(place);
            return new DirectoryStaging(place);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create " + place + ": " + FileErrors.explain(e), e);
        }
    }

    /// Closes the engine without a flush, and deletes the copies that were being sent or received,
    /// because they may be what has filled the disk. No other thread may use a copy any more.
    public void abandon() {
        RocksDbEngine opened = lastEngine;
        if (opened == null) {
            return;
        }
        opened.crash();
        try {
            if (lastStaging instanceof DirectoryStaging received) {
                received.close();
            }
            DurableFiles.deleteMatching(directory, "checkpoint-*");
        } catch (IOException | UncheckedIOException _) {
            // The next open deletes the copies.
        }
    }

    @Override
    public void keepWhenReplaced(long timeMillis) {
        try {
            Files.createDirectories(directory.resolve(REPLACED + timeMillis));
            DurableFiles.sync(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot keep the old store in " + directory + ": " + FileErrors.explain(e), e);
        }
    }

    @Override
    public void deleteReplacedBefore(long timeMillis) {
        try {
            for (Path each : replaced()) {
                if (Long.parseLong(each.getFileName().toString().substring(REPLACED.length())) < timeMillis) {
                    DurableFiles.delete(each);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot delete an old store in " + directory + ": " + FileErrors.explain(e), e);
        }
    }

    private List<Path> replaced() throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(each -> each.getFileName().toString().matches(REPLACED + "[0-9]{1,18}"))
                    .sorted()
                    .toList();
        }
    }

    private void finishPromotion() throws IOException {
        if (Files.exists(ready)) {
            if (Files.exists(engine)) {
                DurableFiles.delete(retired);
                Path target = retired;
                for (Path each : replaced()) {
                    target = Files.exists(each.resolve("engine")) ? target : each.resolve("engine");
                }
                DurableFiles.move(engine, target);
            }
            DurableFiles.move(ready, engine);
        }
        DurableFiles.delete(retired);
    }

    private final class DirectoryStaging implements Staging {
        private final Path staging;
        private @Nullable FileChannel channel;
        private String open = "";

        DirectoryStaging(Path staging) {
            this.staging = staging;
        }

        @Override
        public void write(String file, long offset, byte[] bytes) {
            if (!FILE_NAME.matcher(file).matches()) {
                throw new IllegalArgumentException("not a file name of the engine: " + file);
            }
            try {
                var out = channelFor(file);
                if (out.size() != offset) {
                    throw new IllegalArgumentException(
                            "expected byte " + out.size() + " of " + file + ", not " + offset);
                }
                var buffer = ByteBuffer.wrap(bytes);
                while (buffer.hasRemaining()) {
                    out.write(buffer, offset + buffer.position());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "cannot write " + staging.resolve(file) + ": " + FileErrors.explain(e), e);
            }
        }

        @Override
        public Engine open() {
            closeChannel();
            return RocksDbEngine.open(staging, directory, space);
        }

        @Override
        public void promote() {
            closeChannel();
            try {
                DurableFiles.syncAll(staging);
                DurableFiles.move(staging, ready);
                finishPromotion();
            } catch (IOException e) {
                // After a failed rename it is unknown which directory is current on disk. Stop, and let the restart
                // find out.
                throw new EngineFailure("cannot replace the store by the snapshot in " + staging, e);
            }
        }

        @Override
        public void close() {
            closeChannel();
            try {
                DurableFiles.delete(staging);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot delete " + staging + ": " + FileErrors.explain(e), e);
            }
        }

        private FileChannel channelFor(String file) throws IOException {
            if (channel == null || !open.equals(file)) {
                closeChannel();
                channel = FileChannel.open(staging.resolve(file), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                open = file;
            }
            return channel;
        }

        private void closeChannel() {
            try {
                if (channel != null) {
                    channel.close();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "cannot close " + staging.resolve(open) + ": " + FileErrors.explain(e), e);
            }
            channel = null;
        }
    }
}
