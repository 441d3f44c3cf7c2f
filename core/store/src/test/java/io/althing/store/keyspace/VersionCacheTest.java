package io.althing.store.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VersionCacheTest {
    private final VersionCache recent = new VersionCache(1 << 20);

    private static KeyValue version(String key, long modRevision, int valueBytes) {
        return new KeyValue(Bytes.utf8(key), 1, modRevision, 1, Bytes.wrap(new byte[valueBytes]), 0);
    }

    private boolean isThere(KeyValue version) {
        return version.equals(recent.find(0, version.key(), version.modRevision()));
    }

    @Test
    void aVersionIsFoundByItsKeyAndRevisionOnly() {
        recent.keep(0, version("a", 7, 10));
        recent.keep(0, version("b", 7, 20));
        assertThat(isThere(version("a", 7, 10))).isTrue();
        assertThat(isThere(version("b", 7, 20))).isTrue();
        assertThat(recent.find(0, Bytes.utf8("c"), 7)).isNull();
        assertThat(recent.find(0, Bytes.utf8("a"), 8)).isNull();
        assertThat(recent.find(1, Bytes.utf8("a"), 7)).isNull();
    }

    @Test
    void theNewestOfManyVersionsOfARevisionIsCached() {
        for (int i = 0; i < 100; i++) {
            KeyValue each = version("key " + i, 7, 10);
            recent.keep(0, each);
            assertThat(isThere(each)).as("%d", i).isTrue();
        }
    }

    @Test
    void versionsOfOneRevisionDoNotEvictEachOther() {
        var versions = IntStream.range(0, 100)
                .mapToObj(i -> version("key " + i, 7, 10))
                .toList();
        versions.forEach(each -> recent.keep(0, each));
        assertThat(versions).allMatch(this::isThere);
    }

    @Test
    void theCacheStaysWithinItsLimit() {
        int count = 10_000;
        for (int i = 0; i < count; i++) {
            recent.keep(0, version("key " + i, i, 1_000));
        }
        long bytes = 0;
        for (int i = 0; i < count; i++) {
            bytes += isThere(version("key " + i, i, 1_000)) ? 1_000 : 0;
        }
        assertThat(bytes).isBetween(1L << 19, 1L << 20);
    }

    @Test
    void aNewerVersionTakesThePlaceOfTheOlderOne() {
        recent.keep(0, version("a", 7, 10));
        long bytes = recent.usedBytes();
        recent.keep(0, version("a", 9, 10));
        recent.keep(0, version("a", 8, 10));
        assertThat(isThere(version("a", 9, 10))).isTrue();
        assertThat(recent.usedBytes()).isEqualTo(bytes);
    }

    @Test
    void largeValuesAreNotCached() {
        recent.keep(0, version("large", 1, 5_000));
        assertThat(recent.find(0, Bytes.utf8("large"), 1)).isNull();
    }
}
