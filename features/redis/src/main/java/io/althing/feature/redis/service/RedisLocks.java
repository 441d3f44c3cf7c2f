package io.althing.feature.redis.service;

import io.althing.api.v1.HeldLock;
import io.althing.api.v1.HeldLockKind;
import io.althing.api.v1.SessionClient;
import io.althing.feature.redis.state.LockKeys;
import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.data.Expiries;
import io.althing.feature.redis.state.data.RedisDatabase;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.platform.lock.ForcedRelease;
import io.althing.platform.lock.LockPage;
import io.althing.platform.lock.LockReader;
import io.althing.platform.lock.LockSource;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.state.Row;
import io.althing.store.data.Bytes;
import io.althing.store.data.Digests;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.KeyspaceView;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Contributes the keys of Redis' lock libraries to the list of all locks.
///
/// @param clock the cluster's time
public record RedisLocks(Supplier<ClusterTime> clock) implements LockSource {
    private static final HeldLockKind KIND = HeldLockKind.newBuilder()
            .setKind("redis")
            .setConvention("A key counts as a lock if SET NX or a script has created it as a string, or if a script has"
                    + " created it as an expiring hash of counts, as Redisson does.")
            .setMissingWaiters("Only the waiters of Redisson's fair locks are stored. Others retry or subscribe.")
            .build();

    /// The parts of [RedisValue#client]: the address, the user, and the name of the connection.
    private static final Pattern CLIENT = Pattern.compile("(?s)([^,]*)(?:, user ([^,]*))?(?:, (.*))?");

    @Override
    public HeldLockKind kind() {
        return KIND;
    }

    private KeyspaceView keys(LockReader reader) {
        return reader.scope().keys(RedisModule.NUMBER).at(clock.get());
    }

    private static boolean mayRead(LockReader reader, RedisKey key) {
        return reader.scope().may(ReadPermission.of(RedisRights.keyOf(RedisRights.KEYS, key.name())));
    }

    @Override
    public void list(LockReader reader, LockPage page) {
        KeyspaceView keys = keys(reader);
        page.scan(RedisTables.KEYS.all(), keys, row -> {
            if (page.wants(row.key().name()) && describe(reader, keys, row) instanceof HeldLock lock) {
                page.add(lock);
            }
        });
    }

    @Override
    public List<HeldLock> find(LockReader reader, Bytes name) {
        KeyspaceView keys = keys(reader);
        return IntStream.range(0, RedisDatabase.COUNT)
                .mapToObj(database -> RedisKey.of(database, name))
                .flatMap(key -> Stream.ofNullable(RedisTables.KEYS.row(keys, key)))
                .flatMap(row -> Stream.ofNullable(describe(reader, keys, row)))
                .toList();
    }

    private @Nullable HeldLock describe(LockReader reader, KeyspaceView keys, Row<RedisKey, RedisValue> row) {
        RedisKey key = row.key();
        if (!mayRead(reader, key)) {
            return null;
        }
        RedisValue value = row.value();
        reader.charge(LockReader.VALUE_WORK + value.text().length() / 1_024);
        long expiry = value.expiresAtMillis();
        List<Bytes> holders = LockKeys.holdersOf(keys, key, value, reader.claimsMax());
        if (holders.isEmpty() || expiry != 0 && Expiries.remainingMillis(keys.time(), expiry) < 0) {
            return null;
        }
        boolean isHash = value.type() == RedisValue.Type.HASH;
        String mode = LockKeys.modeOf(keys, key);
        var lock = LockReader.lock(
                        this, key.name(), mode != null ? "read-write lock" : isHash ? "reentrant lock" : "mutex")
                .setDatabase(key.database())
                .setHoldersTotal(isHash ? RedisTables.FIELDS.where(key).count(keys) - (mode == null ? 0 : 1) : 1)
                .setHasUnknownWaiters(true);
        for (Bytes holder : holders) {
            var claim = lock.addHoldersBuilder()
                    .setId(idOf(row, holder))
                    .setOwner(LockReader.text(holder))
                    .setToken(row.modRevision())
                    .setShared("read".equals(mode))
                    .setSinceMillis(value.createdMillis())
                    .setExpiresAtMillis(Expiries.dateMillis(keys.time(), expiry));
            // Only the client that has created the key is stored. Among readers, it may be any or none.
            if (!claim.getShared() || row.version() == 1) {
                claim.setClient(clientOf(value));
            }
        }
        RedisKey queue = LockKeys.queueOf(key);
        int waiting = isHash && mayRead(reader, queue)
                ? RedisTables.ITEMS.where(queue).count(keys)
                : 0;
        if (waiting > 0) {
            lock.setRecipe("fair lock").setHasUnknownWaiters(false).setWaitingTotal(waiting);
            RedisTables.ITEMS
                    .where(queue)
                    .values(keys, reader.claimsMax())
                    .forEach(each -> lock.addWaitingBuilder().setOwner(LockReader.text(each.bytes())));
        }
        return lock.build();
    }

    /// Returns an id that stays the same while the holder renews the lock.
    private static String idOf(Row<RedisKey, RedisValue> row, Bytes holder) {
        return row.key().database() + ":" + row.createRevision() + ":"
                + row.value().createdMillis() + ":"
                + HexFormat.of().formatHex(Digests.sha256().digest(holder.array()), 0, 12);
    }

    static SessionClient.Builder clientOf(RedisValue value) {
        Matcher parts = CLIENT.matcher(value.client());
        var client = SessionClient.newBuilder();
        return !parts.matches()
                ? client
                : client.setAddress(parts.group(1))
                        .setUser(Objects.requireNonNullElse(parts.group(2), ""))
                        .setApplication(Objects.requireNonNullElse(parts.group(3), ""));
    }

    @Override
    public ReadPermission toRelease(Bytes name) {
        return ReadPermission.toWrite(RedisRights.keyOf(RedisRights.KEYS, name));
    }

    @Override
    public CompletableFuture<Long> release(ForcedRelease release) {
        var key = RedisKey.of(release.lock().getDatabase(), release.name());
        Bytes field = Bytes.EMPTY;
        if (release.lock().getHoldersTotal() > 1) {
            KeyspaceView keys = keys(release.reader());
            var row = RedisTables.KEYS.row(keys, key);
            // If the holder has gone, the key has another revision, and the operation is refused.
            field = row == null
                    ? Bytes.EMPTY
                    : LockKeys.holdersOf(
                                    keys, key, row.value(), release.reader().claimsMax())
                            .stream()
                            .filter(each ->
                                    idOf(row, each).equals(release.holder().getId()))
                            .findFirst()
                            .orElse(Bytes.EMPTY);
        }
        return release.write(RedisModule.MACHINE.command(new RedisOperation.ForceRelease(
                key.database(), key.name(), field, release.holder().getToken())));
    }
}
