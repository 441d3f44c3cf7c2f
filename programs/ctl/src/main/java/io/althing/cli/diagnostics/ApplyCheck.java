package io.althing.cli.diagnostics;

/// Reports commands that failed or hang when a member applies them.
final class ApplyCheck {
    private static final String CHECK = "apply";

    private ApplyCheck() {}

    static Finding of(MemberReport memberReport) {
        MetricsSample metrics = memberReport.metrics();
        if (metrics.sum("althing_apply_stuck") > 0) {
            return Finding.failed(
                    CHECK,
                    memberReport.name(),
                    "it is stuck and applies no writes",
                    "search its log for event=apply_stuck, which names the command and the next step");
        }
        long failures = (long) metrics.sum("althing_apply_failures_total");
        if (failures == 0) {
            return Finding.ok(CHECK, memberReport.name(), "it reports no failed command");
        }
        return Finding.warning(
                CHECK,
                memberReport.name(),
                "it has failed to apply or has skipped " + failures
                        + " command(s) since it started, the last at log index "
                        + (long) metrics.sum("althing_apply_last_failure_index"),
                "this is a bug in Althing or in a plug-in; report it with the lines"
                        + " event=apply_failed from the member's log");
    }
}
