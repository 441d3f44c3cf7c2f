package io.althing.feature.config.state;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;

/// The last requests with a number, so that a repeated one has no further effect. They are stored
/// in 256 lists, by the last byte of the number; a list forgets a request after 64 others.
final class AppliedRequests {
    static final int REMEMBERED = 64;

    private static final int FORMAT = 1;
    private static final int ENTRY_BYTES = 2 * Long.BYTES;

    private AppliedRequests() {}

    /// Returns the revision of the request; 0 if it was not applied yet, or has no number.
    static long revision(KeyspaceView keys, long number) {
        if (number == 0) {
            return 0;
        }
        var in = entries(keys, number);
        while (in.remaining() > 0) {
            long each = in.readLong();
            long revision = in.readLong();
            if (each == number) {
                return revision;
            }
        }
        return 0;
    }

    /// Without the format.
    private static ByteReader entries(KeyspaceView keys, long number) {
        var pair = keys.get(ConfigKeys.applied(number));
        if (pair == null) {
            return new ByteReader(new byte[0]);
        }
        var in = new ByteReader(pair.value().array());
        int format = in.readByte();
        if (format != FORMAT) {
            throw new IllegalArgumentException("unknown format of applied requests: " + format);
        }
        return in;
    }

    /// Does nothing for a request without a number.
    static void add(Workspace keys, long number) {
        if (number == 0) {
            return;
        }
        var out = new ByteWriter(1 + REMEMBERED * ENTRY_BYTES).writeByte(FORMAT);
        out.writeLong(number).writeLong(keys.nextRevision());
        var others = entries(keys, number);
        for (int i = 1; i < REMEMBERED && others.remaining() > 0; i++) {
            out.writeLong(others.readLong()).writeLong(others.readLong());
        }
        keys.put(ConfigKeys.applied(number), Bytes.wrap(out.toByteArray()));
    }
}
