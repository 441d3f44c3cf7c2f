package io.althing.feature.stacks.service;

import static io.althing.feature.stacks.state.StackTables.CHUNKS;
import static io.althing.feature.stacks.state.StackTables.DATA_KEYS;
import static io.althing.feature.stacks.state.StackTables.VERSIONS;

import io.althing.feature.stacks.file.StateComparison;
import io.althing.feature.stacks.file.StateHeader;
import io.althing.feature.stacks.state.StackChange;
import io.althing.feature.stacks.state.StackModule;
import io.althing.feature.stacks.state.StackNames;
import io.althing.feature.stacks.state.StackOperation;
import io.althing.feature.stacks.state.StackResult;
import io.althing.feature.stacks.state.StackTables;
import io.althing.feature.stacks.state.StackTables.ChunkKey;
import io.althing.feature.stacks.state.StackTables.Content;
import io.althing.feature.stacks.state.StackTables.Entry;
import io.althing.feature.stacks.state.StackTables.Sealed;
import io.althing.feature.stacks.state.StackTables.Version;
import io.althing.feature.stacks.state.StackTables.WrappedKey;
import io.althing.platform.ProtocolContext;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.ReadQueue;
import io.althing.platform.read.StateAccess;
import io.althing.platform.secret.ConfiguredKeys;
import io.althing.platform.state.Refusal;
import io.althing.store.auth.Caller;
import io.althing.store.data.Limit;
import io.althing.store.module.KeyspaceView;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Enumeration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads and writes stacks on behalf of callers, and checks their permissions. Thread-safe. The
/// public methods do not block, and their futures fail in the same ways as those of [StateAccess].
///
/// Parsing, compression and encryption run on two dedicated work queues. One queue is for large
/// states and comparisons, so that they do not delay the journals and small states of other stacks.
public final class StackStore {
    public static final int CHUNK_BYTES = 512 << 10;

