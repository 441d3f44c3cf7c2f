package io.althing.feature.redis.state.data;

import static io.althing.feature.redis.state.data.RedisTables.ITEMS;
import static io.althing.feature.redis.state.data.RedisValue.Type.PAGED;

import io.althing.feature.redis.state.data.RedisTables.Content;
import io.althing.feature.redis.state.data.RedisTables.Position;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.util.Arrays;

/// Reads and changes parts of one string. Not thread-safe.
///
/// A string that is changed in parts, such as the bitmap of a Bloom filter, is split into pages
/// when it exceeds one page. Setting a bit then rewrites one page, and not the whole string. A page
/// that is missing or short is filled with zeros.
public final class StringBytes {
    private static final int PAGE_BYTES = 2 << 10;

    @Limit(of = "bitmap, or string that SETRANGE has built", per = Limit.Per.OWNER, unit = Limit.Unit.BYTES)
    private static final int PAGED_BYTES_MAX = 64 << 20;

    @Limit(of = "part of a bitmap that GET, GETRANGE or BITOP reads", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    private static final int COPIED_BYTES_MAX = 8 << 20;

    /// Covers the work that callers do for each byte. Missing pages cost as much as stored ones.
    private static final int BYTES_PER_STEP = 8;

    private final RedisDatabase database;
    private final RedisKey key;
    private RedisValue value;

    /// @param value the stored value of a string, or an empty one that is not stored yet
    public StringBytes(RedisDatabase database, RedisKey key, RedisValue value) {
        this.database = database;
        this.key = key;
        this.value = value;
    }

    public int length() {
        return value.stringLength();
    }

    /// Refuses the operation if it would hold too much of a bitmap in memory.
    public static void requireCopyable(int count) {
        RedisDatabase.requireAtMost(count, COPIED_BYTES_MAX, "bytes in one read of a bitmap");
    }

    /// Works like [#read], for bytes that stay in memory until the operation ends.
    public Bytes copy(int offset, int count) {
        if (value.type() == PAGED) {
            requireCopyable(count);
            database.keys().budget().write(count);
            return Bytes.wrap(read(offset, count));
        }
        return Bytes.wrap(Arrays.copyOfRange(value.text().array(), offset, offset + count));
    }

    /// Returns `count` bytes. Those beyond the end of the string are zero.
    public byte[] read(int offset, int count) {
        database.keys().budget().step(count / BYTES_PER_STEP);
        byte[] result = new byte[count];
        if (value.type() != PAGED) {
            copyOverlap(value.text().array(), 0, result, offset);
        } else if (count > 0) {
            ITEMS.where(key)
                    .from(key, (long) offset / PAGE_BYTES)
                    .through(key, (offset + count - 1L) / PAGE_BYTES)
                    .scan(database.keys())
                    .forEach(page -> copyOverlap(
                            page.value().bytes().array(), (int) page.key().position() * PAGE_BYTES, result, offset));
        }
        return result;
    }

    /// Copies the bytes that two parts of the string have in common. Each part starts at its
    /// offset.
    private static void copyOverlap(byte[] from, int fromOffset, byte[] to, int toOffset) {
        int start = Math.max(fromOffset, toOffset);
        int end = Math.min(fromOffset + from.length, toOffset + to.length);
        if (start < end) {
            System.arraycopy(from, start - fromOffset, to, start - toOffset, end - start);
        }
    }

    /// Overwrites bytes, and extends the string if necessary. Call [#save] afterwards.
    public void write(long offset, byte[] bytes) {
        long length = Math.max(length(), offset + bytes.length);
        RedisDatabase.requireAtMost(length, PAGED_BYTES_MAX, "bytes in a bitmap");
        if (value.type() != PAGED && length <= PAGE_BYTES) {
            byte[] text = read(0, (int) length);
            copyOverlap(bytes, (int) offset, text, 0);
            value = value.withText(Bytes.wrap(text));
            return;
        }
        byte[] unpaged = value.text().array();
        value = value.paged(length);
        writePages(0, unpaged);
        writePages((int) offset, bytes);
    }

    private void writePages(int offset, byte[] bytes) {
        int end = offset + bytes.length;
        for (int start = offset - offset % PAGE_BYTES; start < end; start += PAGE_BYTES) {
            var position = new Position(key, start / PAGE_BYTES);
            byte[] old = ITEMS.get(database.keys(), position) instanceof Content stored
                    ? stored.bytes().array()
                    : new byte[0];
            byte[] page = Arrays.copyOf(old, Math.clamp(end - start, old.length, PAGE_BYTES));
            copyOverlap(bytes, offset, page, start);
            ITEMS.put(database.workspace(), position, new Content(Bytes.wrap(page)));
        }
    }

    /// Records the changes of [#write], with the names of their keyspace events.
    public void save(String... events) {
        database.changed(key, value, events);
    }
}
