package io.althing.node.standby;

import io.althing.node.PrimarySource;
import io.althing.node.StandbyControl;
import io.althing.store.cluster.FullCopy;
import io.althing.store.cluster.StandbyReport;
import io.althing.store.cluster.Successor;
import io.althing.store.command.SiteChangeCodec;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.Flags;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;

/// Reaches a running cluster as the source of a standby, and defines the messages between the two.
/// Like the messages between members, they are no public API. Thread-safe.
public final class RemotePrimary implements PrimarySource {

    private static final int VERSION = 1;

    private static final int READ = 1;
    private static final int OPEN_COPY = 2;
    private static final int READ_COPY = 3;
    private static final int RETIRE = 4;

    /// Ends a request to read. Version 1.0 does not send this byte, ignores it, and sends no mark.
    private static final int WANTS_MARK = 1;

    /// A standby repeats a failed read after half a second, so this takes at least a minute.
    private static final int GAP_RETRIES = 120;

    private final AtomicInteger gapsInARow = new AtomicInteger();
    private final Function<byte[], CompletableFuture<byte[]>> transport;

    /// @param transport passes a request to [io.althing.node.StandbyControl#answer] at any member
    ///     of the other cluster. It should stay with one member as long as that member answers
    public RemotePrimary(Function<byte[], CompletableFuture<byte[]>> transport) {
        this.transport = transport;
    }

    @Override
    public CompletableFuture<Page> read(long primaryId, StandbyReport standby) {
        CompletableFuture<Page> response = call(
                READ,
                out -> {
                    SiteChangeCodec.writeReport(out.writeLong(primaryId), standby);
                    out.writeByte(WANTS_MARK);
                },
                in -> new Page(
                        readIdentity(in),
                        SiteChangeCodec.readOptional(in, SiteChangeCodec::readFollow),
                        SiteChangeCodec.readFlag(in),
                        in.readVarint(),
                        in.remaining() == 0
                                ? null
                                : new Mark(in.readVarint(), in.readVarint(), in.readLong(), in.readLong())));
        return response.thenApply(page -> {
            // Only version 1.0 reports a gap as a page, and does so even for entries that it is still writing. It
            // sends no mark, without which a standby that has stopped cannot continue.
            if (page.follow() != null || page.source().clusterId() != primaryId) {
                gapsInARow.set(0);
            } else if (gapsInARow.incrementAndGet() <= GAP_RETRIES) {
                throw new StandbyControl.Refused("the primary runs 1.0, and cannot read its next entries yet");
            }
            return page;
        });
    }

    @Override
    public CompletableFuture<Copy> openCopy(long primaryId, StandbyReport standby) {
        return call(
                OPEN_COPY,
                out -> SiteChangeCodec.writeReport(out.writeLong(primaryId), standby),
                in -> new Copy(readIdentity(in), SiteChangeCodec.readCopy(in)));
    }

    @Override
    public CompletableFuture<Bytes> readCopy(FullCopy copy, long offset) {
        // The source knows the files.
        var named = new FullCopy(copy.id(), copy.clusterId(), copy.index(), copy.stateHash(), List.of());
        return call(READ_COPY, out -> SiteChangeCodec.writeCopy(out.writeVarint(offset), named), ByteReader::readBytes);
    }

    @Override
    public CompletableFuture<Identity> retire(long primaryId, Successor successor) {
        return call(
                RETIRE,
                out -> SiteChangeCodec.writeSuccessor(out.writeLong(primaryId), successor),
                RemotePrimary::readIdentity);
    }

    private <T> CompletableFuture<T> call(int kind, Consumer<ByteWriter> request, Function<ByteReader, T> response) {
        ByteWriter out = new ByteWriter(128).writeByte(VERSION).writeByte(kind);
        request.accept(out);
        return transport.apply(out.toByteArray()).thenApply(bytes -> response.apply(new ByteReader(bytes)));
    }

    /// Decodes a request, passes it to `source`, and encodes the response.
    ///
    /// @throws IllegalArgumentException if the bytes are no request
    static CompletableFuture<byte[]> answer(byte[] request, PrimarySource source) {
        var in = new ByteReader(request);
        if (in.readByte() != VERSION) {
            throw new IllegalArgumentException(
                    "the standby speaks another version of the protocol between sites: run the same version of"
                            + " Althing at both sites");
        }
        CompletableFuture<ByteWriter> response = switch (in.readByte()) {
            case READ -> answerRead(in, source);
            case OPEN_COPY ->
                source.openCopy(in.readLong(), SiteChangeCodec.readReport(in)).thenApply(copy -> {
                    ByteWriter out = write(copy.source());
                    SiteChangeCodec.writeCopy(out, copy.copy());
                    return out;
                });
            case READ_COPY -> {
                long offset = in.readVarint();
                yield source.readCopy(SiteChangeCodec.readCopy(in), offset)
                        .thenApply(bytes -> new ByteWriter(bytes.length() + 8).writeBytes(bytes));
            }
            case RETIRE ->
                source.retire(in.readLong(), SiteChangeCodec.readSuccessor(in)).thenApply(RemotePrimary::write);
            default -> throw new IllegalArgumentException("unknown kind of request between sites");
        };
        return response.thenApply(ByteWriter::toByteArray);
    }

    private static CompletableFuture<ByteWriter> answerRead(ByteReader in, PrimarySource source) {
        long primaryId = in.readLong();
        StandbyReport standby = SiteChangeCodec.readReport(in);
        boolean wantsMark = in.remaining() > 0;
        return source.read(primaryId, standby).thenApply(page -> {
            if (wantsMark && page.follow() == null && page.source().clusterId() == primaryId) {
                // Another member may have more of the log.
                throw new StandbyControl.Refused(SourceHistory.GAP, true);
            }
            ByteWriter out = write(page.source());
            SiteChangeCodec.writeOptional(out, page.follow(), SiteChangeCodec::writeFollow);
            out.writeByte(Flags.of(page.isAtEnd())).writeVarint(page.waitedMillis());
            if (page.mark() instanceof Mark(long term, long timeMillis, long entryCheck, long stateHash)) {
                out.writeVarint(term)
                        .writeVarint(timeMillis)
                        .writeLong(entryCheck)
                        .writeLong(stateHash);
            }
            return out;
        });
    }

    private static ByteWriter write(Identity source) {
        var out = new ByteWriter(256).writeLong(source.clusterId()).writeVarint(source.history());
        out.writeLong(source.predecessor()).writeByte(Flags.of(source.isPrimary()));
        out.writeVarint(source.generation()).writeVarint(source.revision());
        out.writeList(source.clientUrls(), ByteWriter::writeText);
        SiteChangeCodec.writeOptional(out, source.successor(), SiteChangeCodec::writeSuccessor);
        return out;
    }

    private static Identity readIdentity(ByteReader in) {
        return new Identity(
                in.readLong(),
                in.readVarint(),
                in.readLong(),
                SiteChangeCodec.readFlag(in),
                in.readVarint(),
                in.readVarint(),
                in.readList(ByteReader::readText),
                SiteChangeCodec.readOptional(in, SiteChangeCodec::readSuccessor));
    }
}
