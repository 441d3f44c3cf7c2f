package io.althing.feature.redis.service;

import io.althing.api.v1.GetRedisKeyRequest;
import io.althing.api.v1.GetRedisKeyResponse;
import io.althing.api.v1.ListRedisKeysRequest;
import io.althing.api.v1.ListRedisKeysResponse;
import io.althing.api.v1.RedisElement;
import io.althing.api.v1.RedisKeySummary;
import io.althing.feature.redis.state.data.Expiries;
import io.althing.feature.redis.state.data.RedisDatabase;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.feature.redis.state.data.StringBytes;
import io.althing.feature.redis.state.reply.DoubleText;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.PageLimit;
import io.althing.platform.state.Page;
import io.althing.platform.state.Row;
import io.althing.platform.state.Slice;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads keys and their elements for operators. Keys that have expired are left out, although they
/// may still be stored.
record RedisKeyBrowser(KeyspaceView keys) {
    private static final int PAGE_BYTES_MAX = 1 << 20;

    ListRedisKeysResponse list(ListRedisKeysRequest request, Predicate<Bytes> mayRead) {
        KeyRange names = KeyRange.prefix(ByteStrings.toBytes(request.getPrefix()));
        var page = RedisTables.KEYS
                .where(database(request.getDatabase()))
                .afterToken(keys, request.getPage())
                .page(
                        keys,
                        PageLimit.of(request.getLimit()),
                        row -> mayRead.test(row.key().name()),
                        row -> names.contains(row.key().name()));
        var response = ListRedisKeysResponse.newBuilder().setNextPage(page.token());
        // Read each value anew, because the rows of the page would keep all values in memory.
        for (var row : page.rows()) {
            if (find(row.key()) instanceof RedisValue value) {
                response.addKeys(summary(row.key(), value));
            }
        }
        return response.build();
    }

    GetRedisKeyResponse get(GetRedisKeyRequest request) {
        var key = RedisKey.of(database(request.getDatabase()), ByteStrings.toBytes(request.getName()));
        RedisValue value = find(key);
        if (value == null) {
            throw ErrorKind.NOT_FOUND.because("there is no such key: it may have expired");
        }
        var response = GetRedisKeyResponse.newBuilder().setKey(summary(key, value));
        if (value.type().isString()) {
            // Of a larger bitmap, only the beginning is shown.
            Bytes text = new StringBytes(RedisDatabase.forRead(keys, key.database()), key, value)
                    .copy(0, Math.min(value.stringLength(), PAGE_BYTES_MAX));
            return response.addElements(element(Bytes.EMPTY, text)).build();
        }
        Slice<?, ?> all = value.type() == RedisValue.Type.ZSET
                ? RedisTables.RANKS.where(key)
                : RedisTables.elementsOf(key, value.type());
        int limit = PageLimit.of(request.getLimit());
        long bytes = 0;
        for (var rows = all.afterToken(keys, request.getPage()).scan(keys).iterator(); rows.hasNext(); ) {
            Row<?, ?> row = rows.next();
            RedisElement element = element(row);
            response.addElements(element);
            bytes += element.getSerializedSize();
            if ((response.getElementsCount() == limit || bytes >= PAGE_BYTES_MAX) && rows.hasNext()) {
                return response.setNextPage(Page.tokenAfter(row)).build();
            }
        }
        return response.build();
    }

    private static int database(int number) {
        if (number < 0 || number >= RedisDatabase.COUNT) {
            throw new IllegalArgumentException(
                    "the database must be from 0 to " + (RedisDatabase.COUNT - 1) + ", not " + number);
        }
        return number;
    }

    private @Nullable RedisValue find(RedisKey key) {
        RedisValue value = RedisTables.KEYS.get(keys, key);
        return value == null
                        || value.expiresAtMillis() != 0
                                && keys.time().millis() > Expiries.lastMillis(keys.time(), value.expiresAtMillis())
                ? null
                : value;
    }

    private RedisKeySummary summary(RedisKey key, RedisValue value) {
        int size = value.type().isString()
                ? value.stringLength()
                : RedisTables.elementsOf(key, value.type()).count(keys);
        return RedisKeySummary.newBuilder()
                .setName(ByteStrings.toByteString(key.name()))
                .setType(value.type().label())
                .setSize(size)
                .setExpiresAtMillis(Expiries.dateMillis(keys.time(), value.expiresAtMillis()))
                .build();
    }

    private static RedisElement element(Row<?, ?> row) {
        if (row.key() instanceof RedisTables.SetMember member) {
            return element(member.name(), Bytes.EMPTY);
        }
        if (row.key() instanceof RedisTables.Ranked ranked) {
            return element(ranked.member(), Bytes.utf8(DoubleText.of(ranked.score())));
        }
        return element(
                row.key() instanceof RedisTables.Part part ? part.name() : Bytes.EMPTY,
                row.value() instanceof RedisTables.Content content ? content.bytes() : Bytes.EMPTY);
    }

    private static RedisElement element(Bytes name, Bytes value) {
        return RedisElement.newBuilder()
                .setName(ByteStrings.toByteString(name))
                .setValue(ByteStrings.toByteString(value))
                .build();
    }
}
