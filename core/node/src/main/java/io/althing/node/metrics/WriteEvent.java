package io.althing.node.metrics;

import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;

/// An event of the Flight Recorder for one batch of writes, at the member that received them.
@Name("althing.Write")
@Label("Batch of Writes")
@Description("A batch of writes on the member that received it, from its first command to its responses")
@Category("Althing")
@StackTrace(false)
public final class WriteEvent extends Event {
    @Label("Log Index")
    public long index;

    @Label("Commands")
    public int commands;

    @Label("Bytes")
    @DataAmount
    public long bytes;

    @Label("Queued")
    @Timespan(Timespan.NANOSECONDS)
    public long queued;

    @Label("Until on Own Disk")
    @Timespan(Timespan.NANOSECONDS)
    public long journal;

    @Label("Until Committed")
    @Timespan(Timespan.NANOSECONDS)
    public long commit;

    @Label("Until Answered")
    @Timespan(Timespan.NANOSECONDS)
    public long apply;

    /// Creates the event and starts its timing. Call this only if the Flight Recorder is already
    /// initialized; see [ElectionEvent].
    public WriteEvent() {
        begin();
    }
}
