package io.althing.node.metrics;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/// The Flight Recorder event for a change of role or leader.
///
/// Create any event only if [jdk.jfr.FlightRecorder#isInitialized()] is true. Otherwise the first
/// event of the process initializes the Flight Recorder, which takes a tenth of the CPU time of a
/// member's start.
@Name("althing.Election")
@Label("Election")
@Description("This member changed its role, or follows another leader")
@Category("Althing")
@StackTrace(false)
public final class ElectionEvent extends Event {
    @Label("Member")
    public String member = "";

    @Label("From")
    public String from = "";

    @Label("To")
    public String to = "";

    @Label("Term")
    public long term;

    @Label("Leader")
    public String leader = "";

    @Label("Reason")
    public String reason = "";
}
