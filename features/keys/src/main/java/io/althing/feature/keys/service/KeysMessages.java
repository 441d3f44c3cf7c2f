package io.althing.feature.keys.service;

import com.google.protobuf.ByteString;
import io.althing.api.v1.KeyRead;
import io.althing.api.v1.KeyTransactionId;
import io.althing.api.v1.KeyTransactionOutcome;
import io.althing.api.v1.KeyWrite;
import io.althing.api.v1.PrewriteLock;
import io.althing.api.v1.RangeRead;
import io.althing.api.v1.ShardMove;
import io.althing.feature.keys.state.KeysLimits;
import io.althing.feature.keys.state.KeysResponse;
import io.althing.feature.keys.state.RangeMove;
import io.althing.feature.keys.state.ReadSet;
import io.althing.feature.keys.state.ShardWrite;
import io.althing.feature.keys.state.TxId;
import io.althing.platform.grpc.ByteStrings;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Converts between the messages of the native API and the records of the state.

final class KeysMessages {
    private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);

    private KeysMessages() {}

    static ByteString wire(@Nullable Bytes value) {
        return value == null ? ByteString.EMPTY : ByteStrings.toByteString(value);
    }

    static TxId id(KeyTransactionId id) {
        return new TxId(id.getDeadlineMillis(), id.getId());
    }

    static KeyTransactionId wire(TxId id) {
        return KeyTransactionId.newBuilder()
                .setDeadlineMillis(id.dueMillis())
                .setId(id.id())
                .build();
    }

    static KeyRange range(ByteString key, ByteString end) {
        KeyRange range = end.isEmpty()
                ? KeyRange.single(ByteStrings.toBytes(key))
                : new KeyRange(ByteStrings.toBytes(key), end.equals(NO_END) ? null : ByteStrings.toBytes(end));
        if (key.isEmpty() || range.isEmpty()) {
            throw new IllegalArgumentException("a key has at least one byte, and a range ends after its first key");
        }
        return range;
    }

    /// Checks the size of a transaction, and that it writes each key once.
    static void check(List<KeyRead> reads, List<RangeRead> ranges, List<KeyWrite> writes) {
        KeysLimits.checkSize(
                reads.size() + ranges.size() + writes.size(),
                reads.stream().mapToLong(read -> read.getKey().size()).sum()
                        + ranges.stream()
                                .mapToLong(read -> read.getKey().size()
                                        + read.getRangeEnd().size())
                                .sum()
                        + writes.stream()
                                .mapToLong(write ->
                                        write.getKey().size() + write.getValue().size())
                                .sum());
        var written = new TreeSet<Bytes>();
        for (KeyWrite write : writes) {
            if (write.getKey().isEmpty() || !written.add(ByteStrings.toBytes(write.getKey()))) {
                throw new IllegalArgumentException("a commit writes each key once, and a key has at least one byte");
            }
            if (write.getDelete() && (!write.getValue().isEmpty() || write.getLease() != 0)) {
                throw new IllegalArgumentException("a deletion has no value and no lease");
            }
        }
    }

    static ReadSet reads(List<KeyRead> reads, List<RangeRead> ranges) {
        return new ReadSet(
                reads.stream()
                        .map(read -> new ReadSet.Point(ByteStrings.toBytes(read.getKey()), read.getRevision()))
                        .toList(),
                ranges.stream()
                        .map(read -> {
                            KeyRange range = range(read.getKey(), read.getRangeEnd());
                            return new ReadSet.Span(range.from(), range.to(), read.getCount());
                        })
                        .toList());
    }

    static List<ShardWrite> shardWrites(List<KeyWrite> writes) {
        if (writes.stream().anyMatch(write -> write.getLease() != 0)) {
            throw new IllegalArgumentException("a sharded key cannot be attached to a lease");
        }
        return writes.stream()
                .map(write -> new ShardWrite(
                        ByteStrings.toBytes(write.getKey()),
                        write.getDelete() ? null : ByteStrings.toBytes(write.getValue())))
                .toList();
    }

    static PrewriteLock lock(KeysResponse.Blocked blocked, long nowMillis) {
        return PrewriteLock.newBuilder()
                .setTransaction(wire(blocked.lock().transaction()))
                .setPrimaryCluster(blocked.lock().primaryCluster())
                .setExpired(blocked.lock().expiresMillis() <= nowMillis)
                .build();
    }

    /// Converts an outcome into its protobuf message. A null response stands for an undecided
    /// transaction.
    static KeyTransactionOutcome outcome(@Nullable KeysResponse response) {
        var outcome = KeyTransactionOutcome.newBuilder();
        if (response instanceof KeysResponse.Ended(var state, long revision)) {
            outcome.setState(KeyTransactionOutcome.State.valueOf(state.name())).setRevision(revision);
        }
        return outcome.build();
    }

    static RangeMove move(ShardMove move) {
        return new RangeMove(
                move.getId(),
                ByteStrings.toBytes(move.getFrom()),
                move.getTo().isEmpty() ? null : ByteStrings.toBytes(move.getTo()),
                move.getSource(),
                move.getTarget());
    }

    static ShardMove wire(RangeMove move) {
        return ShardMove.newBuilder()
                .setId(move.id())
                .setFrom(wire(move.from()))
                .setTo(wire(move.to()))
                .setSource(move.source())
                .setTarget(move.target())
                .build();
    }
}
