package io.althing.platform.migration;

import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import io.althing.api.v1.WriteMigrationItemsRequest;
import io.althing.platform.grpc.ByteStrings;
import io.althing.store.StoreView;
import io.althing.store.command.Command;
import io.althing.store.command.KeyCondition;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.encoding.KeyspaceId;
import java.util.List;

/// The keys that etcd's clients see, as the target of a migration from etcd.
public final class ClientKeysTarget implements MigrationTarget {
    @Override
    public String kind() {
        return "etcd";
    }

    @Override
    public int keyspace() {
        return KeyspaceId.CLIENTS;
    }

    @Override
    public List<KeyRange> names(StoreView store, String prefix) {
        return List.of(rows(prefix));
    }

    @Override
    public KeyRange rows(String prefix) {
        return KeyRange.prefix(Bytes.utf8(prefix));
    }

    @Override
    public ByteString nameOf(Bytes row, String prefix) {
        return ByteStrings.toByteString(row);
    }

    @Override
    public MigrationItem read(StoreView store, MigrationScope scope, ByteString name) {
        List<KeyValue> found = store.rangeUnchecked(RangeQuery.of(KeyRange.single(ByteStrings.toBytes(name))))
                .pairs();
        var item = MigrationItem.newBuilder().setName(name).setAbsent(found.isEmpty());
        for (KeyValue pair : found) {
            item.setValue(ByteStrings.toByteString(pair.value())).setVersion(pair.version());
            if (pair.lease() != 0) {
                item.setHold(pair.lease() == scope.lease() ? MigrationItem.Hold.STAND_IN : MigrationItem.Hold.OWNED);
            }
        }
        return item.build();
    }

    @Override
    public Command write(MigrationScope scope, WriteMigrationItemsRequest request) {
        List<KeyOperation> operations = request.getItemsList().stream()
                .map(item -> operation(item, scope, request.getRelease()))
                .toList();
        return new Command.Transaction(List.of(), operations, List.of());
    }

    private static KeyOperation operation(MigrationItem item, MigrationScope scope, boolean isRelease) {
        Bytes key = ByteStrings.toBytes(item.getName());
        if (key.isEmpty() || !KeyRange.prefix(Bytes.utf8(scope.prefix())).contains(key)) {
            throw new IllegalArgumentException("a key is empty, or lacks the prefix of the migration");
        }
        Bytes value = ByteStrings.toBytes(item.getValue());
        var delete = new Command.DeleteRange(KeyRange.single(key), false);
        if (isRelease) {
            return when(key, KeyCondition.Relation.EQUAL, scope.lease(), delete);
        }
        if (item.getAbsent()) {
            return delete;
        }
        return switch (item.getHold()) {
            case OWNED -> new Command.Put(key, value, scope.lease(), false, false, false);
            case STAND_IN ->
                when(key, KeyCondition.Relation.NOT_EQUAL, 0, new Command.Put(key, value, 0, false, false, true));
            case FREE, UNRECOGNIZED -> new Command.Put(key, value, 0, false, false, false);
        };
    }

    private static KeyOperation when(Bytes key, KeyCondition.Relation relation, long lease, KeyOperation operation) {
        var condition = new KeyCondition(KeyRange.single(key), KeyCondition.Target.LEASE, relation, lease, Bytes.EMPTY);
        return new Command.Transaction(List.of(condition), List.of(operation), List.of());
    }

    @Override
    public int standIns(StoreView store, long lease) {
        return store.leaseKeys(lease).size();
    }
}
