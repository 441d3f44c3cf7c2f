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
                    "event=apply_stuck in its log names the command and the next step");
        }
        long failures = (long) metrics.sum("althing_apply_failures_total");
        if (failures == 0) {
            return Finding.ok(CHECK, memberReport.name(), "it reports no failed command");
        }
        return Finding.warning(
                CHECK,
                memberReport.name(),
                "failed or skipped commands since its start: " + failures + ", the last at index "
                        + (long) metrics.sum("althing_apply_last_failure_index"),
                "this is a defect in Althing or a plug-in: report the lines event=apply_failed of its log");
    }
}
