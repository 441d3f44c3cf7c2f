package io.althing.store.index;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.UnreadableDataException;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.engine.EngineFailure;
import io.althing.store.engine.ReportingEngine;
import io.althing.store.tree.PageStorage;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/// Stores pages as rows of the engine's index column. Each row ends with a CRC-32C of its key and
/// its content, so a damaged or misplaced page is never used.
record IndexPages(ReportingEngine engine) implements PageStorage {
    private static final int PAGE = 'P';

    static byte[] rowKey(long pageId) {
        return new ByteWriter(1 + Long.BYTES).writeByte(PAGE).writeLong(pageId).toByteArray();
    }

    static long pageId(byte[] rowKey) {
        return new ByteReader(rowKey, 1, rowKey.length).readLong();
    }

    @Override
    public byte[] read(long pageId) {
        byte[] key = rowKey(pageId);
        byte[] row = engine.get(Column.INDEX, key);
        if (row == null) {
            throw new MissingPageException(pageId);
        }
        try {
            return checked(key, row);
        } catch (EngineFailure e) {
            throw engine.report(e);
        }
    }

    @Override
    public void write(long firstPageId, List<byte[]> pages) {
        Engine.Batch batch = engine.newBatch();
        for (int i = 0; i < pages.size(); i++) {
            put(batch, rowKey(firstPageId + i), pages.get(i));
        }
        engine.write(batch);
    }

    /// Adds a row with a checksum to the batch.
    static void put(Engine.Batch batch, byte[] key, byte[] content) {
        byte[] row = Arrays.copyOf(content, content.length + Integer.BYTES);
        ByteBuffer.wrap(row).putInt(content.length, checksum(key, row, content.length));
        batch.put(Column.INDEX, key, row);
    }

    /// Returns a row that [#put] has written, after checking it.
    ///
    /// @throws EngineFailure if the checksum does not match
    static byte[] checked(byte[] key, byte[] row) {
        int length = row.length - Integer.BYTES;
        if (length < 0 || ByteBuffer.wrap(row).getInt(length) != checksum(key, row, length)) {
            throw new EngineFailure(
                    "the store's index is damaged", new UnreadableDataException("a page has a wrong checksum"));
        }
        return row;
    }

    private static int checksum(byte[] key, byte[] row, int length) {
        var crc = new CRC32C();
        crc.update(key);
        crc.update(row, 0, length);
        return (int) crc.getValue();
    }
}
