package io.althing.store.site;

import io.althing.store.cluster.LogState;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.cluster.MembershipState;
import io.althing.store.cluster.SiteState;
import io.althing.store.data.StoreInvariant;
import io.althing.store.encoding.MembershipRows;
import io.althing.store.encoding.MetaRows;
import io.althing.store.encoding.RollingHash;
import io.althing.store.encoding.RowWriter;
import io.althing.store.encoding.SiteRows;
import io.althing.store.module.EntryTime;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A [LogState] that commands are changing. A standby has two instances: one for its own log, and
/// one to which it applies the primary's entries. The primary applies those entries to the same
/// class, so both clusters compute the same state hash. Used on the apply thread only.
public final class PendingLog {

    private final RowWriter rows;
    private final RollingHash hash;
    private final TreeSet<MemberAlarm> alarms;
    private long term;
    private long index;
    private EntryTime time;
    private MembershipState membership;
    private SiteState site;

    /// Continues from a state.
    ///
    /// @param rows stores the changed rows of the membership, the alarms and the site
    public PendingLog(LogState start, RowWriter rows) {
        this.rows = rows;
        this.hash = new RollingHash(start.stateHash());
        this.alarms = new TreeSet<>(start.alarms());
        this.term = start.term();
        this.index = start.index();
        this.time = EntryTime.of(start.timeMillis());
        this.membership = start.membership();
        this.site = start.site();
    }

    public LogState state() {
        var fixedAlarms = Collections.unmodifiableSortedSet(new TreeSet<>(alarms));
        return new LogState(term, index, time.millis(), hash.value(), membership, fixedAlarms, site);
    }

    public void beginEntry(long entryTerm, long entryIndex) {
        StoreInvariant.check(entryIndex == index + 1, "entry " + entryIndex + " follows applied index " + index);
        StoreInvariant.check(entryTerm >= term, "the term of entry " + entryIndex + " is not lower than before");
        term = entryTerm;
        index = entryIndex;
        hash.add(entryIndex);
    }

    public void bootstrapAt(long atTerm, long atIndex, MembershipState founders) {
        StoreInvariant.check(index == 0, "only an empty store is bootstrapped");
        term = atTerm;
        index = atIndex;
        hash.add(atIndex);
        membership(founders);
    }

    /// Advances the state's time to the time of the current log entry. The time never goes back.
    public void advanceTime(EntryTime next) {
        if (next.millis() > time.millis()) {
            hash.add(next.millis());
        }
        time = next.atLeast(time.millis());
    }

    public long term() {
        return term;
    }

    public long index() {
        return index;
    }

    public EntryTime time() {
        return time;
    }

    public RollingHash hash() {
        return hash;
    }

    public MembershipState membership() {
        return membership;
    }

    /// Replaces the membership, and writes only the rows that have changed.
    public void membership(MembershipState next) {
        MembershipRows.differences(membership, next, this::write);
        membership = next;
    }

    public SiteState site() {
        return site;
    }

    public void site(SiteState next) {
        write(SiteRows.siteKey(), SiteRows.encode(next));
        site = next;
    }

    private void write(byte[] key, byte @Nullable [] row) {
        rows.write(key, row);
        hash.addRow(key, row);
    }

    public SortedSet<MemberAlarm> alarms() {
        return alarms;
    }

    /// Raises an alarm. Returns false if the alarm was already raised.
    public boolean raise(MemberAlarm alarm) {
        boolean isNew = alarms.add(alarm);
        if (isNew) {
            rows.write(MetaRows.alarmKey(alarm), new byte[] {1});
            hash.add(MetaRows.alarmKey(alarm));
        }
        return isNew;
    }

    /// Clears an alarm. Returns false if the alarm was not raised.
    public boolean clear(MemberAlarm alarm) {
        boolean wasRaised = alarms.remove(alarm);
        if (wasRaised) {
            rows.write(MetaRows.alarmKey(alarm), null);
            hash.add(MetaRows.alarmKey(alarm));
        }
        return wasRaised;
    }
}
