package io.althing.cli.diagnostics;

import io.althing.cli.terminal.EscapedText;
import java.util.Optional;

/// Reports commands that failed or hang when a member applies them, and a member that lags.
final class ApplyCheck {
    private static final String CHECK = "apply";
    private static final long LAG_WARNING_ENTRIES = 10_000;
    private static final String BLOCKED = "althing_apply_blocked";

    private ApplyCheck() {}

    static boolean isBlocked(MetricsSample metrics) {
        return metrics.sum(BLOCKED) > 0;
    }

    /// Returns the finding for a member that does not respond because a command blocks it.
    static Optional<Finding> blockage(MemberReport memberReport) {
        boolean isCause = memberReport.status().isEmpty() && isBlocked(memberReport.metrics());
        return isCause ? Optional.of(of(memberReport)) : Optional.empty();
    }

    static Finding of(MemberReport memberReport) {
        var topic = Finding.about(CHECK, memberReport.name());
        MetricsSample metrics = memberReport.metrics();
        if (isBlocked(metrics)) {
            String command = EscapedText.cell(metrics.label(BLOCKED, "name"));
            return topic.failed(
                    "it applies no writes, because the command " + command
                            + (metrics.sum("althing_apply_stuck") > 0 ? " does not end" : " has killed it repeatedly"),
                    "if all members name this command, stop the client that sends it, and run `ctl skip-command "
                            + command + "`; otherwise see docs/operate/troubleshooting.md");
        }
        if (metrics.sum("althing_apply_stuck") > 0) {
            return topic.failed(
                    "it is stuck and applies no writes", "search its log for event=apply_stuck, and check its disk");
        }
        if (metrics.sum("althing_controllers_stuck") > 0) {
            return topic.failed(
                    "a controller is stuck, so the background work of its feature has stopped",
                    "search its log for event=controller_stuck, which names the object, and restart the member");
        }
        long failures = (long) metrics.sum("althing_apply_failures_total");
        if (failures == 0) {
            return topic.ok("it reports no failed command");
        }
        return topic.warning(
                "commands that it has failed to apply or has skipped since it started: " + failures
                        + ", the last at log index "
                        + (long) metrics.sum("althing_apply_last_failure_index"),
                "this is a bug in Althing or in a plug-in; report it with the lines"
                        + " event=apply_failed from the member's log");
    }

    /// Reports whether the member has applied what is committed.
    static Finding lag(MemberReport memberReport) {
        var topic = Finding.about("lag", memberReport.name());
        if (!memberReport.knowsLeader()) {
            return topic.unknown(
                    "without a leader, it cannot know how far it is behind", "follow the advice of the check `leader`");
        }
        if (memberReport.metrics().isZero("althing_caught_up")) {
            return topic.warning(
                    "it serves no clients, because it has not caught up since its start",
                    "wait; if this finding stays, search its log for event=initial_check_pending and"
                            + " event=snapshot_receiving");
        }
        long lag = (long) memberReport.metrics().sum("althing_apply_lag_entries");
        return lag > LAG_WARNING_ENTRIES
                ? topic.warning(
                        "it applies writes too slowly: " + lag + " committed entries are not applied yet",
                        "reads from this member are delayed; reduce the load, or give the member a"
                                + " faster disk or processor")
                : topic.ok("it keeps up: " + lag + " committed entries are not applied yet");
    }
}
