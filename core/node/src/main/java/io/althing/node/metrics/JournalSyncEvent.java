package io.althing.node.metrics;

import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/// An event of the Flight Recorder for one sync of the journal.
@Name("althing.JournalSync")
@Label("Journal Sync")
@Description("The journal made all earlier writes durable")
@Category("Althing")
@StackTrace(false)
public final class JournalSyncEvent extends Event {
    @Label("Last Log Index")
    public long lastIndex;

    @Label("Entries")
    public long entries;

    @Label("Bytes")
    @DataAmount
    public long bytes;

    /// Creates the event and starts its timing. Call this only if the Flight Recorder is already
    /// initialized; see [ElectionEvent].
    public JournalSyncEvent() {
        begin();
    }
}