    @Limit(of = "state of a stack", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    public static final int STATE_BYTES_MAX = StackChange.CHUNKS_MAX * CHUNK_BYTES;

    private static final int SHORT_THREADS = 8;

    @Limit(
            of = "requests for stacks that wait at one member",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "try later")
    private static final int SHORT_WAITING_MAX = 1_000;

    private static final int LONG_THREADS = 2;

    @Limit(
            of = "requests for large states that wait at one member",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "try later")
    private static final int LONG_WAITING_MAX = 16;

    private final StateAccess<StackOperation> state;
    private final StackCipher cipher;
    private final ReadQueue shortWork;
    private final ReadQueue longWork;

    private StackStore(ProtocolContext context) {
        this.state = context.access(StackModule.MACHINE);
        // Look up the master keys on each use, because the feature that provides them may start later.
        this.cipher = new StackCipher(() -> context.shared(ConfiguredKeys.class, _ -> new ConfiguredKeys(null))
                .keys());
        this.shortWork = context.newRequestQueue("stack-requests", SHORT_THREADS, SHORT_WAITING_MAX);
        this.longWork = context.newRequestQueue("stack-states", LONG_THREADS, LONG_WAITING_MAX);
    }

    public static StackStore of(ProtocolContext context) {
        return context.shared(StackStore.class, StackStore::new);
    }

    public StackCipher cipher() {
        return cipher;
    }

    public CompletableFuture<StackResult> change(Caller caller, String name, StackChange change) {
        String user = caller.isAnonymous() ? "" : Objects.requireNonNull(caller.user());
        return state.write(caller, new StackOperation.Request(name, user, change), StackResult.class, (result, _) -> {
            if (result instanceof StackResult.WriteRefused(var refusal)) {
                throw RequestErrors.of(refusal);
            }
            return result;
        });
    }

    /// Performs a linearizable read. The caller needs the permission to read the stack's state.
    public <T> CompletableFuture<T> read(Caller caller, String name, Function<KeyspaceView, T> read) {
        return state.read(caller, toRead(name), read);
    }

    /// Returns the current holder of the stack's lock, if any. This tells a caller who is blocking
    /// its change. The caller needs the permission to write or to administer the stack.
    public CompletableFuture<Optional<StackTables.Holder>> holder(Caller caller, String name) {
        return state.read(
                caller,
                toWrite(name).or(ReadPermission.toWrite(StackNames.adminKey(name))),
                Consistency.SERIALIZABLE,
                keys -> Optional.ofNullable(StackTables.LOCKS.get(keys, name)));
    }

    private static ReadPermission toRead(String name) {
        return ReadPermission.of(StackNames.stateKey(StackNames.checked(name)));
    }

    private static ReadPermission toWrite(String name) {
        return ReadPermission.toWrite(StackNames.stateKey(StackNames.checked(name)));
    }

    /// Checks that the caller may write the stack's state, and then runs blocking work on a work
    /// queue.
    ///
    /// @param bytes the memory that the work occupies while it is queued
    <T> CompletableFuture<T> asWriter(Caller caller, String name, long bytes, Supplier<T> work) {
        state.require(caller, toWrite(name));
        return shortWork.submit(caller, bytes, work);
    }

    /// Runs blocking work on a work queue. It does not check permissions.
    <T> CompletableFuture<T> run(Caller caller, Supplier<T> work) {
        return shortWork.submit(caller, 0, work);
    }

    private ReadQueue queueFor(int chunks) {
        return chunks > 2 ? longWork : shortWork;
    }

    /// Compresses data, and encrypts it if the stack has a key. It first creates that key if it is
    /// missing and the member has master keys. This method blocks.
    ///
    /// @param place names where the data is stored within the stack; [#open] needs the same name
    Sealed seal(Caller caller, String name, String place, byte[] plain) {
        WrappedKey key = keyOf(name);
        if (key == null && cipher.isOn()) {
            key = ((StackResult.Key) change(caller, name, new StackChange.CreateKey(cipher.newKey()))
                            .join())
                    .key();
        }
        return cipher.seal(key, name + " " + place, plain);
    }

    /// Decrypts and decompresses the result of [#seal]. This method blocks.
    byte[] open(String name, String place, Sealed sealed) {
        return cipher.open(keyOf(name), name + " " + place, sealed);
    }

    /// Returns the stack's key, or null if it has none. A local read is enough, because the key is
    /// written before any data that it encrypts, and a change with an outdated key is rejected.
    private @Nullable WrappedKey keyOf(String name) {
        return state.readNow(keys -> Optional.ofNullable(DATA_KEYS.get(keys, name)))
                .orElse(null);
    }

    /// Compresses, encrypts and stores one chunk of an upload. Blocks until the chunk is stored.
    void putChunk(Caller caller, String name, String upload, int index, byte[] plain) {
        Sealed data = seal(caller, name, upload + " " + index, plain);
        if (change(caller, name, new StackChange.PutChunk(upload, index, data)).join()
                instanceof StackResult.NumberKnown known) {
            requireRepetition(name, upload + " " + index, known, List.of(data));
        }
    }

    /// Refuses a request whose number is known, unless it has the stored content. This method blocks.
    void requireRepetition(String name, String place, StackResult.NumberKnown known, List<Sealed> sent) {
        for (int i = 0; i < sent.size(); i++) {
            if (!Arrays.equals(open(name, place, known.stored().get(i)), open(name, place, sent.get(i)))) {
                throw RequestErrors.of(
                        Refusal.Kind.ALREADY_EXISTS.because("an earlier request with this number had other"
                                + " content, so nothing was stored: use a new upload, or the next number for a batch"));
            }
        }
    }

    /// Returns one decrypted and decompressed chunk of a version. The caller should have read the
    /// version just before, because the chunks of old versions are deleted.
    public CompletableFuture<byte[]> chunk(Caller caller, String name, Content content, int index) {
        return run(caller, () -> chunk(caller, toRead(name), new ChunkKey(name, content.upload(), index)));
    }

    private byte[] chunk(Caller caller, ReadPermission permission, ChunkKey key) {

        Sealed sealed = state.read(
                        caller,
                        permission,
                        Consistency.SERIALIZABLE,
                        keys -> Optional.ofNullable(CHUNKS.get(keys, key)))
                .join()
                .orElseThrow(() ->
                        Refusal.Kind.NOT_FOUND.because("this state of " + key.name() + " has no chunk " + key.index()));
        return open(key.name(), key.upload() + " " + key.index(), sealed);
    }

    /// Returns the chunks of an upload as a stream that loads one chunk at a time. Reading from the
    /// stream blocks.
    private InputStream stream(Caller caller, ReadPermission permission, String name, String upload, int chunks) {
        IntFunction<byte[]> load = index -> chunk(caller, permission, new ChunkKey(name, upload, index));
        return new SequenceInputStream(new Enumeration<InputStream>() {
            private int next;

            @Override
            public boolean hasMoreElements() {
                return next < chunks;
            }

            @Override
            public InputStream nextElement() {
                return new ByteArrayInputStream(load.apply(next++));
            }
        });
    }

    private InputStream stream(Caller caller, String name, Content content) {
        return stream(caller, toRead(name), name, content.upload(), content.chunks());
    }

    /// Writes a state that a client has sent in a single request.
    ///
    /// @param body opens the state; it is called twice, and may block or throw
    /// @param lockId the id of the lock that the client holds; empty if it holds none
    public CompletableFuture<StackResult> write(
            Caller caller, String name, int sizeBytes, Supplier<InputStream> body, String lockId) {
        state.require(caller, toWrite(name));
        return queueFor(Math.ceilDiv(sizeBytes, CHUNK_BYTES)).submit(caller, sizeBytes, () -> {
            StateHeader header = StateHeader.of(body.get());
            var upload = new Uploader(caller, name);
            try (upload) {
                body.get().transferTo(upload);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            Content content = contentOf(header, name, upload.id, upload.chunks);
            return change(caller, name, new StackChange.WriteState(content, lockId, false))
                    .join();
        });
    }

    /// Writes a state whose chunks a client has already uploaded, possibly through other members.
    CompletableFuture<StackResult> write(
            Caller caller, String name, String upload, int chunks, String lockId, boolean clearsJournal) {
        return state.read(caller, toWrite(name), _ -> true)
                .thenCompose(_ -> queueFor(chunks).submit(caller, 0, () -> {
                    var write =
                            new StackChange.WriteState(inspect(caller, name, upload, chunks), lockId, clearsJournal);
                    return change(caller, name, write).join();
                }));
    }

    private Content inspect(Caller caller, String name, String upload, int chunks) {
        return contentOf(StateHeader.of(stream(caller, toWrite(name), name, upload, chunks)), name, upload, chunks);
    }

    private Content contentOf(StateHeader header, String name, String upload, int chunks) {
        // Checking the first chunk is enough: once a stack has a key, every later chunk is encrypted.
        boolean isEncrypted = state.readNow(
                keys -> CHUNKS.get(keys, new ChunkKey(name, upload, 0)) instanceof Sealed first && first.isEncrypted());
        return new Content(
                upload,
                chunks,
                header.sizeBytes(),
                header.digest(),
                header.lineage(),
                header.serial(),
                header.resources(),
                isEncrypted);
    }

    /// Returns the version with this number, or the current version if the number is 0. Rejects the
    /// request if there is no such version.
    static Version versionOf(KeyspaceView keys, String name, long number) {
        Version version = number == 0 ? StackTables.current(keys, name) : VERSIONS.get(keys, Entry.of(name, number));
        if (version == null) {
            throw Refusal.Kind.NOT_FOUND.because(
                    number == 0
                            ? "the stack " + name + " has no state"
                            : "the history of " + name + " has no version " + number
                                    + ": see althing ctl state history " + name);
        }
        return version;
    }

    CompletableFuture<StackResult> restore(Caller caller, String name, long number) {
        record Start(Content content, long current, long serial) {}
        state.require(caller, ReadPermission.toWrite(StackNames.adminKey(name)).and(toWrite(name)));
        return read(
                        caller,
                        name,
                        keys -> new Start(
                                versionOf(keys, name, number).content(),
                                StackTables.newest(VERSIONS, keys, name),
                                versionOf(keys, name, 0).content().serial()))
                .thenCompose(start -> queueFor(start.content.chunks()).submit(caller, 0, () -> {
                    var upload = new Uploader(caller, name);
                    try {
                        StateHeader.copy(stream(caller, name, start.content), start.serial + 1, upload);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                    upload.close();
                    Content content = inspect(caller, name, upload.id, upload.chunks);
                    long from = number == 0 ? start.current : number;
                    return change(caller, name, new StackChange.RestoreState(content, from, start.current))
                            .join();
                }));
    }

    /// Returns the differences between two versions as text.
    ///
    /// @param from the older version; null to compare with an empty state
    CompletableFuture<String> compare(Caller caller, String name, @Nullable Content from, Content to) {
        Supplier<InputStream> before =
                () -> from == null ? new ByteArrayInputStream(new byte[] {'{', '}'}) : stream(caller, name, from);
        // Even a small state can have a large outline, so always use the queue with few threads.
        return longWork.submit(caller, 0, () -> {
            try {
                return StateComparison.of(before, () -> stream(caller, name, to));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /// An output stream that stores its data as the chunks of a new upload. Writing and closing
    /// block.
    private final class Uploader extends OutputStream {
        private final String id = UUID.randomUUID().toString();
        private final byte[] buffer = new byte[CHUNK_BYTES];
        private final Caller caller;
        private final String name;
        private int length;
        private int chunks;

        Uploader(Caller caller, String name) {
            this.caller = caller;
            this.name = name;
        }

        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int count) {
            for (int done = 0; done < count; ) {
                if (length == CHUNK_BYTES) {
                    close();
                }
                int part = Math.min(count - done, CHUNK_BYTES - length);
                System.arraycopy(bytes, offset + done, buffer, length, part);
                length += part;
                done += part;
            }
        }

        @Override
        public void close() {
            byte[] chunk = Arrays.copyOf(buffer, length);
            length = 0;
            if (chunk.length > 0) {
                putChunk(caller, name, id, chunks++, chunk);
            }
        }
    }
}
