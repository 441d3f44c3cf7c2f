package io.althing.feature.keys.service;

import io.althing.api.v1.CommitKeysRequest;
import io.althing.api.v1.CommitRequest;
import io.althing.api.v1.LockKeyRequest;
import io.althing.api.v1.ReadKeysRequest;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.ReportedName;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.UseType;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.activity.view.NameRule;
import io.althing.platform.activity.view.SpaceSource;
import io.althing.platform.grpc.ByteStrings;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.encoding.KeyspaceId;
import java.util.List;

/// Describes ordinary keys for the views of who uses what.
public final class KeysUse implements FeatureUse {
    @Override
    public List<NameRule> rules() {
        return List.of(NameRule.of(NameKind.KEY, PermissionSpace.KEYS));
    }

    @Override
    public List<SpaceSource> spaces() {
        var keys = new SpaceSource.Part(prefix -> List.of(KeyRange.prefix(prefix)), key -> key);
        return List.of(new SpaceSource(NameKind.KEY, KeyspaceId.CLIENTS, '/', List.of(keys), team -> team + "/"));
    }

    /// Sharded keys are left out, because they are not the ordinary keys of the same names.
    @Override
    public void describe(String method, Object request, RequestActivity activity) {
        switch (request) {
            case ReadKeysRequest read
            when !read.getSharded() -> {
                var name = ReportedName.of(UseType.READ, NameKind.KEY, rangeOf(read));
                activity.uses(name.type(), name.kind(), name.name(), name.isPrefix());
            }
            case LockKeyRequest lock
            when !lock.getSharded() ->
                activity.uses(UseType.HOLD, NameKind.KEY, ByteStrings.toBytes(lock.getKey()), false);
            case CommitKeysRequest commit
            when !commit.getSharded() ->
                commit.getWritesList()
                        .forEach(each -> activity.write(NameKind.KEY, ByteStrings.toBytes(each.getKey())));
            case CommitRequest commit -> {
                commit.getKeysList().forEach(each -> activity.write(NameKind.KEY, ByteStrings.toBytes(each.getKey())));
                commit.getCompareList()
                        .forEach(each -> activity.read(NameKind.KEY, ByteStrings.toBytes(each.getKey())));
            }
            default -> {}
        }
    }

    private static KeyRange rangeOf(ReadKeysRequest read) {
        Bytes key = ByteStrings.toBytes(read.getKey());
        Bytes end = ByteStrings.toBytes(read.getRangeEnd());
        boolean isOpenEnded = end.length() == 1 && end.array()[0] == 0;
        return end.isEmpty() ? KeyRange.single(key) : new KeyRange(key, isOpenEnded ? null : end);
    }
}
