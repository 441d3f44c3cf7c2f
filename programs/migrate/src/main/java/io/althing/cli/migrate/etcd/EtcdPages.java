package io.althing.cli.migrate.etcd;

import io.althing.api.v1.MigrationItem;
import io.althing.cli.migrate.engine.Items;
import io.althing.client.Althing;
import io.althing.client.error.OverloadedException;
import io.althing.client.kv.Get;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Keys;
import io.althing.client.kv.Result;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads all keys of a range. It reads each page at the newest revision, so a compaction cannot
/// disturb a long copy.
final class EtcdPages {
    private static final int PAGE_BYTES = 4 << 20;

    /// etcd counts all remaining keys for each page, so a copy needs large pages.
    private static final int PAGE_KEYS_MAX = 10_000;

    private final Althing etcd;
    private final Function<Result.Found, List<MigrationItem>> items;
    private final Deque<List<MigrationItem>> batches = new ArrayDeque<>();
    private @Nullable Keys rest;
    private long limit = 100;

    EtcdPages(Althing etcd, Keys keys, Function<Result.Found, List<MigrationItem>> items) {
        this.etcd = etcd;
        this.rest = keys;
        this.items = items;
    }

    /// Returns the next batch, which is empty at the end.
    List<MigrationItem> next() {
        while (batches.isEmpty() && rest != null) {
            readPage(rest);
        }
        return batches.isEmpty() ? List.of() : batches.removeFirst();
    }

    private void readPage(Keys from) {
        Result.Found page;
        try {
            page = etcd.kv().get(Get.of(from).limit(limit)).await();
        } catch (OverloadedException e) {
            if (limit == 1) {
                throw e;
            }
            limit = Math.max(1, limit / 16);
            return;
        }

        List<KeyValue> pairs = page.entries();
        batches.addAll(Items.split(items.apply(page), 1_000));
        rest = page.isMore() ? new Keys(pairs.getLast().key().plus("\0"), from.end()) : null;
        long bytes = 1
                + pairs.stream()
                        .mapToLong(
                                pair -> pair.key().size() + (long) pair.value().size())
                        .sum();
        limit = Math.clamp(limit * PAGE_BYTES / bytes, 1, Math.min(4 * limit, PAGE_KEYS_MAX));
    }
}
