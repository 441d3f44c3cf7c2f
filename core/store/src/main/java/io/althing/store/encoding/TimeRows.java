package io.althing.store.encoding;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.EntryTime;
import java.util.ArrayList;
import java.util.List;

/// Encodes the steady time (see [ClusterTime]) in the engine's meta column, and for snapshots. The
/// rows exist from feature level 2 on. The deadlines in the data are in this time, so the rows are
/// copied with the data: a standby has the rows of its primary.
///
/// The [ClusterTime#marks], which record how the steady time has differed from the date, have a row
/// of their own. The time changes with each entry, and the marks rarely do.
public final class TimeRows {
    private static final byte[] TIME = {'T', 0};
    private static final byte[] MARKS = {'T', 1};

    private TimeRows() {}

    /// Writes the rows that differ between two times.
    public static void differences(ClusterTime before, ClusterTime after, RowWriter rows) {
        if (after.isSteady()) {
            rows.write(TIME, writeTime(new ByteWriter(20), after).toByteArray());
        }
        if (!after.marks().equals(before.marks())) {
            rows.write(MARKS, writeMarks(new ByteWriter(64), after).toByteArray());
        }
    }

    /// Reads the time from an engine.
    ///
    /// @param dateMillis the date of the last applied entry, which is the time at feature level 1
    public static ClusterTime load(Engine engine, long dateMillis) {
        return engine.get(Column.META, TIME) instanceof byte[] time
                        && engine.get(Column.META, MARKS) instanceof byte[] marks
                ? read(new ByteReader(time), new ByteReader(marks))
                : ClusterTime.of(EntryTime.of(dateMillis));
    }

    /// Encodes a steady time as one value.
    public static byte[] encode(ClusterTime time) {
        return writeMarks(writeTime(new ByteWriter(64), time), time).toByteArray();
    }

    /// Decodes the result of [#encode].
    ///
    /// @throws IllegalArgumentException if the value is damaged
    public static ClusterTime decode(byte[] value) {
        var in = new ByteReader(value);
        return read(in, in);
    }

    private static ByteWriter writeTime(ByteWriter out, ClusterTime time) {
        return out.writeVarint(time.millis()).writeVarint(time.dates().millis());
    }

    private static ByteWriter writeMarks(ByteWriter out, ClusterTime time) {
        time.marks().forEach(mark -> out.writeVarint(mark.dateMillis()).writeVarint(mark.steadyMillis()));
        return out;
    }

    private static ClusterTime read(ByteReader time, ByteReader marks) {
        long millis = time.readVarint();
        EntryTime dates = EntryTime.of(time.readVarint());
        var all = new ArrayList<ClusterTime.Mark>();
        do {
            all.add(new ClusterTime.Mark(marks.readVarint(), marks.readVarint()));
        } while (marks.remaining() > 0);
        return new ClusterTime(millis, dates, List.copyOf(all));
    }
}
