package io.althing.node.metrics;

import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/// An event of the Flight Recorder for one applied log entry.
@Name("althing.Apply")
@Label("Apply")
@Description("One log entry was applied, with all its commands")
@Category("Althing")
@StackTrace(false)
public final class ApplyEvent extends Event {
    @Label("Log Index")
    public long index;

    @Label("Bytes")
    @DataAmount
    public long bytes;

    /// Creates the event and starts its timing. Call this only if the Flight Recorder is already
    /// initialized; see [ElectionEvent].
    public ApplyEvent() {
        begin();
    }
}
