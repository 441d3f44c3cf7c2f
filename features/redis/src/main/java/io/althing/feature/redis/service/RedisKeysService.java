package io.althing.feature.redis.service;

import static io.althing.platform.authentication.AuthenticationInterceptor.currentCaller;
import static io.althing.platform.authentication.AuthenticationInterceptor.respondToCaller;
import static io.althing.platform.grpc.UnaryResponses.respond;

import io.althing.api.v1.GetRedisKeyRequest;
import io.althing.api.v1.GetRedisKeyResponse;
import io.althing.api.v1.ListRedisKeysRequest;
import io.althing.api.v1.ListRedisKeysResponse;
import io.althing.api.v1.ListRedisLocksRequest;
import io.althing.api.v1.ListRedisLocksResponse;
import io.althing.api.v1.RedisKeysGrpc;
import io.althing.api.v1.RedisLock;
import io.althing.feature.redis.state.LockKeys;
import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.data.Expiries;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.PageLimit;
import io.althing.platform.lock.ClientPrivacy;
import io.althing.platform.lock.LockReader;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.KeyspaceView;
import io.grpc.stub.StreamObserver;
import java.util.function.Supplier;

/// Implements the gRPC service `althing.v1.RedisKeys`, which lets operators browse the keys and
/// locks of Redis clients.
public final class RedisKeysService extends RedisKeysGrpc.RedisKeysImplBase {
    private static final int HOLDERS_MAX = 10;

    private final StateAccess<RedisOperation> state;
    private final Supplier<ClusterTime> clock;

    /// @param clock the cluster's time
    public RedisKeysService(StateAccess<RedisOperation> state, Supplier<ClusterTime> clock) {
        this.state = state;
        this.clock = clock;
    }

    private static ReadPermission toRead(Bytes name) {
        return ReadPermission.of(RedisRights.keyOf(RedisRights.KEYS, name));
    }

    @Override
    public void list(ListRedisKeysRequest request, StreamObserver<ListRedisKeysResponse> call) {
        respondToCaller(
                call,
                caller -> state.read(
                        caller,
                        ReadPermission.ANY_USER,
                        keys -> new RedisKeyBrowser(keys.at(clock.get()))
                                .list(request, name -> state.mayRead(caller, toRead(name)))));
    }

    @Override
    public void get(GetRedisKeyRequest request, StreamObserver<GetRedisKeyResponse> call) {
        Caller caller = currentCaller();
        ReadPermission permission = toRead(ByteStrings.toBytes(request.getName()));
        respond(
                call,
                () -> state.read(caller, permission, keys -> new RedisKeyBrowser(keys.at(clock.get())).get(request)));
    }

    @Override
    public void listLocks(ListRedisLocksRequest request, StreamObserver<ListRedisLocksResponse> call) {
        respondToCaller(
                call, caller -> state.read(caller, ReadPermission.ANY_USER, keys -> locks(keys, caller, request)));
    }

    private ListRedisLocksResponse locks(KeyspaceView keys, Caller caller, ListRedisLocksRequest request) {
        KeyRange names = KeyRange.prefix(Bytes.utf8(request.getPrefix()));
        var page = RedisTables.KEYS
                .all()
                .afterToken(keys, request.getPage())
                .page(
                        keys,
                        PageLimit.of(request.getLimit()),
                        row -> state.mayRead(
                                caller,
                                ReadPermission.of(RedisRights.keyOf(
                                        RedisRights.KEYS, row.key().name()))),
                        row -> names.contains(row.key().name())
                                && !LockKeys.holdersOf(keys, row.key(), row.value(), HOLDERS_MAX)
                                        .isEmpty());
        var privacy = new ClientPrivacy(state, caller);
        var response = ListRedisLocksResponse.newBuilder().setNextPage(page.token());
        for (var row : page.rows()) {
            response.addLocks(RedisLock.newBuilder()
                    .setDatabase(row.key().database())
                    .setName(row.key().name().toString())
                    .addAllHolders(LockKeys.holdersOf(keys, row.key(), row.value(), HOLDERS_MAX).stream()
                            .map(LockReader::text)
                            .toList())
                    .setToken(row.modRevision())
                    .setClient(
                            privacy.sees(RedisLocks.clientOf(row.value()).getUser())
                                    ? row.value().client()
                                    : ClientPrivacy.HIDDEN)
                    .setSinceMillis(row.value().createdMillis())
                    .setExpiresAtMillis(
                            Expiries.dateMillis(keys.time(), row.value().expiresAtMillis())));
        }
        return response.build();
    }
}
