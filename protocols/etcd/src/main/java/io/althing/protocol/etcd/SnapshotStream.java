package io.althing.protocol.etcd;

import com.google.protobuf.UnsafeByteOperations;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.RequestException;
import io.althing.protocol.etcd.message.EtcdErrors;
import io.althing.protocol.etcd.message.NewerFields;
import io.althing.store.data.Digests;
import io.etcd.jetcd.api.SnapshotResponse;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.security.MessageDigest;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Sends one snapshot as fast as its client reads it: the file in chunks, then its SHA-256. All
/// work runs as tasks of one sequential executor.
final class SnapshotStream {
    /// The size of the chunks in which the file is sent. etcd uses the same size.
    private static final int CHUNK_BYTES = 32 << 10;

    private final ServerCallStreamObserver<SnapshotResponse> out;
    private final Executor executor;
    private final Runnable onEnd;
    private final MessageDigest sha = Digests.sha256();
    private @Nullable FileChannel file;
    private long sizeBytes;
    private long offset;
    private boolean isOver;

    /// Creates the stream. Call this while gRPC invokes the service method, because handlers cannot
    /// be set later.
    ///
    /// @param executor runs one task at a time
    /// @param onEnd runs once when the stream ends, whatever the outcome
    SnapshotStream(ServerCallStreamObserver<SnapshotResponse> out, Executor executor, Runnable onEnd) {
        this.out = out;
        this.executor = executor;
        this.onEnd = onEnd;
        out.setOnReadyHandler(() -> execute(this::sendNext));
        out.setOnCancelHandler(this::cancel);
    }

    private void execute(Runnable task) {
        Background.executeUnlessStopped(executor, task);
    }

    /// Starts sending a completely written file. The stream closes the file when it ends.
    void begin(FileChannel complete) {
        execute(() -> {
            file = complete;
            try {
                sizeBytes = complete.size();
            } catch (IOException e) {
                failNow(EtcdErrors.snapshotFailed(e));
            }
            if (isOver) {
                close();
            } else {
                sendNext();
            }
        });
    }

    private void sendNext() {
        try {
            while (file != null && !isOver && out.isReady()) {
                if (offset < sizeBytes) {
                    sendChunk(file);
                } else {
                    send(sha.digest(), 0);
                    out.onCompleted();
                    end();
                }
            }
        } catch (IOException e) {
            failNow(EtcdErrors.snapshotFailed(e));
        }
    }

    private void sendChunk(FileChannel from) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, sizeBytes - offset));
        while (chunk.hasRemaining()) {
            if (from.read(chunk, offset + chunk.position()) < 0) {
                throw new IOException("the temporary file was truncated while it was sent");
            }
        }
        offset += chunk.position();
        sha.update(chunk.flip());
        send(chunk.array(), sizeBytes - offset);
    }

    private void send(byte[] blob, long remainingBytes) {
        out.onNext(NewerFields.snapshot(SnapshotResponse.newBuilder()
                .setRemainingBytes(remainingBytes)
                .setBlob(UnsafeByteOperations.unsafeWrap(blob))));
    }

    void fail(RequestException error) {
        execute(() -> failNow(error));
    }

    private void failNow(RequestException error) {
        if (!isOver) {
            out.onError(error);
            end();
        }
    }

    /// Ends the stream because the client cancelled the call.
    void cancel() {
        execute(this::end);
    }

    private void end() {
        if (!isOver) {
            isOver = true;
            onEnd.run();
        }
        close();
    }

    private void close() {
        FileChannel open = file;
        file = null;
        if (open != null) {
            try {
                open.close();
            } catch (IOException _) {
                // Nothing is lost: the file was only read, and is already deleted.
            }
        }
    }
}
