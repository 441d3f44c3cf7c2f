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
import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.command.RedisNumbers;
import io.althing.feature.redis.state.data.Expiries;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.PageLimit;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.KeyspaceView;
import io.grpc.stub.StreamObserver;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;

/// Implements the gRPC service `althing.v1.RedisKeys`, which lets operators browse the keys and
/// locks of Redis clients.
public final class RedisKeysService extends RedisKeysGrpc.RedisKeysImplBase {
    private static final int HOLDERS_MAX = 10;
    private static final int HOLDER_BYTES_MAX = 200;

    /// A field in the hash of Redisson's read-write lock that does not name a holder.
    private static final Bytes MODE = Bytes.utf8("mode");

    /// The field that identifies a Redisson rate limiter. Like a lock, a rate limiter is an
    /// expiring hash of numbers.
    private static final Bytes RATE = Bytes.utf8("rate");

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
                                && !holdersOf(keys, row.key(), row.value()).isEmpty());
        var response = ListRedisLocksResponse.newBuilder().setNextPage(page.token());
        for (var row : page.rows()) {
            response.addLocks(RedisLock.newBuilder()
                    .setDatabase(row.key().database())
                    .setName(row.key().name().toString())
                    .addAllHolders(holdersOf(keys, row.key(), row.value()).stream()
                            .map(RedisKeysService::shortened)
                            .toList())
                    .setToken(row.modRevision())
                    .setClient(row.value().client())
                    .setSinceMillis(row.value().createdMillis())
                    .setExpiresAtMillis(
                            Expiries.dateMillis(keys.time(), row.value().expiresAtMillis())));
        }
        return response.build();
    }

    private static String shortened(Bytes holder) {
        return new String(holder.array(), 0, Math.min(holder.length(), HOLDER_BYTES_MAX), StandardCharsets.UTF_8);
    }

    /// Returns the holders of a key that looks like a lock, or an empty list for any other key.
    private static List<Bytes> holdersOf(KeyspaceView keys, RedisKey key, RedisValue value) {
        boolean expires = value.expiresAtMillis() != 0;
        if (value.isClaimed() && value.type() == RedisValue.Type.STRING) {
            // A number without an expiry is a counter that was just initialised, not a lock.
            return expires || RedisNumbers.integerOf(value.text()) == null ? List.of(value.text()) : List.of();
        }
        if (!value.isClaimed() || !expires || RedisTables.FIELDS.contains(keys, new RedisTables.Part(key, RATE))) {
            return List.of();
        }
        var fields = RedisTables.FIELDS.where(key).rows(keys, HOLDERS_MAX + 1).stream()
                .filter(row -> !row.key().name().equals(MODE))
                .toList();
        return fields.stream()
                        .allMatch(row -> RedisNumbers.integerOf(row.value().bytes()) != null)
                ? fields.stream()
                        .limit(HOLDERS_MAX)
                        .map(row -> row.key().name())
                        .toList()
                : List.of();
    }
}
