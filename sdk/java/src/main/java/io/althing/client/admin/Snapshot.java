package io.althing.client.admin;

import com.google.protobuf.ByteString;
import io.althing.client.error.AlthingException;
import io.althing.client.error.UnavailableException;
import io.althing.client.rpc.OpenStream;
import io.althing.client.rpc.Rpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.api.SnapshotResponse;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The download of a snapshot. The next chunk is requested only after the previous chunk has been
/// written, so only one chunk is in memory.
public final class Snapshot implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 60;
    private static final int RENEWALS_MAX = 3;

    /// One event of the download: either a chunk of data or the end of the stream.
    private record Arrival(
            @Nullable SnapshotResponse piece, @Nullable Status end) {}

    private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
    private volatile @Nullable OpenStream<SnapshotRequest> stream;
    private volatile boolean isClosed;

    private Snapshot() {}

    static Snapshot of(Rpc rpc) {
        Snapshot snapshot = new Snapshot();
        snapshot.open(rpc, RENEWALS_MAX);
        return snapshot;
    }

    private void open(Rpc rpc, int renewals) {
        rpc.open(
                MaintenanceGrpc.getSnapshotMethod(),
                new ClientCall.Listener<SnapshotResponse>() {
                    private boolean hasData;

                    @Override
                    public void onMessage(SnapshotResponse message) {
                        hasData = true;
                        arrivals.add(new Arrival(message, null));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (!hasData
                                && renewals > 0
                                && Rpc.tokenRefusal(String.valueOf(status.getDescription())) != null) {
                            rpc.lost(stream, status, () -> open(rpc, renewals - 1), 0);
                        } else {
                            arrivals.add(new Arrival(null, status));
                        }
                    }
                },
                this::opened);
    }

    private void opened(OpenStream<SnapshotRequest> opened) {
        stream = opened;
        opened.send(SnapshotRequest.getDefaultInstance());
        opened.finish();
        opened.request(1);
        if (isClosed) {
            opened.end("closed");
        }
    }

    /// Writes the whole snapshot and returns its size in bytes.
    ///
    /// @param remaining called after each piece with the number of bytes still to come
    /// @throws AlthingException if the member refuses, or the connection to it is lost
    /// @throws IOException if writing fails
    public long writeTo(OutputStream out, LongConsumer remaining) throws IOException {
        long written = 0;
        while (true) {
            Arrival arrival = next();
            SnapshotResponse piece = arrival.piece();
            if (piece == null) {
                check(Optional.ofNullable(arrival.end()).orElse(Status.UNKNOWN));
                return written;
            }
            ByteString blob = piece.getBlob();
            blob.writeTo(out);
            written += blob.size();
            remaining.accept(piece.getRemainingBytes());
            OpenStream<SnapshotRequest> open = stream;
            if (open != null) {
                open.request(1);
            }
        }
    }

    private Arrival next() throws IOException {
        try {
            Arrival arrival = arrivals.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (arrival == null) {
                throw new UnavailableException(
                        "the member has sent no data of the snapshot for " + TIMEOUT_SECONDS + " s", null);
            }
            return arrival;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for a snapshot", e);
        }
    }

    private static void check(Status end) {
        if (end.isOk()) {
            return;
        }
        AlthingException refusal = Rpc.refusal(end, "snapshot");
        String why = end.getDescription();
        throw refusal == null
                ? new UnavailableException(
                        "the snapshot is incomplete, the stream ended early: " + (why == null ? end.getCode() : why),
                        end.asRuntimeException())
                : refusal;
    }

    @Override
    public void close() {
        isClosed = true;
        OpenStream<SnapshotRequest> open = stream;
        if (open != null) {
            open.end("closed");
        }
    }
}
