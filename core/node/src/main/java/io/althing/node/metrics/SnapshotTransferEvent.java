package io.althing.node.metrics;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/// An event of the Flight Recorder for one snapshot that is sent to another member.
@Name("althing.SnapshotTransfer")
@Label("Snapshot Transfer")
@Description("A snapshot was sent to another member")
@Category("Althing")
@StackTrace(false)
public final class SnapshotTransferEvent extends Event {
    @Label("To")
    public String to = "";

    @Label("Log Index")
    public long index;

    @Label("Delivered")
    public boolean isDelivered;
}
