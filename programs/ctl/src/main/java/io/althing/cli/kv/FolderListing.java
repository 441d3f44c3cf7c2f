package io.althing.cli.kv;

import io.althing.client.kv.Bytes;
import io.althing.client.kv.Get;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Keys;
import io.althing.client.kv.Kv;
import io.althing.client.kv.Result;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One level of keys below a prefix: keys, and folders that end with the next slash. A folder that
/// is larger than a page is counted and skipped, not read.
///
/// @param revision at which everything is read
record FolderListing(Kv kv, long revision) {
    private static final int PAGE = 500;
    private static final Bytes ZERO = Bytes.of(new byte[] {0});

    /// A key, or a folder with all keys that begin with `name`.
    record Child(Bytes name, boolean isFolder, long keys) {
        private Child oneMore() {
            return new Child(name, isFolder, keys + 1);
        }
    }

    /// Passes on each child, in the order of keys.
    void children(Bytes prefix, Consumer<Child> consumer) {
        Keys all = Keys.prefix(prefix);
        @Nullable Bytes from = all.from();
        while (from != null) {
            Result.Found page = kv.get(Get.of(new Keys(from, all.end()))
                            .keysOnly()
                            .limit(PAGE)
                            .atRevision(revision))
                    .await();
            Bytes next = page(page, prefix.size(), consumer);
            from = next == null || next.equals(all.end()) ? null : next;
        }
    }

    /// Returns the start of the next page, or null after the last one.
    private @Nullable Bytes page(Result.Found page, int prefixSize, Consumer<Child> consumer) {
        @Nullable Child open = null;
        for (KeyValue each : page.entries()) {
            Child child = child(each.key(), prefixSize);
            if (open != null && open.name().equals(child.name())) {
                open = open.oneMore();
                continue;
            }
            if (open != null) {
                consumer.accept(open);
            }
            open = child;
        }
        if (open == null) {
            return null;
        }
        if (!page.isMore() || !open.isFolder()) {
            consumer.accept(open);
            return page.isMore() ? open.name().plus(ZERO) : null;
        }
        Keys folder = Keys.prefix(open.name());
        long keys =
                kv.get(Get.of(folder).countOnly().atRevision(revision)).await().count();
        consumer.accept(new Child(open.name(), true, keys));
        return folder.end();
    }

    private static Child child(Bytes key, int prefixSize) {
        byte[] all = key.toArray();
        for (int i = prefixSize; i < all.length; i++) {
            if (all[i] == '/') {
                return new Child(Bytes.of(Arrays.copyOf(all, i + 1)), true, 1);
            }
        }
        return new Child(key, false, 1);
    }
}
