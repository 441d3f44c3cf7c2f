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

/// Lists one level of the keys below a prefix, like a directory listing. Keys that have a further
/// slash are grouped into folders. A folder that does not fit into one page is counted instead of
/// being read.
///
/// @param revision the revision at which everything is read
record FolderListing(Kv kv, long revision) {
    private static final int PAGE = 500;
    private static final Bytes ZERO = Bytes.of(new byte[] {0});

    /// One entry of the listing: either a key, or a folder, which stands for all keys that begin
    /// with `name`.
    record Child(Bytes name, boolean isFolder, long keys) {
        private Child oneMore() {
            return new Child(name, isFolder, keys + 1);
        }
    }

    /// Passes each key and folder directly below the prefix to the consumer, in key order.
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

    /// Passes the entries of one page to the consumer. Returns the key at which the next page
    /// starts, or null after the last page.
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
