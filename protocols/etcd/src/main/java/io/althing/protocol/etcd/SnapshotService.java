package io.althing.protocol.etcd;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.node.encryption.FileCipher;
import io.althing.platform.ProtocolContext;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.scope.ScopedThreads;
import io.althing.protocol.etcd.message.EtcdErrors;
import io.althing.protocol.etcd.snapshot.EncryptedSnapshot;
import io.althing.protocol.etcd.snapshot.SnapshotWriter;
import io.althing.store.StoreSnapshot;
import io.althing.store.data.KeyspaceUsage;
import io.althing.store.data.Limit;
import io.althing.store.engine.EngineClosedException;
import io.etcd.jetcd.api.SnapshotResponse;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// Creates snapshots of this member's store and sends them. Each snapshot is first written to a
/// temporary file, so that a slow client takes disk space but does not block the store. If the
/// member has a master key, it sends only encrypted snapshots.
final class SnapshotService implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(SnapshotService.class.getName());

    /// The most snapshots in progress at once. Each takes as much disk space as the data, and twice
    /// as much while it is encrypted.
    @Limit(
            of = "snapshots that one member sends at the same time",
            per = Limit.Per.CLUSTER,
            beyond = "refused for now",
            unshared = "only root can request them")
    private static final int OPEN_MAX = 4;

    private final Member member;
    private final Supplier<FileCipher> cipher;
    private final Path temporary;

    /// Writes the files, one after the other.
    private final Executor backgroundExecutor;

    private final ExecutorService sendExecutor;
    private final Semaphore permits = new Semaphore(OPEN_MAX);
    private final AtomicLong number = new AtomicLong();

    /// @param temporary the directory for the temporary files. Existing snapshot files in it are
    ///     deleted
    SnapshotService(ProtocolContext context, Path temporary) {
        this.member = context.member();
        this.cipher = () -> context.find(FileCipher.class).orElse(FileCipher.NONE);
        this.temporary = temporary;
        this.backgroundExecutor = context.backgroundExecutor();
        this.sendExecutor =
                ScopedThreads.fixed("snapshot", 1, new LinkedBlockingQueue<>(), context.threads("snapshot"));
        deleteOldFiles();
    }

    /// Deletes files that a crash left behind.
    private void deleteOldFiles() {
        if (!Files.isDirectory(temporary)) {
            return;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(temporary, "snapshot-*")) {
            for (Path each : files) {
                Files.delete(each);
            }
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "event=temporary_files_left directory={0} why={1}", temporary, e);
        }
    }

    void send(ServerCallStreamObserver<SnapshotResponse> call) {
        if (!permits.tryAcquire()) {
            throw RequestErrors.of(Outcome.Reason.OVERLOADED);
        }
        long beganNanos = System.nanoTime();
        SnapshotStream stream = new SnapshotStream(call, sendExecutor, () -> {
            permits.release();
            member.metrics().snapshot.observe(System.nanoTime() - beganNanos);
        });
        try {
            backgroundExecutor.execute(() -> create(call, stream));
        } catch (RejectedExecutionException _) {
            stream.fail(RequestErrors.of(Outcome.Reason.OVERLOADED));
        }
    }

    private void create(ServerCallStreamObserver<SnapshotResponse> call, SnapshotStream stream) {
        Path file = temporary.resolve("snapshot-" + number.incrementAndGet());
        Path encrypted = temporary.resolve(file.getFileName() + "-encrypted");
        try {
            Files.createDirectories(
                    temporary, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            // The file is not compressed, so it can be larger than the store's files.
            long dataBytes = member.store().usage().all().stream()
                    .mapToLong(KeyspaceUsage::totalBytes)
                    .sum();
            requireSpace(Math.max(dataBytes, member.store().size().fileBytes()));
            long revision;
            try (StoreSnapshot snapshot = member.store().snapshot()) {
                revision = snapshot.applied().revision();
                SnapshotWriter.write(snapshot, file, call::isCancelled);
            }
            if (cipher.get().hasKeys()) {
                requireSpace(Files.size(file));
                EncryptedSnapshot.write(file, revision, cipher.get(), encrypted);
                Files.move(encrypted, file, StandardCopyOption.REPLACE_EXISTING);
            }
            FileChannel complete = FileChannel.open(file, StandardOpenOption.READ);
            // The open channel can still read the file. Its space is freed when the channel is closed.
            Files.delete(file);
            stream.begin(complete);
        } catch (CancellationException _) {
            stream.cancel();
        } catch (EngineClosedException _) {
            stream.fail(RequestErrors.of(Outcome.Reason.STOPPED));
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "event=snapshot_failed file={0} why={1}", file, e);
            stream.fail(EtcdErrors.snapshotFailed(e));
        } catch (RuntimeException | Error e) {
            stream.fail(RequestErrors.of(Outcome.Reason.STOPPED));
            throw e;
        } finally {
            delete(file);
            delete(encrypted);
        }
    }

    private void requireSpace(long bytes) throws IOException {
        String lack = member.condition().disk().whyNoSpaceForCopy.apply(bytes);
        if (!lack.isEmpty()) {
            throw new IOException(lack);
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "event=temporary_file_left file={0} why={1}", file, e);
        }
    }

    @Override
    public void close() {
        sendExecutor.shutdown();
    }
}
