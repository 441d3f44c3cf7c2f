package io.althing.protocol.etcd.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.althing.store.command.GrantedLease;
import java.time.Duration;

/// A lease in a snapshot. It is encoded as etcd's message `leasepb.Lease` with three extra fields,
/// which etcd ignores.
///
/// @param isOfModule see [io.althing.store.StoreSnapshot#isOfModule]
record LeaseRecord(GrantedLease lease, boolean isOfModule) {
    private static final int ID = 1;
    private static final int TTL_SECONDS = 2;

    // Fields that only Althing's snapshots have. The numbers are far from those that etcd will use next.
    private static final int TTL_MILLIS = 1001;
    private static final int IS_OF_MODULE = 1002;
    private static final int OWNER = 1003;

    byte[] encode() {
        return UnknownFieldSet.newBuilder()
                .addField(ID, field(lease.id()))
                .addField(TTL_SECONDS, field(lease.ttlSeconds()))
                .addField(TTL_MILLIS, field(lease.ttl().toMillis()))
                .addField(IS_OF_MODULE, field(isOfModule ? 1 : 0))
                .addField(
                        OWNER,
                        Field.newBuilder()
                                .addLengthDelimited(ByteString.copyFromUtf8(lease.owner()))
                                .build())
                .build()
                .toByteArray();
    }

    static LeaseRecord decode(byte[] bytes) throws InvalidProtocolBufferException {
        var fields = UnknownFieldSet.parseFrom(bytes);
        Duration ttl = fields.hasField(TTL_MILLIS)
                ? Duration.ofMillis(number(fields, TTL_MILLIS))
                : Duration.ofSeconds(number(fields, TTL_SECONDS));
        var owners = fields.getField(OWNER).getLengthDelimitedList();
        String owner = owners.isEmpty() ? "" : owners.getLast().toStringUtf8();
        return new LeaseRecord(new GrantedLease(number(fields, ID), ttl, owner), number(fields, IS_OF_MODULE) != 0);
    }

    private static Field field(long number) {
        return Field.newBuilder().addVarint(number).build();
    }

    private static long number(UnknownFieldSet fields, int field) {
        var values = fields.getField(field).getVarintList();
        return values.isEmpty() ? 0 : values.getLast();
    }
}
