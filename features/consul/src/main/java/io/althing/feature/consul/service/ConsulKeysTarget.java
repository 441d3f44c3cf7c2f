package io.althing.feature.consul.service;

import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import io.althing.api.v1.WriteMigrationItemsRequest;
import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulRequest;
import io.althing.feature.consul.state.ConsulRequest.Copy;
import io.althing.feature.consul.state.ConsulView;
import io.althing.feature.consul.state.KvEntry;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.migration.MigrationScope;
import io.althing.platform.migration.MigrationTarget;
import io.althing.store.StoreView;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.List;

/// The keys that Consul's clients see, as the target of a migration from Consul.
public final class ConsulKeysTarget implements MigrationTarget {

    @Override
    public String kind() {
        return "consul";
    }

    @Override
    public int keyspace() {
        return ConsulModule.NUMBER;
    }

    @Override
    public List<KeyRange> names(StoreView store, String prefix) {
        return List.of(KeyRange.prefix(ConsulView.nameOfKey(prefix)));
    }

    @Override
    public KeyRange rows(String prefix) {
        return ConsulView.changesOfKeys(prefix);
    }

    @Override
    public ByteString nameOf(Bytes row, String prefix) {
        return ByteString.copyFromUtf8(ConsulView.keyOf(row));
    }

    @Override
    public MigrationItem read(StoreView store, MigrationScope scope, ByteString name) {
        var item = MigrationItem.newBuilder().setName(name);
        KvEntry entry = ConsulView.of(store).entry(name.toStringUtf8());
        if (entry == null) {
            return item.setAbsent(true).build();
        }
        if (entry.session() != null) {
            boolean isOwn = ConsulView.sessionOfStandIns(scope.lease()).equals(entry.session());
            item.setHold(isOwn ? MigrationItem.Hold.STAND_IN : MigrationItem.Hold.OWNED);
        }
        return item.setValue(ByteStrings.toByteString(entry.value()))
                .setFlags(entry.flags())
                .setLockIndex(entry.lockIndex())
                .build();
    }

    @Override
    public Command write(MigrationScope scope, WriteMigrationItemsRequest request) {
        List<ConsulRequest.CopiedKey> keys = new ArrayList<>();
        for (MigrationItem item : request.getItemsList()) {
            String key = item.getName().toStringUtf8();
            if (key.isEmpty() || !key.startsWith(scope.prefix())) {
                throw new IllegalArgumentException("a key is empty, or lacks the prefix of the migration");
            }
            keys.add(new ConsulRequest.CopiedKey(
                    copy(item, request.getRelease()),
                    key,
                    ByteStrings.toBytes(item.getValue()),
                    item.getFlags(),
                    item.getLockIndex()));
        }
        return ConsulModule.MACHINE.command(new ConsulRequest.CopyKeys(scope.lease(), keys));
    }

    private static Copy copy(MigrationItem item, boolean isRelease) {
        if (isRelease) {
            return item.getAbsent() ? Copy.DELETE_STAND_IN : Copy.UNLOCK_STAND_IN;
        }
        if (item.getAbsent()) {
            return Copy.DELETE;
        }
        return switch (item.getHold()) {
            case OWNED -> Copy.STAND_IN;
            case STAND_IN -> Copy.KEEP_LOCK;
            case FREE, UNRECOGNIZED -> Copy.FREE;
        };
    }

    @Override
    public int standIns(StoreView store, long lease) {
        return ConsulView.of(store).lockCount(lease);
    }
}
