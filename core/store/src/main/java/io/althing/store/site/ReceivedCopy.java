package io.althing.store.site;

import io.althing.store.cluster.FullCopy;
import io.althing.store.cluster.LogState;
import io.althing.store.cluster.MembershipState;
import io.althing.store.cluster.StandbyState;
import io.althing.store.data.ByteWriter;
import io.althing.store.encoding.MembershipRows;
import io.althing.store.encoding.MetaRows;
import io.althing.store.encoding.SiteRows;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.engine.EngineDirectory;
import java.util.Arrays;
import java.util.Objects;

/// Turns a full copy of a primary's store into the store of a standby.
///
/// The copy arrives in parts through the standby's log, and each part is stored as a row in the
/// standby's old store. So a restart or a snapshot cannot lose a part. Until the copy is complete,
/// the standby serves reads from its old data, and can be promoted with that data.
public final class ReceivedCopy {

    private ReceivedCopy() {}

    /// Writes the files of a complete copy from the rows of `engine` into `staging`.
    public static void extract(Engine engine, FullCopy copy, EngineDirectory.Staging staging) {
        byte[] part = {};
        int used = 0;
        long position = 0;
        for (FullCopy.File file : copy.files()) {
            for (long offset = 0; offset < file.sizeBytes(); ) {
                if (used == part.length) {
                    part = Objects.requireNonNull(engine.get(Column.META, SiteRows.partKey(position)));
                    position += part.length;
                    used = 0;
                }
                int length = (int) Math.min(part.length - used, file.sizeBytes() - offset);
                staging.write(file.name(), offset, Arrays.copyOfRange(part, used, used + length));
                used += length;
                offset += length;
            }
        }
    }

    /// Replaces the rows that describe the primary's cluster by those of the standby, and flushes
    /// the engine.
    ///
    /// @param copy the engine with the extracted files
    /// @param configuration the standby's encoded Raft configuration
    public static void adopt(Engine copy, LogState own, byte[] configuration, StandbyState standby) {
        var data = MetaRows.State.decode(Objects.requireNonNull(copy.get(Column.META, MetaRows.stateKey())));
        var state = new MetaRows.State(
                own.term(), own.index(), data.revision(), data.compactedRevision(), own.stateHash(), own.timeMillis());
        Engine.Batch batch = copy.newBatch();
        batch.put(Column.META, MetaRows.stateKey(), state.encode(new ByteWriter(64)));
        batch.put(Column.META, MetaRows.configurationKey(), configuration);
        MembershipRows.delete(batch);
        MembershipRows.differences(
                MembershipState.NONE,
                own.membership(),
                (key, row) -> batch.put(Column.META, key, Objects.requireNonNull(row)));
        batch.deleteRange(Column.META, MetaRows.alarmsFrom(), MetaRows.alarmsTo());
        own.alarms().forEach(alarm -> batch.put(Column.META, MetaRows.alarmKey(alarm), new byte[] {1}));
        batch.put(Column.META, SiteRows.siteKey(), SiteRows.encode(own.site()));
        batch.put(Column.META, SiteRows.standbyKey(), SiteRows.encode(standby));
        copy.write(batch);
        copy.flush();
    }
}
