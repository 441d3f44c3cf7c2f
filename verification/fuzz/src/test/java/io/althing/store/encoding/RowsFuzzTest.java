package io.althing.store.encoding;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.althing.fuzz.Corpus;
import io.althing.store.data.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/// Rows of the storage engine: a damaged row must cause the documented exception.
class RowsFuzzTest {
    static List<byte[]> corpus() {
        return Corpus.of("rows");
    }

    @MethodSource("corpus")
    @FuzzTest
    void aRowIsReadOrRefused(byte[] input) {
        attempt(() -> ChangeRecord.decodeHead(input).pair(Bytes.utf8("k"), 7, input));
        attempt(() -> ChangeKey.keyspace(input));
        attempt(() -> ChangeKey.userKey(input));
        attempt(() -> DeletionKey.userKey(input));
        attempt(() -> DeletionKey.revision(input));
    }

    private static void attempt(Runnable reading) {
        try {
            reading.run();
        } catch (IllegalArgumentException _) {
            // The documented exception.
        }
    }

    @Test
    void slice() {
        Corpus.fuzz("rows", this::aRowIsReadOrRefused);
    }
}
